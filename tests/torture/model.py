"""What one user's mailbox may contain after a history of operations. Pure: no I/O, no clock."""

import collections
import dataclasses
from collections.abc import Iterable
from typing import Any

from .exceptions import Exceptions, Record, Window
from .messages import RECENTLY_DELETED, STANDARD_FOLDERS

Flags = tuple[str, ...]


@dataclasses.dataclass
class Instances:
    """How many instances of one message a folder may have, and with which flags (None: any)."""

    least: int = 0
    most: int = 0
    flags: set[Flags] | None = dataclasses.field(default_factory=set)
    removed: bool = False
    removed_in: Window | None = None


class Model:
    """Bounds for each message in each folder, and the possible values of each setting.

    A folder is known by its first name, whatever it is renamed to. A renamed INBOX counts as a part of INBOX, because
    mail that is on its way at that moment may arrive in either.
    """

    def __init__(self, exceptions: Exceptions) -> None:
        self.exceptions = exceptions
        self.first_name = {name: name for name in STANDARD_FOLDERS}
        self.folders: dict[str, dict[str, Instances]] = collections.defaultdict(dict)
        # Over all folders: an unanswered MOVE leaves the message in one folder or in both, never in neither.
        self.least_anywhere: collections.Counter[str] = collections.Counter()
        self.delivered: set[str] = set()
        # Messages whose file may have a second hard link: only the last link goes to "Recently deleted".
        self.linked: set[str] = set()
        # By (kind, name), where kind is folder, subscription, script or active. None stands for absent.
        self.settings: dict[tuple[str, str], set[Any]] = collections.defaultdict(lambda: {None})

    def folder(self, name: str) -> dict[str, Instances]:
        """The messages of the folder that has, or had, this name."""
        return self.folders[self.first_name.get(name, name)]

    def apply(self, operation: Record) -> None:
        """Take one record of the history into account."""
        name = operation["op"]
        if name == "deliver" and operation["outcome"] == "refused":
            return
        if name not in ("read", "pop3-read"):
            for message in operation.get("messages", []):
                self._change_message(operation, message)
        # A NO of IMAP may follow a change that was half made, so it counts like no answer.
        acknowledged = operation["outcome"] == "ok"
        lasting = acknowledged and not self.exceptions.unreplicated(operation)
        folder_lasting = acknowledged and not self.exceptions.diverged(operation)
        if self.exceptions.diverged(operation):
            self._allow_other_copy(operation)
        if name in ("create", "delete"):
            returns = name == "delete" and self._may_return(operation, operation["folder"])
            self._set("folder", operation["folder"], True if name == "create" else None, folder_lasting and not returns)
        elif name == "rename":
            for old, new in operation["names"].items():
                self.first_name[new] = self.first_name.get(old, old)
                self._set("folder", old, None, folder_lasting and not self._may_return(operation, old))
                self._set("folder", new, True, folder_lasting)
        elif name == "subscribe":
            self._set("subscription", operation["folder"], operation["value"] or None, lasting)
        elif name == "sieve":
            for script, text in operation.get("scripts", {}).items():
                self._set("script", script, text, lasting)
            if "active" in operation:
                self._set("active", "", operation["active"], lasting)

    def _may_return(self, operation: Record, name: str) -> bool:
        """Whether a former primary may bring a folder back, with a message that it stored without answering."""
        return not self.exceptions.is_calm(operation) and any(
            instances.most > instances.least for instances in self.folder(name).values())

    def _allow_other_copy(self, operation: Record) -> None:
        """The other copy may have deleted or renamed a folder that this operation uses."""
        if operation["op"] in ("append", "copy", "move"):
            self._set("folder", operation["to"], True, certain=False)
        elif operation["op"] in ("rename", "delete"):
            affected = {self.first_name.get(name, name) for name in operation.get("names", [operation.get("folder")])}
            for name, first_name in self.first_name.items():
                if first_name in affected:
                    self._set("folder", name, None, certain=False)

    def _set(self, kind: str, name: str, value: Any, certain: bool) -> None:
        self.settings[kind, name] = {value} if certain else self.settings[kind, name] | {value}

    def _change_message(self, operation: Record, message: Record) -> None:
        name, token = operation["op"], message["token"]
        file_removed = self.exceptions.file_removed(operation, token)
        # The queue journal has every delivery on two other disks.
        destroyed = name != "deliver" and self.exceptions.disk_destroyed(operation)
        certain = operation["outcome"] == "ok" and not destroyed and not file_removed
        if name == "store":
            self._store(operation, token, certain and not self.exceptions.unreplicated(operation))
            return
        if name == "deliver":
            self.delivered.add(token)
        if name == "copy" or (name == "move" and (not certain or self.exceptions.diverged(operation))):
            self.linked.add(token)
        if name in ("move", "expunge", "pop3-delete", "delete"):
            self._remove(operation, token, certain)
        if "to" in operation:
            # An unanswered command may run late, when the source has other flags.
            known = operation["outcome"] == "ok" or name in ("append", "deliver")
            self._add(operation["to"], token, message["flags"] if known else None, certain)
            if name != "move":
                self.least_anywhere[token] += certain
            elif file_removed:
                self.least_anywhere[token] = max(0, self.least_anywhere[token] - 1)
            return
        self.least_anywhere[token] = max(0, self.least_anywhere[token] - 1)
        if operation["folder"] != RECENTLY_DELETED:
            kept = certain and token not in self.linked and not self.exceptions.diverged(operation)
            self._add(RECENTLY_DELETED, token, None, kept)
            self.least_anywhere[token] += kept

    def _add(self, folder: str, token: str, flags: Iterable[str] | None, certain: bool) -> None:
        instances = self.folder(folder).setdefault(token, Instances())
        earlier = instances.flags if instances.most else set()
        instances.flags = None if flags is None or earlier is None else earlier | {tuple(flags)}
        instances.most += 1
        instances.least += certain

    def _remove(self, operation: Record, token: str, certain: bool) -> None:
        instances = self.folder(operation["folder"]).setdefault(token, Instances())
        instances.least = max(0, instances.least - 1)
        window = self.exceptions.diverged(operation)
        # Where copies differ, the user may remove one instance twice, once on each.
        if certain and not (window and instances.removed_in is window):
            instances.most = max(0, instances.most - 1)
        if certain:
            instances.removed, instances.removed_in = True, window

    def _store(self, operation: Record, token: str, certain: bool) -> None:
        instances, flags = self.folder(operation["folder"]).setdefault(token, Instances()), tuple(operation["flags"])
        if certain and instances.most <= sum(message["token"] == token for message in operation["messages"]):
            instances.flags = {flags}
        elif instances.flags is not None:
            instances.flags.add(flags)
