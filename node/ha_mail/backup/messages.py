"""Finds the messages and folders that a user has deleted: in the folder for deleted mail, and in the archive."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import os
import time
from collections.abc import Callable, Iterator, Sequence

from ha_mail import Problem
from ha_mail.backup import archive, history
from ha_mail.backup.archive import Snapshot
from ha_mail.backup.copies import Copies, Version
from ha_mail.backup.history import Identity
from ha_mail.transfer import doveadm, plan, progress, replicator, store, transfer
from ha_mail.transfer.identity import Labels
from ha_mail.transfer.mailboxes import Mailbox
from ha_mail.transfer.plan import Plan
from ha_mail.transfer.store import Folder, Message

# Without a time, what was deleted within so many days comes back.
SEARCH_DAYS = 14
# Many clients delete by moving to this folder. A message returns to where it was before that, if that is known.
TRASH = "Trash"


@dataclasses.dataclass(frozen=True)
class Wish:
    """What a user wants to have again."""

    mailbox: Mailbox
    when: datetime.datetime | None = None  # as in the last backup before it; otherwise the backups are searched
    source: str = ""  # the id of the mailbox then, if it was another
    query: tuple[str, ...] = ()  # as doveadm-search-query(7) has it
    merge: bool = False  # into the folders where they were; otherwise below a new folder
    folder: str = ""  # with those below it
    deleted_since: datetime.datetime | None = None

    @property
    def key(self) -> str:
        """Equal for a repeated request."""
        return repr((self.source, self.query, self.folder))


class Search:
    """Makes the plan for one wish."""

    def __init__(self, wish: Wish, copies: Copies, live: store.Live) -> None:
        self.wish, self.copies, self.live, self.settings = wish, copies, live, copies.settings
        self.home = f"{copies.work}/version"
        identity = (copies.systems.current, wish.mailbox.name)
        self.identities: Sequence[Identity] = copies.lineage.earlier(identity)
        # A user who names that folder wants it back as it was.
        self.deleted_folder = "" if wish.folder == self.settings.deleted_folder else self.settings.deleted_folder
        self.folders = live.folders()
        self.labels = Labels(live, live.messages())
        self.plan = Plan(self.folders, self.labels.messages, self.deleted_folder, self.labels.relabel)
        self.names = {folder.guid: folder.name for folder in self.folders}
        self.seen = {"INBOX", *self.names.values()}  # Dovecot creates INBOX only when it is opened
        self.sources: list[Snapshot] = []  # by the numbers that the plan has
        self.new_folders: set[str] = set()
        self.notes: list[str] = []
        self.problems: list[str] = []
        self._loaded: Version | None = None
        self._selects: tuple[int, Callable[[str], bool]] = (-1, bool)
        newest = archive.at(copies.snapshots, wish.when) if wish.when else next(reversed(copies.snapshots), None)
        stamp = newest.time if newest else datetime.datetime.now(datetime.UTC)
        self.parent = "" if wish.merge else f"Restored {stamp:%Y-%m-%d %H.%M}"
        earlier = history.last_restore(self.settings, wish.mailbox.name).get("searches", {}).get(wish.key, {})
        self._is_repeated = time.time() - earlier.get("at", 0) < SEARCH_DAYS * 86400
        self.since = (
            wish.deleted_since.timestamp()
            if wish.deleted_since
            else min(time.time() - SEARCH_DAYS * 86400, earlier["since"] if self._is_repeated else time.time())
        )

    def _target(self, name: str) -> str:
        return f"{self.parent}/{name}" if self.parent else name

    def _identities(self, snapshot: Snapshot) -> Sequence[Identity]:
        return [(self.copies.systems.of(snapshot), self.wish.source)] if self.wish.source else self.identities

    def open_copy(self, number: int) -> store.Copy:
        """The copy that has this number in the plan."""
        snapshot = self.sources[number]
        if not self._loaded or self._loaded.snapshot != snapshot:
            self._loaded = self.copies.get(snapshot, self._identities(snapshot), self.wish.mailbox.user, self.home)
            if self._loaded:
                self._loaded.copy.folders()
        if not self._loaded:
            raise Problem(f"the backup of {snapshot} has no mailbox of this account, expected one; name another time.")
        return self._loaded.copy

    def _versions(self) -> Iterator[int]:
        if self.wish.when:
            self.sources.append(archive.at(self.copies.snapshots, self.wish.when))
            yield 0
            return
        identities = self._identities(self.copies.snapshots[-1]) if self.copies.snapshots else ()
        for version in self.copies.going_back(identities, self.wish.mailbox.user, self.home, self.since):
            self._loaded = version
            self.sources.append(version.snapshot)
            if len(self.sources) > 1:
                progress.say(f"Searching the backup of {version.snapshot}")
            yield len(self.sources) - 1
        self._loaded = None

    def _deleted(self, source: store.Store, folders: Sequence[Folder]) -> list[Message]:
        guid = next((folder.guid for folder in folders if folder.name == self.deleted_folder), "")
        query = [*source.within(guid), "savedsince", str(int(self.since)), *self.wish.query]
        return self.labels.label(source, source.messages(query)) if guid and not self.wish.when else []

    def _selector(self) -> Callable[[str], bool]:
        if self._selects[0] != len(self.seen):
            self._selects = len(self.seen), plan.selector(self.wish.folder, self.seen)
        return self._selects[1]

    def _compare(self, number: int, copy: store.Copy, folders: list[Folder]) -> None:
        ordinary = [
            folder
            for folder in folders
            if folder.name != self.deleted_folder
            and not plan.STAGING.fullmatch(folder.name)
            and not plan.ASIDE.fullmatch(folder.name)
        ]
        names = plan.targets(ordinary, self.folders)
        self.names = names | self.names
        self.seen |= {folder.name for folder in ordinary}
        selects = self._selector()
        chosen = {folder.guid for folder in ordinary if selects(folder.name) or selects(names[folder.guid])}
        found = {message[:2] for message in copy.messages(self.wish.query)} if self.wish.query else None
        theirs = self.labels.label(copy, copy.messages())
        transfer.find_replays(self.plan, self.live, copy, theirs)
        self.plan.compare(
            number,
            [message for message in theirs if message.folder in names],
            names,
            lambda message: message.folder in chosen and (found is None or message[:2] in found),
            self._target,
        )
        if self.wish.folder and not self.wish.query:
            # Also the empty ones.
            absent = {names[guid] for guid in chosen} - {folder.name for folder in self.folders}
            self.new_folders |= set(map(self._target, absent))

    def _origins(self, message: Message, origins: dict[str, list[str]]) -> list[str]:
        """The wanted folders that a message has left, the latest first."""
        left = origins.get(message.stored_guid or message.guid, ())
        names, selects = (self.names.get(guid, "") for guid in left), self._selector()
        return [
            name
            for name in names
            if name
            and name != self.deleted_folder
            and selects(name)
            and not plan.STAGING.fullmatch(name)
            and not plan.ASIDE.fullmatch(name)
        ]

    def run(self) -> None:
        """Afterwards ``plan`` and ``new_folders`` say what comes back.

        :raises Problem: the wish names what never was
        """
        if self.wish.query:  # a mistake in it would end the connection without a word
            os.makedirs(f"{self.copies.work}/empty", exist_ok=True)
            done = store.Copy(self.wish.mailbox.user, f"{self.copies.work}/empty").runner.attempt(
                "search", *self.wish.query
            )
            if done.returncode:
                raise Problem(
                    f"the choice of messages is not valid: {done.stderr.strip()} Dates are written 2026-02-01."
                )
        origins: dict[str, list[str]] = {}
        with contextlib.suppress(Problem):  # the backups know most of them too
            origins = {} if self.wish.when else replicator.deletions(self.settings, self.wish.mailbox)
        deleted: list[tuple[int | None, Message]] = [(None, one) for one in self._deleted(self.live, self.folders)]
        for _source, message in deleted:
            if (message.stored_guid or message.guid) in self.labels.ambiguous:
                continue  # the recorded folder may be that of another message, so the backups come first
            if (names := self._origins(message, origins)) and names[0] != TRASH:
                self.plan.add_if_absent(None, message, self._target(names[0]))
        may_go_on = not self.wish.deleted_since and not self._is_repeated
        for number in self._versions():
            try:
                copy = self.open_copy(number)
                folders = copy.folders()
                self._compare(number, copy, folders)
                deleted += [(number, message) for message in self._deleted(copy, folders)]
            except doveadm.Unreadable as problem:
                if self.wish.when:
                    raise
                self.problems.append(f"The backup of {self.sources[number]} was left out, because {problem}")
                continue
            # A newer snapshot may have the same copy, so it is the time of the fetch that counts.
            known = self._loaded.manifest if self._loaded else None
            fetched = known.fetched if known and known.fetched else self.sources[number].time.timestamp()
            if fetched < self.since and (self.plan.steps or self.new_folders or not may_go_on):
                self.since = fetched + 1 if self.sources[number].time.timestamp() < self.since else self.since
                break
        for source, message in deleted:
            names = sorted(self._origins(message, origins), key=lambda name: name == TRASH)
            if names or not self.wish.folder:
                self.plan.add_if_absent(source, message, self._target(names[0] if names else "INBOX"))
        self._explain()

    def _explain(self) -> None:
        if not any(map(self._selector(), self.seen)):
            near = ", ".join(map(repr, plan.near_names(self.wish.folder, self.seen)))
            raise Problem(
                " ".join(
                    [
                        f"found no folder {self.wish.folder!r} in the mailbox or its backups.",
                        f"Near names: {near}.",
                        *self.problems[:1],
                    ]
                )
            )
        self.new_folders |= {step.target for step in self.plan.steps} - {folder.name for folder in self.folders}
        if self.parent and self.new_folders:
            self.new_folders.add(self.parent)
        if self.wish.folder or self.wish.query:
            self.notes += [
                f"{count} of the chosen messages are still there, in {name!r}."
                for name, count in self.plan.moved.most_common(5)
            ]
        if not self.sources:
            self.notes.append("No backup has this mailbox yet.")
        elif not self.wish.when and self.copies.snapshots[0].time.timestamp() < self.since:
            since = datetime.datetime.fromtimestamp(self.since, datetime.UTC)
            self.notes.append(
                f"This covers what was deleted since {since:%Y-%m-%d}; deleted_since=DATE goes further back."
            )

    def remember(self) -> None:
        """Before any change: a repeated request must not go on to still older deletions."""
        name = self.wish.mailbox.name
        searches = {
            key: search
            for key, search in history.last_restore(self.settings, name).get("searches", {}).items()
            if time.time() - search["at"] < SEARCH_DAYS * 86400
        }
        if not self.wish.when and not self.wish.deleted_since:
            searches[self.wish.key] = {"at": time.time(), "since": self.since}
            history.note_restore(self.settings, name, searches=searches)
