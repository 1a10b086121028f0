"""Appends records. Files become durable first, then their entries, then the index, so any step can be interrupted."""

from __future__ import annotations

import contextlib
import json
import pathlib
import sqlite3
import time
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ha_mail import Problem
from ha_mail.archive import chain, people, records, state, text
from ha_mail.archive.chain import Damaged, Entry, Position
from ha_mail.archive.index import FILE, Index
from ha_mail.archive.records import MESSAGE, Data, Prepared
from ha_mail.archive.settings import Settings

FOLDERS = ("records", "manifest", "heads", "index", "state", "work")
REMOVALS = ("expiry", "erasure")
HISTORY = ("directory", "account")
INDEXED_PER_STEP = 2_000
# Callers append no more records at once. An interrupted append can leave so many files without an entry.
LARGEST_BATCH = 500
REPAIR = 'See "Damage" in docs/archive.md.'


class Actor(NamedTuple):
    """For the audit trail."""

    person: str
    reason: str


SCHEDULE = Actor("archive", "schedule")


class Session:
    """Exclusive access to the chain and the index."""

    def __init__(self, root: pathlib.Path, index: Index) -> None:
        self.root, self.index, self.end = root, index, chain.end(root)
        indexed = index.position()
        if indexed.number > self.end.number:
            raise Damaged(
                f"The chain in {root}/manifest is truncated: found {self.end.number} entries, expected at least "
                f"{indexed.number}. {REPAIR}"
            )
        if indexed.number == self.end.number and indexed != self.end:
            raise Damaged(f"The chain in {root}/manifest was rewritten, up to entry {indexed.number}. {REPAIR}")

    def _apply(self, entry: Entry, data: Data, size: int, extract: text.Extract | None) -> None:
        if extract:
            self.index.add_message(entry, data, size, extract)
            return
        self.index.add_event(entry, data)
        if entry.type in REMOVALS:
            self.index.remove(data["numbers"], entry.number)
            for number in data["numbers"]:
                (self.root / records.path_of(number)).unlink(missing_ok=True)

    def index_file(self, entry: Entry) -> None:
        """Add a stored record to the index, unless that has it."""
        if not self.index.has_number(entry.number):
            line, message = records.read(self.root, entry.number, entry.file)
            extract = text.extract(message) if entry.type == MESSAGE else None
            self._apply(entry, json.loads(line), len(message), extract)

    def catch_up(self) -> bool:
        """Index some entries that the index lacks; returns whether it is complete."""
        position = start = self.index.position()
        for entry in chain.entries(self.root, start, min(self.end.number, start.number + INDEXED_PER_STEP)):
            if entry.key:
                self.index.add_key(entry.key, entry.number)
            # A later entry has removed it, or the check reports it. Holds and removals are not read from here.
            with contextlib.suppress(Damaged):
                self.index_file(entry)
            position = entry.position()
        if position != start:
            self.index.commit(position)
        return position == self.end

    def append(self, new: Sequence[Prepared]) -> None:
        """Add records durably."""
        entries, position, now = list[Entry](), self.end, int(time.time())
        for record in new:
            hashes = chain.digest(record.compressed), record.content_hash
            entries.append(Entry(position.number + 1, now, record.type, record.key, *hashes, position.head))
            position = entries[-1].position()
        if not entries:
            return
        records.write(self.root, {entry.number: one.compressed for entry, one in zip(entries, new, strict=True)})
        chain.append(self.root, entries)
        self.end = position
        for entry, record in zip(entries, new, strict=True):
            if entry.key:
                self.index.add_key(entry.key, entry.number)
            self._apply(entry, record.data, record.size, record.extract)
        self.index.commit(position)

    def record(self, kind: str, actor: Actor, **details: object) -> None:
        """Add to the audit trail."""
        self.append([records.prepare(kind, {**actor._asdict(), **details})])

    def history(self) -> people.History:
        """Of the accounts."""
        history = people.History()
        for event in self.index.events(*HISTORY):
            history.add(event.data, event.time)
        return history


@contextlib.contextmanager
def _opened(settings: Settings) -> Iterator[Session]:
    with state.lock(settings, "chain"):
        try:
            index = Index(settings.root)
            with contextlib.closing(index.database):
                yield Session(settings.root, index)
                index.database.commit()
        except sqlite3.DatabaseError as error:
            raise Problem(
                f"{settings.root / FILE}: {error}. If the disk has free space, rebuild the index with "
                "mail.ha.check_archive -e reindex=true."
            ) from error


def require(settings: Settings) -> None:
    """:raises Problem: there is no archive, or only part of one"""
    if not (settings.root / "state/ready").exists():
        raise Problem(
            f"found no complete archive in {settings.path}, expected one. Mount its disk, or run mail.ha.site with "
            "--tags archive, which restores it from the second copy."
        )


@contextlib.contextmanager
def session(settings: Settings, creating: bool = False) -> Iterator[Session]:
    """With an index that is complete. While that is rebuilt, each caller helps and waits."""
    if not creating:
        require(settings)
    progress = state.Progress("indexing", 0)
    while True:
        with _opened(settings) as opened:
            if opened.catch_up():
                yield opened
                return
            progress.total = opened.end.number
            progress(opened.index.position().number)


def end(settings: Settings) -> Position:
    """Of the durable chain."""
    with session(settings) as opened:
        return opened.end


def drop_index(settings: Settings) -> None:
    """The next session rebuilds it."""
    with state.lock(settings, "chain"):
        for path in settings.root.glob(f"{FILE}*"):
            path.unlink()


def purge(settings: Settings) -> None:
    """Overwrite the words of removed messages. Mail waits meanwhile."""
    with session(settings) as opened:
        opened.index.purge()
