"""Decides which messages a restore brings back, and whether they fit. Pure functions."""

from __future__ import annotations

import collections
import difflib
import re
import unicodedata
from collections.abc import Callable, Container, Iterable, Sequence
from typing import NamedTuple

from ha_mail.transfer.store import Folder, Message
from ha_mail.transfer.units import size

# Folders of a restore on the live mailbox: messages on their way in, and what a lost mailbox has received since.
STAGING_PREFIX, ASIDE_PREFIX = "ha-mail-restore-", "ha-mail-aside-"
STAGING = re.compile(f"{STAGING_PREFIX}[0-9a-f]{{12}}")
ASIDE = re.compile(f"{ASIDE_PREFIX}[0-9a-f]{{12}}/(.+)", re.DOTALL)
# A restore of messages leaves this share of the quota free for new mail, or half of what was free before.
FREE_SHARE = 0.1


class Step(NamedTuple):
    """One message that comes back."""

    source: int | None  # the number of a copy from the archive; None if it is in the live mailbox
    message: Message
    target: str


def normal(name: str) -> str:
    """A folder name as IMAP compares it, and without the differences of Unicode that no one sees."""
    first, slash, rest = unicodedata.normalize("NFC", name).partition("/")
    return ("INBOX" if first.upper() == "INBOX" else first) + slash + rest


def is_within(name: str, parent: str) -> bool:
    """Whether a folder is another one, or below it."""
    return name == parent or name.startswith(f"{parent}/")


def selector(wanted: str, names: Iterable[str]) -> Callable[[str], bool]:
    """Tells whether a folder is the wanted one or below it. An exact name wins over an equivalent one."""
    wanted = wanted.rstrip("/")
    if not wanted:
        return lambda _name: True
    if any(is_within(name, wanted) for name in names):
        return lambda name: is_within(name, wanted)
    return lambda name: is_within(normal(name), normal(wanted))


def near_names(wanted: str, names: Iterable[str], most: int = 5) -> list[str]:
    """For a name that is misspelt, or lacks its parent."""

    def similarity(name: str) -> float:
        ours = normal(wanted).casefold()
        return max(
            difflib.SequenceMatcher(None, ours, normal(part).casefold()).ratio()
            for part in (name, name.rpartition("/")[2])
        )

    ranked = sorted((-similarity(name), name) for name in set(names))
    return [name for score, name in ranked[:most] if score <= -0.6] or [name for _score, name in ranked[:most]]


def targets(then: Sequence[Folder], live: Sequence[Folder]) -> dict[str, str]:
    """``{GUID: name}`` of a copy's folders in the live mailbox, where they may have been renamed."""
    names = {folder.guid: folder.name for folder in live}
    # A backup may have come between the steps of an interrupted restore.
    return {
        folder.guid: names.get(folder.guid, aside[1] if (aside := ASIDE.fullmatch(folder.name)) else folder.name)
        for folder in then
    }


class Plan:
    """Grows with each copy, the newest first. A message that was moved is not missing; a copy of it may be."""

    def __init__(
        self,
        folders: Sequence[Folder],
        messages: Iterable[Message],
        deleted_folder: str,
        relabel: Callable[[Sequence[Message]], list[Message]] = list,
    ) -> None:
        """:param relabel: for later listings, of the identity.Labels that the messages came from"""
        self.folders, self.deleted_folder, self.relabel = folders, deleted_folder, relabel
        self.steps: list[Step] = []
        # By GUID: the names of the folders that have the message or will have it, and its deleted or staged files.
        self.places = collections.defaultdict[str, list[str]](list)
        self.waiting = collections.defaultdict[str, list[Message]](list)
        # How many of the wanted messages are in which other folder now.
        self.moved = collections.Counter[str]()
        self.aliases: dict[str, str] = {}
        # What Store.deliveries has found of the live messages so far; empty for those that were not delivered.
        self.deliveries: dict[Message, str] = {}
        self._counted: set[str] = set()
        self.messages = list(messages)
        names = {folder.guid: folder.name for folder in folders}
        for message in self.messages:
            name = names.get(message.folder, "")
            if (deleted_folder and name == deleted_folder) or STAGING.fullmatch(name):
                self.waiting[message.guid].append(message)
            else:
                self.places[message.guid].append(name)

    def add(self, source: int | None, message: Message, target: str) -> None:
        """Bring a message back. A file that the live mailbox still has is preferred to one from the archive."""
        self.places[message.guid].append(target)
        waiting = self.waiting.get(message.guid)
        self.steps.append(Step(None, waiting.pop(), target) if waiting else Step(source, message, target))

    def add_if_absent(self, source: int | None, message: Message, target: str) -> None:
        """For a message of which it is not known how many folders had it."""
        if not self.places.get(message.guid):
            self.add(source, message, target)

    def compare(
        self,
        source: int,
        messages: Iterable[Message],
        names: dict[str, str],
        is_wanted: Callable[[Message], bool],
        rename: Callable[[str], str] = str,
    ) -> None:
        """Add what a copy has and the mailbox lacks.

        :param messages: all in the copy's ordinary folders
        :param names: where those folders are now, by GUID
        :param rename: gives the folder into which the messages of a folder come back
        """
        by_guid = collections.defaultdict[str, list[Message]](list)
        for message in messages:
            by_guid[message.guid].append(message)
        missing: list[Message] = []
        for guid, instances in by_guid.items():
            elsewhere, displaced = list(self.places.get(guid, ())), []
            for message in instances:
                name = names[message.folder]
                if found := next((one for one in (name, rename(name)) if one in elsewhere), None):
                    elsewhere.remove(found)
                else:
                    displaced.append(message)
            displaced.sort(key=is_wanted)
            missing += filter(is_wanted, displaced[len(elsewhere) :])
            if guid not in self._counted:
                self._counted.add(guid)
                self.moved.update(
                    name for message, name in zip(displaced, elsewhere, strict=False) if is_wanted(message)
                )
        for message in sorted(missing):
            self.add(source, message, rename(names[message.folder]))

    def alias(self, guid: str, replay: str) -> None:
        """The live message with one GUID stands for the backup's with another."""
        self.aliases[replay] = guid
        self.places[guid] += self.places.pop(replay, [])

    def counts(self) -> dict[str, int]:
        """Messages by folder."""
        return dict(sorted(collections.Counter(step.target for step in self.steps).items()))

    def size(self) -> int:
        """By how many bytes the usage grows."""
        staged = {folder.guid for folder in self.folders if STAGING.fullmatch(folder.name)}
        return sum(
            step.message.size for step in self.steps if step.source is not None or step.message.folder not in staged
        )

    def lacking(self, folders: Sequence[Folder], messages: Iterable[Message]) -> int:
        """How many of its messages a live mailbox does not have. The user may have moved some already."""
        now = Plan(folders, messages, self.deleted_folder)
        for replay, guid in self.aliases.items():
            now.alias(guid, replay)
        return sum(
            max(0, len(self.places[guid]) - len(now.places.get(guid, ())))
            for guid in {step.message.guid for step in self.steps}
        )


def usage(folders: Iterable[Folder], without: Container[str]) -> int:
    """Bytes that count for the quota."""
    return sum(folder.size for folder in folders if folder.name not in without)


def quota_refusal(quota: int, used: int, added: int, leave_room: bool) -> str:
    """Why a restore does not fit; empty if it does.

    :param leave_room: for new mail. A mailbox that comes back whole may be as full as it was
    """
    reserve = min(quota * FREE_SHARE, max(0, quota - used) / 2) if leave_room else 0
    if not quota or not added or used + added + reserve <= quota:
        return ""
    effect = "exceed" if used + added > quota else "leave too little room for new mail in"
    needed = -(-(used + added) // ((1 - FREE_SHARE) * 2**20))
    return (
        f"the restore would {effect} the quota of {size(quota)}: {size(used)} are used, and {size(added)} would "
        f"come back. Nothing was changed. Raise the quota to {needed:.0f}MB, or choose fewer messages."
    )
