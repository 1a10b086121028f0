"""What one user's mailbox may contain after a history of operations. Pure: no I/O, no clock."""

import collections
import dataclasses
import math
from collections.abc import Iterable
from typing import Any

from .exceptions import LATE_SECONDS, Exceptions, Record, Window
from .messages import RECENTLY_DELETED, STANDARD_FOLDERS

Flags = tuple[str, ...]


@dataclasses.dataclass
class Instances:
    """How many instances of one message a folder may have, and with which flags (None: any)."""

    least: int = 0
    most: int = 0
    ever_added: int = 0
    flags: set[Flags] | None = dataclasses.field(default_factory=set)
    removed: bool = False
    removed_in: Window | None = None
    copied_in: Window | None = None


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
        self.changed_in: dict[tuple[str, str], Window | None] = {}
        # By the same subjects, and by ("flags", token): until when an unanswered command may still change them.
        self.late_until: dict[tuple[str, str], float] = {}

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
        destroyed = self.exceptions.disk_destroyed(operation) or self.exceptions.was_announced_lost(operation)
        stored = operation["outcome"] == "ok" and not destroyed
        if name == "subscribe":
            contested = self._is_contested(operation, ("subscription", operation["folder"]))
            self._set("subscription", operation["folder"], operation["value"] or None, stored and not contested)
        elif name == "sieve":
            self._change_scripts(operation, stored)
        elif name in ("create", "delete", "rename"):
            self._change_folders(operation, stored)
        elif name in ("append", "copy", "move") and self.exceptions.diverged(operation):
            # The other copy may have deleted the folder, which then returns for this message.
            self._set("folder", operation["to"], True, certain=False)

    def _is_contested(self, operation: Record, subject: tuple[str, str]) -> bool:
        """Note a change. Whether an earlier one may win: made in the same window on the other copy, or still to run."""
        window = self.exceptions.diverged(operation)
        earlier, self.changed_in[subject] = self.changed_in.get(subject), window
        return self._may_be_overwritten(operation, subject) or (window is not None and earlier is window)

    def _may_be_overwritten(self, operation: Record, subject: tuple[str, str]) -> bool:
        """Note a change. Whether an earlier, unanswered one may run after it."""
        until = self.late_until.get(subject, -math.inf)
        if self.exceptions.may_run_late(operation):
            self.late_until[subject] = operation["end"] + LATE_SECONDS
        return bool(operation["begin"] < until)

    def _change_scripts(self, operation: Record, stored: bool) -> None:
        for script, text in operation.get("scripts", {}).items():
            self._set("script", script, text, not self._is_contested(operation, ("script", script)) and stored)
        # One copy may have activated a script that the other one deleted.
        contested = self._is_contested(operation, ("active", ""))
        if contested:
            self._set("active", "", None, certain=False)
        if "active" in operation:
            self._set("active", "", operation["active"], stored and not contested)

    def _change_folders(self, operation: Record, stored: bool) -> None:
        renamed = operation.get("names", {})
        for old, new in renamed.items():
            self.first_name[new] = self.first_name.get(old, old)
        affected = {self.first_name.get(name, name) for name in renamed or [operation["folder"]]}
        contested = {name for name in affected if self._is_contested(operation, ("folder", name))}
        certain = stored and not contested
        for name, first_name in self.first_name.items():
            if first_name in contested:
                self._set("folder", name, None, certain=False)
        if operation["op"] == "create":
            self._set("folder", operation["folder"], True, certain)
        elif operation["op"] == "delete":
            self._set(
                "folder", operation["folder"], None, certain and not self._may_return(operation, operation["folder"])
            )
        for old, new in renamed.items():
            self._set("folder", old, None, certain and not self._may_return(operation, old))
            self._set("folder", new, True, certain)

    def _may_return(self, operation: Record, name: str) -> bool:
        """Whether a former primary may bring a folder back, with a message that the user did not see there."""
        unseen_too = operation["op"] == "delete" and self.exceptions.diverged(operation)
        return not self.exceptions.is_calm(operation) and any(
            instances.most > (0 if unseen_too else instances.least) for instances in self.folder(name).values()
        )

    def _set(self, kind: str, name: str, value: Any, certain: bool) -> None:
        self.settings[kind, name] = {value} if certain else self.settings[kind, name] | {value}

    def _change_message(self, operation: Record, message: Record) -> None:
        name, token = operation["op"], message["token"]
        file_removed = self.exceptions.file_removed(operation, token)
        # The queue journal has every delivery on two other disks.
        destroyed = name != "deliver" and self.exceptions.disk_destroyed(operation)
        destroyed = destroyed or self.exceptions.was_announced_lost(operation)
        certain = operation["outcome"] == "ok" and not destroyed and not file_removed
        if name == "store":
            may_be_lost = self._may_be_overwritten(operation, ("flags", token))
            self._store(operation, token, certain and not may_be_lost and not self.exceptions.unreplicated(operation))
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
            united = name in ("copy", "move") and self._may_be_united(operation, token)
            certain = certain and not united
            self._add(operation["to"], token, message["flags"] if known else None, certain)
            if name != "move":
                self.least_anywhere[token] += certain
            elif file_removed or united or self.exceptions.may_escape_backup(operation):
                self.least_anywhere[token] = max(0, self.least_anywhere[token] - 1)
            return
        self.least_anywhere[token] = max(0, self.least_anywhere[token] - 1)
        if operation["folder"] != RECENTLY_DELETED:
            kept = certain and token not in self.linked and not self.exceptions.diverged(operation)
            self._add(RECENTLY_DELETED, token, None, kept)
            self.least_anywhere[token] += kept
            if self.exceptions.trims_deleted_mail(operation):
                for deleted, instances in self.folder(RECENTLY_DELETED).items():
                    self.least_anywhere[deleted] = max(0, self.least_anywhere[deleted] - instances.least)
                    instances.least = 0

    def _may_be_united(self, operation: Record, token: str) -> bool:
        """Note a COPY or MOVE. Whether the other site may have put the same message into the same folder."""
        instances = self.folder(operation["to"]).setdefault(token, Instances())
        window = self.exceptions.diverged(operation)
        earlier, instances.copied_in = instances.copied_in, window
        return window is not None and window.site_lost and earlier is window

    def _add(self, folder: str, token: str, flags: Iterable[str] | None, certain: bool) -> None:
        instances = self.folder(folder).setdefault(token, Instances())
        earlier = instances.flags if instances.most else set()
        instances.flags = None if flags is None or earlier is None else earlier | {tuple(flags)}
        instances.most += 1
        instances.ever_added += 1
        instances.least += certain

    def _remove(self, operation: Record, token: str, certain: bool) -> None:
        instances = self.folder(operation["folder"]).setdefault(token, Instances())
        instances.least = max(0, instances.least - 1)
        is_delivery = token in self.delivered and instances is self.folders["INBOX"].get(token)
        if is_delivery and self.exceptions.may_be_delivered_again(operation):
            certain = False
            instances.flags = instances.flags and instances.flags | {()}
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
