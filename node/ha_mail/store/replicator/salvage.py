"""Changes that the primary makes to its own copy, to take over what only another copy has."""

from __future__ import annotations

import contextlib
import errno
import itertools
import os
import time
from collections.abc import Callable, Iterable

from ha_mail import log
from ha_mail.store.replicator import disk, index, index_writer, message, quarantine, uid_blocks
from ha_mail.store.replicator.catalog import Register, Row
from ha_mail.store.replicator.home import SUBSCRIPTIONS, SUBSCRIPTIONS_HEADER
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.observe import FILE, FOLDER, SUBSCRIPTION, UIDVALIDITY, Authority, file_hash, observe
from ha_mail.store.replicator.quarantine import Kept

# Dovecot's sessions wait for the lock of a folder while this many messages are added.
APPEND_BATCH = 500
LOST_AT = "lost at"


def set_uidvalidity_counter(mailbox: Mailbox, at_least: int = 0) -> int:
    """Set the counter from which Dovecot numbers new folders above every value in use, and return it."""
    directory, catalog = f"{mailbox.home.path}/mail", mailbox.catalog
    disk.make_directory(directory)
    counters = [name for name in disk.names(directory) if name.startswith("dovecot-uidvalidity.")]
    highest = catalog.registers().get(UIDVALIDITY, Register(0, 0)).value
    with contextlib.suppress(ValueError):
        highest = max([highest, *(int(name.rpartition(".")[2], 16) for name in counters)])
    value = max(int(time.time()), highest + 1, at_least)
    disk.write(f"{directory}/dovecot-uidvalidity.{value:08x}", b"", durable=False)
    for name in counters:
        disk.remove(f"{directory}/{name}")
    disk.write(f"{directory}/dovecot-uidvalidity", b"%08x" % value, durable=False)
    with catalog.transaction():
        catalog.set_registers({UIDVALIDITY: Register(value, time.time())})
    return value


class Editor:
    """Needs the lock of a mailbox that is open on the primary and was observed in full.

    Messages are added and removed beside running sessions. The sessions are ended before folders change, because
    they cache the list of folders, and before deliveries return.
    """

    def __init__(self, mailbox: Mailbox, end_sessions: Callable[[], None]) -> None:
        self.mailbox, self.home, self.catalog = mailbox, mailbox.home, mailbox.catalog
        self._end_sessions, self._alone = end_sessions, False

    def names(self) -> dict[str, str]:
        """Of the folders, by GUID."""
        return {guid: folder.name for guid, folder in self.catalog.folders().items()}

    def locked(self, name: str) -> contextlib.AbstractContextManager[index_writer.LockedFolder]:
        """Lock a folder for a change beside running sessions."""
        return index_writer.locked(self.home.folder(name), self._end_sessions)

    def _observe(self) -> None:
        observe(self.mailbox, Authority.PRIMARY)

    def exclude_sessions(self) -> None:
        """End the sessions of the mailbox. New ones wait for its lock."""
        if not self._alone:
            self._end_sessions()
            self._alone = True
            self._observe()
        self.home.drop_list_index()

    def _create_folders(self, names: list[str]) -> None:
        """Needs the sessions excluded. The caller observes the result, once: that costs time for each folder."""
        if not names:
            return
        first = set_uidvalidity_counter(self.mailbox)
        set_uidvalidity_counter(self.mailbox, first + len(names))
        for uidvalidity, name in enumerate(names, first):
            built, parent = f"{self.home.state}/new-folder", os.path.dirname(self.home.folder(name))
            disk.make_directory(built)
            disk.write(f"{built}/{index.LOG}", index_writer.new_log(os.urandom(16).hex(), uidvalidity))
            if os.path.isdir(self.home.folder(name)):
                self.home.remove_folder(name)  # it has no index; this refuses if it has mail
            disk.make_directory(parent)
            os.rename(built, self.home.folder(name))
            disk.sync(parent)

    def _missing_folders(self, entries: list[Kept]) -> list[str]:
        names = self.names()
        return sorted({entry.folder_name for entry in entries if entry.folder not in names} - set(names.values()))

    def wanted(self, entries: Iterable[Kept]) -> list[Kept]:
        """The kept messages that are neither deleted nor here."""
        names = self.names()
        return [
            entry
            for entry in {entry.id: entry for entry in entries}.values()
            if not self.catalog.is_deleted(entry.row) and not quarantine.is_present(self.mailbox, entry, names)
        ]

    def restore_file(self, folder: str, uid: int, source: str) -> None:
        """Put back the file of a message that the index still lists, under its UID."""
        name = self.names()[folder]
        with self.locked(name) as locked:
            if locked.index.guid == folder and uid in locked.index.flags:
                path = self.home.message(name, uid)
                with contextlib.suppress(FileNotFoundError):
                    os.rename(path, self.home.removed_path(f"damaged.u.{uid}"))
                os.link(source, path)
                disk.sync(self.home.folder(name))
        self.mailbox.missing.discard((folder, uid))

    def salvage(self, entries: Iterable[Kept], path_of: Callable[[Kept], str]) -> int:
        """Return kept messages to their folders, with new UIDs, and return how many."""
        wanted = sorted(self.wanted(entries), key=lambda entry: (entry.folder, entry.folder_name, entry.uid))
        # A replay of the queue journal may have found the message absent, and be about to store it.
        if any(entry.id.startswith(message.DELIVERY_PREFIX) for entry in wanted):
            self.exclude_sessions()
            wanted = self.wanted(wanted)
        if not wanted:
            return 0
        if self._missing_folders(wanted):
            self.exclude_sessions()
            self._create_folders(self._missing_folders(wanted))
            self._observe()
        names = self.names()
        for (guid, name), group in itertools.groupby(wanted, lambda entry: (entry.folder, entry.folder_name)):
            while batch := list(itertools.islice(group, APPEND_BATCH)):
                self._append(names.get(guid, name), batch, path_of)
        self._observe()
        log.notice(f"{self.mailbox.name}: {len(wanted)} messages without a tombstone were returned from the quarantine")
        return len(wanted)

    def _append(self, name: str, entries: list[Kept], path_of: Callable[[Kept], str]) -> None:
        checksums = [message.read(path_of(entry)).checksum for entry in entries]
        with self.locked(name) as locked:
            folder = locked.index.guid
            first = max(locked.index.next_uid, max(self.home.uids(name), default=0) + 1)
            # The rows come first. After a crash the message is then known by its old id, and not salvaged twice.
            with self.catalog.transaction():
                self.catalog.add(
                    Row(folder, uid, entry.guid, entry.id, checksum)
                    for uid, entry, checksum in zip(itertools.count(first), entries, checksums)
                )
            self.catalog.flush()
            for uid, entry in enumerate(entries, first):
                os.link(path_of(entry), self.home.message(name, uid))
            disk.sync(self.home.folder(name))
            locked.commit(
                index_writer.append([(uid, entry.flags, entry.keywords) for uid, entry in enumerate(entries, first)])
            )

    def _remove(self, folder: str, uids: list[int], label: str) -> None:
        name = self.names()[folder]
        with self.locked(name) as locked:
            if locked.index.guid != folder:
                raise OSError(errno.ESTALE, f"the folder {name!r} was replaced meanwhile")
            locked.commit(index_writer.expunge(uid for uid in uids if uid in locked.index.flags))
            for uid in uids:
                with contextlib.suppress(FileNotFoundError):
                    os.rename(self.home.message(name, uid), self.home.removed_path(f"{label}.u.{uid}"))

    def apply_tombstones(self) -> None:
        """Expunge what was deleted on another copy. It must follow the salvage: a MOVE is a copy and a tombstone."""
        names, rows = self.names(), sorted(self.catalog.deleted_rows())
        for folder, group in itertools.groupby(rows, lambda row: row.folder):
            if folder in names:
                self._remove(folder, [row.uid for row in group], "deleted")
        self._observe()

    def give_up(self, folder: str, uids: list[int]) -> None:
        """Take messages without a usable file out of the index, with no tombstone: a copy may still return them."""
        quarantine.keep(self.mailbox, folder, self.names()[folder], uids, verify=True)
        with self.catalog.transaction():
            self.catalog.drop(Row(folder, uid, "", "", None) for uid in uids)
            self.catalog.set(LOST_AT, time.time())
            self.mailbox.forget_peers()
        self.catalog.flush()
        self._remove(folder, uids, "damaged")
        self._observe()

    def avoid_uids(self, folder: str, next_uid: int, collision: bool) -> None:
        """Stay above the UIDs that another copy gave out. If clients may have been misled, make them start over."""
        if not collision and next_uid <= self.mailbox.next_uids.get(folder, 0):
            return
        records = index_writer.set_next_uid(uid_blocks.jump(next_uid, self.catalog.get(uid_blocks.OFFSET, 0)))
        name = self.names()[folder]
        if collision:
            log.warning(
                f"{self.mailbox.name}: two copies gave out conflicting UIDs in {name!r}, "
                "so the folder gets a new UIDVALIDITY"
            )
            self.exclude_sessions()
            records += index_writer.set_uidvalidity(set_uidvalidity_counter(self.mailbox))
        with self.locked(name) as locked:
            locked.commit(records)

    def newer(self, theirs: dict[str, Register], prefix: str) -> dict[str, Register]:
        """Registers of one kind that were changed on another copy after ours, without the prefix."""
        ours, unknown = self.catalog.registers(), Register(None, 0)
        return {
            key.removeprefix(prefix): register
            for key, register in theirs.items()
            if key.startswith(prefix)
            and register.at > ours.get(key, unknown).at
            and register.value != ours.get(key, unknown).value
        }

    def adopt_folders(self, theirs: dict[str, Register]) -> None:
        """Repeat the renames, creations and deletions of another copy. Only an empty folder is deleted."""
        pending = {guid: register.value for guid, register in self.newer(theirs, FOLDER).items()}
        while self._adoptable(pending):
            self.exclude_sessions()
            done = self._adopt(self._adoptable(pending))
            pending = {guid: name for guid, name in pending.items() if guid not in done}

    def _adoptable(self, pending: dict[str, str | None]) -> dict[str, str | None]:
        """The changes that are possible now: one for each name that is free, and deletions of empty folders."""
        names = self.names()
        taken = set(names.values())
        renamed = {name: guid for guid, name in reversed(pending.items()) if name and name not in taken}
        deleted = [
            guid
            for guid, name in pending.items()
            if name is None
            and names.get(guid, "INBOX") != "INBOX"
            and not self.catalog.uids(guid)
            and not self.home.uids(names[guid])
        ]
        return {**{guid: name for name, guid in renamed.items()}, **dict.fromkeys(deleted)}

    def _adopt(self, changes: dict[str, str | None]) -> set[str]:
        names = self.names()
        for guid, name in changes.items():
            if name is None:
                self.home.remove_folder(names[guid])
            elif guid in names:
                self.home.rename_folder(names[guid], name)
        # With a new GUID and UIDVALIDITY, because it is not known which UIDs the folder had given out.
        self._create_folders([name for guid, name in changes.items() if name and guid not in names])
        gone = {guid for guid, name in changes.items() if name is None or guid not in names}
        with self.catalog.transaction():
            self.catalog.set_folders({guid: one for guid, one in self.catalog.folders().items() if guid not in gone})
            self.catalog.set_registers({FOLDER + guid: Register(None, time.time()) for guid in gone})
        self._observe()
        return set(changes)

    def adopt_files(self, theirs: dict[str, Register], contents: dict[str, bytes]) -> None:
        """Take Sieve scripts and subscriptions that were changed on another copy after ours."""
        for name, register in self.newer(theirs, FILE).items():
            if name != SUBSCRIPTIONS and file_hash(contents.get(name)) == register.value:
                self.home.write_file(name, contents.get(name))
        if self.newer(theirs, SUBSCRIPTION):
            self.exclude_sessions()
            lines = dict.fromkeys(self.home.subscriptions() or [], True)
            lines |= {line: register.value for line, register in self.newer(theirs, SUBSCRIPTION).items()}
            self.home.write_file(
                SUBSCRIPTIONS,
                SUBSCRIPTIONS_HEADER
                + b"".join(os.fsencode(line) + b"\n" for line, subscribed in lines.items() if subscribed),
            )
        self._observe()
