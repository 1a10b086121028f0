"""Brings the catalog up to date with the files of a mailbox, while Dovecot may be changing them.

A message that is gone gets a tombstone only if Dovecot recorded its expunge, or the deletion of its folder, on a
copy that served. Any other disappearance is a loss, and the other copies return the message.
"""

from __future__ import annotations

import contextlib
import enum
import hashlib
import os
import time

from ha_mail.store.replicator import disk, index, index_check, index_rebuilt, index_writer, message
from ha_mail.store.replicator.catalog import ARRIVING, RESTORED, Folder, Register, Row
from ha_mail.store.replicator.home import SUBSCRIPTIONS, Listing, Named, has_same_index_file
from ha_mail.store.replicator.mailbox import Mailbox

# How long a folder may look damaged or gone because Dovecot is in the middle of creating, renaming or deleting it.
SETTLE_SECONDS = 1.0
MAX_PASSES = 50
DELIVERY_SECONDS = 3
# Dovecot dates a deletion by the start of the command.
DELETION_SLACK_SECONDS = 600
FOLDER, FILE, SUBSCRIPTION, UIDVALIDITY = "folder:", "file:", "subscription:", "uidvalidity"


# The messages that left in one observation, which are the sources of moves: by GUID, and then by checksum.
Buried = dict[str, dict[int | None, Row]]


class Busy(Exception):
    """The mailbox changed too fast for a consistent view; the next attempt has less to do."""


class _Unsettled(Exception):
    pass


class _Rebuilt(index.Unreadable):
    def __init__(self, guid: str) -> None:
        super().__init__("Dovecot has rebuilt the index")
        self.guid = guid


class Authority(enum.Enum):
    """What local changes mean."""

    PRIMARY = enum.auto()  # users made them
    FORMER_PRIMARY = enum.auto()  # users made them, before this node lost the seat
    REPLICA = enum.auto()  # damage, or an interrupted sync


def authority_of(mailbox: Mailbox) -> Authority:
    """For a copy that does not serve now."""
    return Authority.FORMER_PRIMARY if mailbox.served else Authority.REPLICA


def file_hash(content: bytes | None) -> str | None:
    """The value of a small file's register."""
    return None if content is None else hashlib.sha256(content).hexdigest()[:32]


def observe(mailbox: Mailbox, authority: Authority, full: bool = False) -> None:
    """Afterwards the catalog is a consistent cut: with the expunge of a MOVE it also has the copy.

    :param full: read every index and list every folder, instead of only the new records of changed logs
    """
    deadline = time.monotonic() + (SETTLE_SECONDS if authority is Authority.PRIMARY else 0)
    passes, buried = 0, Buried()
    while passes < MAX_PASSES:
        one = _Pass(mailbox, authority, full, buried, wait=time.monotonic() < deadline)
        try:
            one.run()
        except _Unsettled:
            time.sleep(0.02)
            continue
        if one.deleted:
            mailbox.catalog.flush()
        if not one.needs_another:
            if mailbox.missing and mailbox.catalog.has_peers():
                with mailbox.catalog.transaction():
                    mailbox.forget_peers()
            return
        full, passes = False, passes + 1
    raise Busy(f"messages were expunged during each of {MAX_PASSES} reads")


def observe_named(mailbox: Mailbox, named: Named) -> None:
    """On the primary: read only the named folders if they have just new messages and flags, and otherwise all."""
    if not (named and _NamedPass(mailbox).read(named)):
        observe(mailbox, Authority.PRIMARY)


class _Pass:
    """One scan of the mailbox."""

    def __init__(self, mailbox: Mailbox, authority: Authority, full: bool, buried: Buried, wait: bool) -> None:
        self.buried = buried
        self.mailbox, self.catalog, self.home = mailbox, mailbox.catalog, mailbox.home
        self.authority, self.full, self.wait = authority, full, wait
        self.before: dict[str, Folder] = {}
        self.observed_at = self.catalog.get("observed")
        # A copy from before the catalog may differ from its peer in any way. Both are united, by plain keys.
        self.first = self.observed_at is None
        self.arriving = self.catalog.get(ARRIVING, {})
        self.folders: dict[str, Folder] = {}
        self.unreadable: dict[str, str] = {}
        self.seals: dict[str, dict[str, index_check.Seal]] = {}
        self.rebuilt: dict[str, index_rebuilt.Rebuilt] = {}
        self.displaced: list[Row] = []  # a rebuilt index may have given their UIDs to other messages
        self.added: set[str] = set()  # keys
        self.deleted = self.lost = self.needs_another = False

    def run(self) -> None:
        self.before, listing = self.catalog.folders(), self.home.scan()
        changed = self._read_folders(listing)
        gone = self.before.keys() - self.folders.keys()
        deletions = self._deletions(gone)
        if changed or gone or self.full or self.first or listing.files != self.catalog.get("files", {}):
            with self.catalog.transaction():
                # Removals first, and INBOX next, so that every copy gives a delivery id to the same message.
                self._remove(self.displaced, expunged=False)
                for guid in gone:
                    self._remove(self.catalog.rows("folder = ?", guid), guid in deletions)
                    self.mailbox.missing -= {entry for entry in self.mailbox.missing if entry[0] == guid}
                    self.lost |= guid not in deletions
                for guid in sorted(changed, key=lambda guid: (self.folders[guid].name != "INBOX", guid)):
                    self._update_messages(guid, *changed[guid])
                if self.authority is not Authority.REPLICA or self.first:
                    self._update_registers(listing, deletions)
                self.catalog.set_folders(self.folders)
                self._store_seals()
                for guid, rebuilt in self.rebuilt.items():
                    index_rebuilt.store(self.catalog, guid, rebuilt)
                self.catalog.set("files", listing.files)
                self.catalog.set("observed", time.time())
                if self.lost:
                    self.mailbox.forget_peers()
        self.mailbox.listing, self.mailbox.unreadable = listing, self.unreadable

    def _read_folders(self, listing: Listing) -> dict[str, tuple[index.Index, bool]]:
        """``{GUID: (index, whether it is the whole index or only its changes)}`` of the folders that changed."""
        by_name, changed = {folder.name: guid for guid, folder in self.before.items()}, {}
        rebuilt: set[str] = set()  # names
        for name, stamp in sorted(listing.folders.items(), key=lambda item: item[0] not in by_name):
            guid, directory = by_name.get(name, ""), self.home.folder(name)
            known = None if self.full else self.before.get(guid)
            if known and known.stamp == stamp and guid not in self.folders:
                self.folders[guid] = known
                continue
            changes = self._read_changes(guid, known, stamp) if known and guid not in self.folders else None
            if known and changes:
                uidvalidity = changes.uidvalidity or known.uidvalidity
                self.folders[guid], changed[guid] = Folder(name, uidvalidity, changes.position, stamp), (changes, False)
                continue
            try:
                state = self._read_whole(directory, guid)
            except _Rebuilt as error:
                self.unreadable[name] = error.guid
                rebuilt.add(name)
                continue
            except index.Unreadable:
                if guid or self.home.uids(name):
                    self.unreadable[name] = guid
                continue
            except index.UnknownFormat as error:
                error.args = (f"{directory}: {error}",)
                raise
            self.folders[state.guid] = Folder(name, state.uidvalidity, state.position, stamp)
            self.mailbox.next_uids[state.guid], changed[state.guid] = state.next_uid, (state, True)
        for guid in changed.keys() - self.before.keys():
            name = self.folders[guid].name
            if name in by_name and self._has_lost_its_guid(by_name[name], self.folders[guid], guid):
                self.unreadable[name] = by_name[name]
                rebuilt.add(name)
                del self.folders[guid], changed[guid]
        self._settle_unreadable()
        for name in rebuilt if self.authority is not Authority.REPLICA else ():
            if (guid := self.unreadable.get(name, "")) and (found := self._read_rebuilt(guid, name)):
                changed[guid] = (found, True)
        return changed

    def _read_rebuilt(self, guid: str, name: str) -> index.Index | None:
        """The folder stays unreadable, so that it replaces no other copy's index. None if there is nothing new."""
        before = index_rebuilt.load(self.catalog, guid)
        try:
            rebuilt, state, displaced = index_rebuilt.follow(self.mailbox, guid, self.before[guid], name)
        except index.Unreadable:
            return None
        if state.guid != guid and self.before[guid].name != name:
            return None  # another folder has just taken the name
        if rebuilt == before and not self.full and name == self.before[guid].name:
            return None
        self.rebuilt[guid], self.mailbox.next_uids[guid] = rebuilt, state.next_uid
        self.displaced += displaced
        # The repair lists these files again.
        unlisted = (self.catalog.uids(guid) & self.home.uids(name)) - state.flags.keys() - state.expunged
        state.flags |= dict.fromkeys(unlisted, 0)
        return state

    def _settle_unreadable(self) -> None:
        for name, guid in list(self.unreadable.items()):
            if self.wait and name not in self.mailbox.unreadable:
                raise _Unsettled
            if not os.path.isdir(self.home.folder(name)):
                del self.unreadable[name]
            elif guid in self.folders:
                self.unreadable[name] = ""
            elif guid:
                # The position is what a repair goes by.
                self.folders[guid] = self.before[guid]._replace(name=name, stamp="")

    def _read_changes(self, guid: str, known: Folder, stamp: str) -> index.Index | None:
        """None if the whole index has to be read."""
        directory = self.home.folder(known.name)
        changes = index.read_changes(directory, known.position) if known.stamp else None
        if changes and not has_same_index_file(stamp, known.stamp):
            try:
                self.seals[guid] = index_check.verify_seals(self.catalog, guid, directory)
            except index.Unreadable:
                return None
        return changes

    def _read_whole(self, directory: str, expected: str) -> index.Index:
        """:param expected: the GUID that the folder of this name had"""
        index_writer.finish_install(directory)
        files = index.load(directory)
        try:
            state = index.parse(files)
        except index.UnknownFormat:
            if expected:
                index_check.rule_out_damage(self.catalog, expected, self.before[expected], directory, files)
            raise
        if state.guid in self.folders:
            raise index.Unreadable("another folder has the same GUID")
        known = self.before.get(state.guid, Folder("", 0, index.START, ""))
        try:
            self.seals[state.guid] = index_check.verify(self.catalog, state.guid, known, directory, files)
        except index_check.Replaced as error:
            raise _Rebuilt(state.guid) from error
        return state

    def _has_lost_its_guid(self, guid: str, found: Folder, new_guid: str) -> bool:
        """Whether what looks like a new folder is the one that had its name, with a damaged or rebuilt index."""
        known = self.before[guid]
        if guid in self.folders or not known.position.offset or guid in self.home.deleted_folders():
            return False
        if (rebuilt := index_rebuilt.load(self.catalog, guid)) and rebuilt.guid == new_guid:
            return True
        with contextlib.suppress(index.Unreadable):
            directory = self.home.folder(found.name)
            files = index.load(directory)
            index_check.verify_seals(self.catalog, guid, directory)
            if index_check.has_history(files, known.position):
                return False  # the GUID was changed on purpose, as dsync does to a folder that both sides have
        if found.uidvalidity == known.uidvalidity:
            return True
        for uid in sorted(self.catalog.uids(guid) & self.home.uids(found.name))[:3]:
            with contextlib.suppress(message.Damaged):
                row, path = self.catalog.row(guid, uid), self.home.message(found.name, uid)
                if row and row.guid == message.read(path, checksum=False).guid:
                    return True
        return False

    def _store_seals(self) -> None:
        for guid in self.seals.keys() & self.folders.keys():
            index_check.store_seals(self.catalog, guid, self.seals[guid])

    def _deletions(self, gone: set[str]) -> set[str]:
        if not gone or self.authority is Authority.REPLICA:
            return set()
        recorded, registers = self.home.deleted_folders(), self.catalog.registers()
        deletions = {
            guid
            for guid in gone & recorded.keys()
            if recorded[guid] + DELETION_SLACK_SECONDS >= registers.get(FOLDER + guid, Register(None, 0)).at
        }
        if deletions != gone and self.wait:
            raise _Unsettled
        self.deleted = self.needs_another = bool(deletions)
        return deletions

    def _remove(self, rows: list[Row], expunged: bool) -> None:
        if not rows:
            return
        for row in rows:
            self.buried.setdefault(row.guid, {})[row.checksum] = row
        if expunged and self.authority is not Authority.REPLICA:
            self.catalog.bury(rows)
            self.deleted = True
        else:
            self.catalog.drop(rows)
            self.lost = True

    def _update_messages(self, guid: str, state: index.Index, whole: bool) -> None:
        name, missing = self.folders[guid].name, self.mailbox.missing
        known = self.catalog.uids(guid) if whole else frozenset()
        gone = known - state.flags.keys() if whole else state.expunged
        rows = [row for uid in gone if (row := self.catalog.row(guid, uid))]
        self._remove([row for row in rows if row.uid in state.expunged], expunged=True)
        self._remove([row for row in rows if row.uid not in state.expunged], expunged=False)
        self.needs_another |= bool(state.expunged) and self.authority is Authority.PRIMARY
        missing -= {entry for entry in missing if entry[0] == guid and (whole or entry[1] in state.expunged)}
        absent = set(known & state.flags.keys()) - self.home.uids(name) if whole else set()
        for uid in sorted(state.flags.keys() - known):
            path = self.home.message(name, uid)
            try:
                self._add(guid, uid, message.read(path, checksum=not self.first))
            except message.Damaged as error:
                absent.add(uid)
                if not self._add_damaged_copy(guid, uid, path) and isinstance(error, message.UnknownVersion):
                    raise error.refusal(path) from error
        missing |= {(guid, uid) for uid in absent}
        # Usually the message was expunged after the index was read, which the next pass sees.
        self.needs_another |= bool(absent) and self.authority is Authority.PRIMARY

    def _original(self, guid: str, checksum: int | None = None) -> Row | None:
        """The message of which a new file is a copy. Imported messages may differ although they have one GUID."""
        buried = self.buried.get(guid, {})
        return (
            buried.get(checksum)
            or next(iter(self.catalog.rows("guid = ? AND +checksum = ? LIMIT 1", guid, checksum)), None)
            or next(iter(buried.values() or self.catalog.rows("guid = ? LIMIT 1", guid)), None)
        )

    def _add_damaged_copy(self, folder: str, uid: int, path: str) -> bool:
        """Dovecot moves a message without reading it. With a row, the other copies link their intact files."""
        guid = message.guid_hint(path)
        original = self._original(guid)
        if original:
            self._add(folder, uid, message.Message(guid, "", original.checksum))
        return original is not None

    def _add(self, folder: str, uid: int, found: message.Message) -> None:
        present = self.catalog.row(folder, uid)
        if present and present.guid == found.guid:
            return  # a salvaged message: its row is written first
        original = self._original(found.guid, found.checksum)
        row = Row(folder, uid, found.guid, "", found.checksum)
        if original and original.checksum != found.checksum:
            row = row._replace(checksum=self._source_of(row).checksum)
        self.lost |= present is not None
        row = row._replace(id=self._identify(row, found.delivery, original))
        self.catalog.add(self._in_delivery_order(row, found.delivery))
        if found.delivery:
            self.added.add(row.key)

    def _in_delivery_order(self, row: Row, delivery: str) -> list[Row]:
        """The file that Sieve stored first has the plain id, also on a copy that sees all its files at once."""
        if row.id == f"{delivery} {row.folder}" and row.key not in self.arriving.get("ids", {}):
            for first in self.catalog.rows("id = ?", delivery):
                if first.key in self.added and message.creation_order(row.guid) < message.creation_order(first.guid):
                    return [first._replace(id=f"{delivery} {first.folder}"), row._replace(id=delivery)]
        return [row]

    def _folder(self, guid: str) -> Folder | None:
        return self.folders.get(guid)

    def _stat(self, row: Row) -> os.stat_result | None:
        folder = self._folder(row.folder)
        try:
            return os.stat(self.home.message(folder.name, row.uid)) if folder else None
        except FileNotFoundError:
            return None

    def _source_of(self, row: Row) -> Row:
        """Dovecot copies by linking, without reading. With the checksum of the source, damage is not taken for the
        truth. A message from a backup has the same GUID too, but is a file of its own and so its own source."""
        status = self._stat(row)
        others = [(other, self._stat(other)) for other in self.catalog.rows("guid = ?", row.guid)]
        linked = [other for other, theirs in others if status and theirs and os.path.samestat(status, theirs)]
        moved = [other for other, theirs in others if not theirs]
        return next(iter(linked or self.buried.get(row.guid, {}).values() or moved), row)

    def _identify(self, row: Row, delivery: str, original: Row | None) -> str:
        if row.key in self.arriving.get("ids", {}):
            return str(self.arriving["ids"][row.key])
        if self.authority is not Authority.REPLICA and self.catalog.has_tombstone(row.key):
            return f"{RESTORED}{os.urandom(12).hex()}"
        if self.first:
            return row.key
        is_part = bool(delivery) and self._is_part_of_delivery(row, delivery, original)
        if original and not is_part:
            return row.filed_id(original.delivery) if original.delivery else row.key
        if not delivery:
            return row.key
        identity = f"{delivery} {row.folder}" if is_part else delivery
        return row.key if self.catalog.has_tombstone(identity) or self.catalog.rows("id = ?", identity) else identity

    def _is_part_of_delivery(self, row: Row, delivery: str, original: Row | None) -> bool:
        """A Sieve script may store one delivery in several folders, and does the same with its replay. The further
        files are new messages, or links to the first one."""
        first = next((first for first in self.catalog.rows("id = ?", delivery) if first.folder != row.folder), None)
        if not first or not (status := self._stat(row)):
            return False
        if original:
            return first.guid == row.guid and status.st_ctime - status.st_mtime < DELIVERY_SECONDS
        theirs = self._stat(first)
        return theirs is not None and abs(status.st_mtime - theirs.st_mtime) < DELIVERY_SECONDS

    def _update_registers(self, listing: Listing, deletions: set[str]) -> None:
        stamps = self.catalog.get("files", {})
        names = {guid: folder.name for guid, folder in self.folders.items()}
        if not self.full and stamps == listing.files and names == {guid: one.name for guid, one in self.before.items()}:
            return
        registers = self.catalog.registers()
        values: dict[str, object] = {FOLDER + guid: name for guid, name in names.items()}
        values |= dict.fromkeys(FOLDER + guid for guid in deletions)
        highest = [folder.uidvalidity for folder in self.folders.values()]
        values[UIDVALIDITY] = max([registers.get(UIDVALIDITY, Register(0, 0)).value, *highest])
        lost = [FOLDER + guid for guid in self.before.keys() - names.keys() - deletions]
        # Dovecot never removes the subscription file or the Sieve directory, so without them nothing was deleted.
        has_scripts = os.path.isdir(f"{self.home.path}/sieve")
        for name in {key.removeprefix(FILE) for key in registers if key.startswith(FILE)} | listing.files.keys():
            if name in listing.files:
                if listing.files[name] != stamps.get(name) or FILE + name not in registers:
                    values[FILE + name] = file_hash(self.home.read_file(name))
                    self._sync_script(name)
            elif name.endswith(".sieve") and has_scripts:
                values[FILE + name] = None
                if registers[FILE + name].value is not None:
                    self._sync_script(name)
            elif registers[FILE + name].value is not None:
                lost.append(FILE + name)
        subscribed = self.home.subscriptions()
        earlier = [key for key in registers if key.startswith(SUBSCRIPTION)]
        if subscribed is None:
            lost += earlier
        else:
            values |= dict.fromkeys(earlier) | dict.fromkeys((SUBSCRIPTION + line for line in subscribed), True)
        self.lost |= bool(lost)
        self.catalog.drop_registers(lost)
        self.catalog.set_registers(
            {
                key: Register(value, self._change_time(key, registers.get(key)))
                for key, value in values.items()
                if key not in registers or registers[key].value != value
            }
        )

    def _sync_script(self, name: str) -> None:
        """Dovecot does not sync the directory. A change that a power cut undid would count as a newer one."""
        script = f"{self.home.path}/{name}"
        for path in (script, os.path.dirname(script)) if name.endswith(".sieve") else ():
            with contextlib.suppress(FileNotFoundError):
                disk.sync(path)

    def _change_time(self, key: str, previous: Register | None) -> float:
        if self.first:
            # Nothing is known about the order of changes on two such copies, except from the dates of files.
            with contextlib.suppress(OSError):
                if key.startswith(FILE) and key != FILE + SUBSCRIPTIONS:
                    return os.lstat(f"{self.home.path}/{key.removeprefix(FILE)}").st_mtime
            return 1.0
        # A former primary finds its last changes late. They must not win over what users did since.
        at = time.time() if self.authority is Authority.PRIMARY else self.observed_at
        return float(max(at, previous.at + 0.001 if previous else 0))


class _NamedPass(_Pass):
    """Reads the new records of some logs. It takes no expunge, because only a scan finds the target of a MOVE."""

    def __init__(self, mailbox: Mailbox) -> None:
        super().__init__(mailbox, Authority.PRIMARY, full=False, buried={}, wait=False)

    def _folder(self, guid: str) -> Folder | None:
        return self.catalog.folder(guid)

    def read(self, named: frozenset[tuple[str, int]]) -> bool:
        """False if the mailbox has to be scanned."""
        if self.first or self.mailbox.missing or self.mailbox.unreadable:
            return False
        changed = {}
        for name, uidvalidity in sorted(named, key=lambda entry: (entry[0] != "INBOX", entry)):
            found = list(self.catalog.folders_named(name).items())
            if len(found) != 1 or found[0][1].uidvalidity != uidvalidity:
                return False
            (guid, known), stamp = found[0], self.home.stamp(name)
            changes = self._read_changes(guid, known, stamp)
            if not changes or changes.expunged or changes.marked_deleted or changes.uidvalidity not in (0, uidvalidity):
                return False
            if (changes.position, stamp) != (known.position, known.stamp):
                self.folders[guid], changed[guid] = Folder(name, uidvalidity, changes.position, stamp), changes
        if changed:
            with self.catalog.transaction():
                for guid, changes in changed.items():
                    self._update_messages(guid, changes, whole=False)
                self.catalog.advance_folders(self.folders)
                self._store_seals()
                if self.lost or self.mailbox.missing:
                    self.mailbox.forget_peers()
        return not self.needs_another
