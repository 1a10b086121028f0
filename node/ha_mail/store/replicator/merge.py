"""In a comparison, the primary first takes over what only the other copy has."""

from __future__ import annotations

import contextlib
import dataclasses
from collections.abc import Callable
from typing import Any

from ha_mail.store.replicator import index, message
from ha_mail.store.replicator.catalog import Register, Row
from ha_mail.store.replicator.incoming import Incoming
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.observe import FOLDER
from ha_mail.store.replicator.quarantine import Kept
from ha_mail.store.replicator.salvage import Editor
from ha_mail.store.replicator.transfer import Call, DamagedTransfer


@dataclasses.dataclass
class Remote:
    """The other copy, as a comparison found it."""

    summary: dict[str, Any]
    files: dict[str, bytes]
    serial: int  # of our catalog when the rows were compared
    generation: int
    rows: dict[str, dict[int, Row]] = dataclasses.field(default_factory=dict)  # of the folders that differed
    tombstones: dict[str, int] | None = None  # None: they were equal


class Merge:
    """One run. The lock of the mailbox is not held while the other node is asked."""

    def __init__(
        self,
        mailbox: Mailbox,
        peer: str,
        call: Call,
        locked: Callable[[], contextlib.AbstractContextManager[None]],
        end_sessions: Callable[[], None],
    ) -> None:
        """:param locked: locks the mailbox and observes it"""
        self.mailbox, self.home, self.peer, self.call = mailbox, mailbox.home, peer, call
        self._locked, self._end_sessions = locked, end_sessions
        self.incoming = Incoming(mailbox.home, peer)
        self.salvaged = 0
        self.lost: list[str] = []  # ids of messages that only the other copy had, and cannot read

    def run(self, remote: Remote) -> None:
        """Take over the other copy's messages that have no tombstone here, and only then its deletions."""
        extra: dict[str, list[int]] = {}
        collisions = set()
        with self._locked():
            catalog = self.mailbox.catalog
            for folder, rows in remote.rows.items():
                ours = {row.uid: row.guid for row in catalog.rows("folder = ?", folder)}
                # A client that saw a UID above our UIDNEXT there would never fetch what only we have.
                highest = self.mailbox.next_uids.get(folder, 2**32) if ours.keys() - rows.keys() else 2**32
                for row in rows.values():
                    if ours.get(row.uid, row.guid) != row.guid or (row.uid >= highest and row.uid not in ours):
                        collisions.add(folder)
                    if ours.get(row.uid) != row.guid and not catalog.is_deleted(row):
                        extra.setdefault(folder, []).append(row.uid)
        registers = {key: Register(*value) for key, value in remote.summary["registers"].items()}
        listed = self.call("kept", {"add": extra}, [])[0] if extra or remote.summary["kept"] else []
        with self._locked():
            kept = [Kept(*entry) for entry in listed]
            readable = {entry.row.key for entry in kept}
            unreadable = [
                row
                for folder, uids in extra.items()
                for uid in uids
                if (row := remote.rows[folder][uid]).key not in readable
            ]
            kept += [entry for row in unreadable if (entry := self._substitute(row, remote, registers))]
            entries = Editor(self.mailbox, self._end_sessions).wanted(kept)
        entries = [entry for entry in entries if entry.id not in (remote.tombstones or {})]
        for entry in entries:
            if entry.batch:
                self._fetch_kept(entry, remote)
        with self._locked():
            editor, catalog = Editor(self.mailbox, self._end_sessions), self.mailbox.catalog
            for folder in editor.names().keys() & remote.summary["folders"].keys():
                editor.avoid_uids(folder, remote.summary["folders"][folder]["next_uid"], folder in collisions)
            editor.adopt_folders(registers)
            self.salvaged += editor.salvage(entries, lambda entry: self.incoming.path(entry.row.key))
            unknown = {name: at for name, at in (remote.tombstones or {}).items() if not catalog.has_tombstone(name)}
            # A replay that is under way has not seen these tombstones, and would store its message after them.
            if any(name.startswith(message.DELIVERY_PREFIX) for name in unknown):
                editor.exclude_sessions()
            if unknown:
                with catalog.transaction():
                    catalog.add_tombstones(unknown)
                catalog.flush()
                editor.apply_tombstones()
            editor.adopt_folders(registers)
            editor.adopt_files(registers, remote.files)

    def _substitute(self, row: Row, remote: Remote, registers: dict[str, Register]) -> Kept | None:
        """Use our file of a message that the other copy cannot read; without one the message is lost.

        If the user moved the message there, the tombstone of that MOVE is about to remove our file.
        """
        catalog = self.mailbox.catalog
        folders = catalog.folders()
        for ours in catalog.rows("guid = ?", row.guid):
            name = folders[ours.folder].name
            # Imported messages may differ although they have one GUID.
            differs = None not in (ours.checksum, row.checksum) and ours.checksum != row.checksum
            if not differs and self.incoming.link(self.home.message(name, ours.uid), ours, row.key):
                state = index.read(self.home.folder(name))
                name = registers.get(FOLDER + row.folder, Register(None, 0)).value or name
                siblings = [one.uid for one in remote.rows[row.folder].values() if one.guid == row.guid and one != row]
                # The user marked our copy for deletion, which says nothing about the other one.
                flags = state.flags.get(ours.uid, 0) & ~index.DELETED_FLAG
                return Kept(
                    "", name, row.folder, row.uid, row.guid, row.id, flags, state.keywords_of(ours.uid), siblings
                )
        if not catalog.rows("id = ?", row.id):
            self.lost.append(row.id)
        return None

    def _fetch_kept(self, entry: Kept, remote: Remote) -> None:
        path = self.incoming.fetch(self.call, entry.row.key, {"batch": entry.batch, "uid": entry.uid})
        listed = remote.rows.get(entry.folder, {}).get(entry.uid)
        with contextlib.suppress(message.Damaged):
            if (listed if listed and listed.guid == entry.guid else entry.row).matches(message.read(path)):
                return
        raise DamagedTransfer(f"UID {entry.uid} of {entry.folder_name!r} arrived damaged from {self.peer}")
