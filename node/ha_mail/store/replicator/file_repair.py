"""Replaces the primary's missing and damaged files from any copy that has them intact."""

from __future__ import annotations

import contextlib
import dataclasses
import os
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager

from ha_mail import log
from ha_mail.store.replicator import message, wire
from ha_mail.store.replicator.catalog import Row
from ha_mail.store.replicator.incoming import Incoming
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.observe import FILE, file_hash
from ha_mail.store.replicator.salvage import Editor
from ha_mail.store.replicator.transfer import Call

Place = tuple[str, int]  # folder GUID, UID


@dataclasses.dataclass
class Outcome:
    """Of one repair."""

    repaired: int = 0
    lost: list[str] = dataclasses.field(default_factory=list)  # ids of messages that no copy has intact
    # Changed files that keep their checksum, because a copy that is down may have them intact.
    deferred: dict[Place, Row] = dataclasses.field(default_factory=dict)


def _changed_small_files(mailbox: Mailbox) -> dict[str, str]:
    """``{name: the hash that it had}`` of those that have another content under the same stamp. Needs the lock."""
    registers, stamps = mailbox.catalog.registers(), mailbox.catalog.get("files", {})
    changed = {
        name: str(register.value)
        for name in stamps
        if (register := registers.get(FILE + name)) and register.value != file_hash(mailbox.home.read_file(name))
    }
    current = mailbox.home.scan().files if changed else {}
    return {name: expected for name, expected in changed.items() if current.get(name) == stamps[name]}


def repair_small_files(mailbox: Mailbox, theirs: dict[str, bytes], others: Iterable[Call]) -> int:
    """Repair Sieve scripts and subscriptions, and return how many. A copy that is down does so when it returns.

    :param theirs: the files of the peer
    """
    with mailbox.locked():
        changed = _changed_small_files(mailbox)
    if not changed:
        return 0
    by_hash = {file_hash(content): content for content in theirs.values()}
    for call in others if set(changed.values()) - by_hash.keys() else ():
        with contextlib.suppress(wire.Unavailable, wire.Failed):
            by_hash |= {file_hash(content): content for content in call("describe", {}, [])[1]}
    repaired = 0
    with mailbox.locked():
        for name, expected in _changed_small_files(mailbox).items():
            if expected in by_hash:
                mailbox.home.write_file(name, by_hash[expected])
                repaired += 1
            else:
                log.error(f"{mailbox.name}: {name} has changed on the disk, and no copy that answers has it intact")
    return repaired


class FileRepair:
    """One repair of message files, under the same UIDs. The lock of the mailbox is not held while another node is asked."""

    def __init__(
        self, mailbox: Mailbox, incoming: Incoming, editing: Callable[[], AbstractContextManager[Editor]]
    ) -> None:
        """:param editing: locks the mailbox and observes all of it"""
        self.mailbox, self.home, self.incoming, self.editing = mailbox, mailbox.home, incoming, editing
        self.wanted: dict[Place, Row | None] = {}  # None: the catalog never had the message
        self.sources: dict[Place, tuple[str, Row]] = {}
        self.listed: dict[Place, list[Row]] = {}  # what the other catalogs have at those places
        self.unasked: list[str] = []
        self.outcome = Outcome()

    def run(self, damaged: set[Place], copies: dict[str, Call]) -> Outcome:
        """:param copies: all other copies. The first is the peer of this sync, whose failure ends it"""
        with self.editing():
            for place in self.mailbox.missing | damaged:
                row = self.mailbox.catalog.row(*place)
                if row or place in self.mailbox.missing:
                    self.wanted[place] = row or self._original_of(place)
        for number, (name, call) in enumerate(copies.items()):
            try:
                self._ask(call)
            except (wire.Unavailable, wire.Failed):
                if not number:
                    raise
                self.unasked.append(name)
        with self.editing() as editor:
            self._apply(editor)
        return self.outcome

    def _original_of(self, place: Place) -> Row | None:
        """The message of which an unreadable file is a copy: Dovecot copies by linking, without reading."""
        folders = self.mailbox.catalog.folders()
        with contextlib.suppress(FileNotFoundError):
            status = os.stat(self.home.message(folders[place[0]].name, place[1]))
            for row in self.mailbox.catalog.rows("1") if status.st_nlink > 1 else ():
                with contextlib.suppress(FileNotFoundError):
                    if os.path.samestat(status, os.stat(self.home.message(folders[row.folder].name, row.uid))):
                        return row
        return None

    def _ask(self, call: Call) -> None:
        """A copy that is behind may have the message in another folder."""
        wanted = {place: row for place, row in self.wanted.items() if place not in self.sources}
        by_place: dict[Place, Row] = {}
        for folder in {place[0] for place in wanted} | {row.folder for row in wanted.values() if row}:
            guids = [row.guid for row in wanted.values() if row and row.folder == folder]
            by_place |= {(row[0], row[1]): Row(*row) for row in call("rows", {"folder": folder, "guids": guids}, [])[0]}
        by_guid: dict[str, list[Row]] = {}
        for row in by_place.values():
            by_guid.setdefault(row.guid, []).append(row)
        for place, ours in wanted.items():
            self.listed.setdefault(place, []).extend([by_place[place]] if place in by_place else [])
            # Imported messages may differ although they have one GUID, so only a checksum identifies one elsewhere.
            twins = by_guid.get(ours.guid, []) if ours and ours.checksum is not None else []
            for theirs in dict.fromkeys([by_place.get(place), by_place.get(ours[:2]) if ours else None, *twins]):
                if theirs and (path := self._fetch_intact(call, theirs, ours)):
                    row = theirs._replace(folder=place[0], uid=place[1])
                    self.sources[place] = (path, row if row == theirs else row._replace(id=row.key))
                    break

    def _fetch_intact(self, call: Call, theirs: Row, ours: Row | None) -> str:
        if ours and ours.guid != theirs.guid:
            return ""
        expected = ours if ours and ours.checksum is not None else theirs
        with contextlib.suppress(message.Damaged, FileNotFoundError):
            # Under a new name, because another place may rely on an earlier download.
            path = self.incoming.fetch(call, os.urandom(8).hex(), {"folder": theirs.folder, "uid": theirs.uid})
            if expected.matches(message.read(path)):
                return path
        return ""

    def _apply(self, editor: Editor) -> None:
        catalog, outcome = self.mailbox.catalog, self.outcome
        hopeless: dict[str, list[int]] = {}
        for place in self.wanted:
            ours = catalog.row(*place)
            if not ours and place not in self.mailbox.missing:
                continue  # a user deleted it
            if place in self.sources:
                editor.restore_file(*place, self.sources[place][0])
                with catalog.transaction():
                    catalog.add([ours or self.sources[place][1]])
                outcome.repaired += 1
            elif not self._keep_readable(place, ours, editor.names()):
                hopeless.setdefault(place[0], []).append(place[1])
                outcome.lost.append(ours.id if ours else f"{place[0]}.{place[1]}")
        # This leaves no tombstone, so a copy that was not asked returns the messages later.
        for folder, uids in hopeless.items():
            log.error(
                f"{self.mailbox.name}: {len(uids)} messages in {editor.names()[folder]!r} have no usable file on "
                "any copy that answers; look in .replication/removed, or restore a backup"
            )
            editor.give_up(folder, uids)
        if outcome.repaired:
            log.notice(f"{self.mailbox.name}: {outcome.repaired} message files were repaired from other copies")

    def _keep_readable(self, place: Place, row: Row | None, names: dict[str, str]) -> bool:
        """Keep a readable file that no copy can replace, and tell whether there is one."""
        try:
            found = message.read(self.home.message(names[place[0]], place[1]))
        except message.Damaged:
            return False
        if not row or row.matches(found):
            return True
        what = f"{self.mailbox.name}: UID {row.uid} in {names[row.folder]!r} has changed on the disk"
        if self.unasked and row.guid != found.guid:
            return False  # no other copy would take the file for this message
        if self.unasked:
            log.error(f"{what}. Only {' and '.join(self.unasked)} may have it intact; scrub again when that answers")
            self.outcome.deferred[place] = row
            return True
        if any((other.guid, other.checksum) == (found.guid, found.checksum) for other in self.listed.get(place, ())):
            self.outcome.repaired += 1  # the damage was in our catalog
        else:
            log.error(f"{what}, and no copy has it intact; it stays as it is")
            self.outcome.lost.append(row.key)
        with self.mailbox.catalog.transaction():
            changed = row._replace(guid=found.guid, checksum=found.checksum)
            self.mailbox.catalog.add([changed if row.guid == found.guid else changed._replace(id=changed.key)])
        return True
