"""What the replicator knows about one copy of a mailbox: an SQLite database in its home.

Rows are derived from Dovecot's files, so a lost catalog costs time, and tombstones that the other copies still have.
"""

from __future__ import annotations

import contextlib
import json
import os
import sqlite3
import time
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from ha_mail.store.replicator import disk
from ha_mail.store.replicator.index import Position
from ha_mail.store.replicator.message import DELIVERY_PREFIX, Message

FORMAT = 1
SCHEMA = f"""
BEGIN;
CREATE TABLE messages (folder TEXT, uid INTEGER, guid TEXT, id TEXT, checksum INTEGER, serial INTEGER,
                       PRIMARY KEY (folder, uid)) WITHOUT ROWID;
CREATE INDEX messages_by_guid ON messages (guid);
CREATE INDEX messages_by_id ON messages (id);
CREATE INDEX messages_by_serial ON messages (serial);
CREATE TABLE tombstones (id TEXT PRIMARY KEY, at INTEGER, serial INTEGER) WITHOUT ROWID;
CREATE INDEX tombstones_by_serial ON tombstones (serial);
CREATE TABLE registers (key TEXT PRIMARY KEY, value TEXT, at REAL, serial INTEGER) WITHOUT ROWID;
CREATE TABLE settings (key TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID;
PRAGMA user_version = {FORMAT};
COMMIT;
"""
# The folders of this copy, and for each peer as they were at the last sync. The format number is unchanged, so that
# the previous release opens the catalog after a rollback: it finds only the names of the folders, and no peer.
FOLDER_SCHEMA = """
CREATE TABLE IF NOT EXISTS folders (copy TEXT, guid TEXT, name BLOB, uidvalidity INTEGER, log_sequence INTEGER,
    log_offset INTEGER, log_checksum INTEGER, stamp TEXT, serial INTEGER, PRIMARY KEY (copy, guid)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS folders_by_name ON folders (name) WHERE copy = '';
CREATE INDEX IF NOT EXISTS folders_by_serial ON folders (serial) WHERE copy = '';
CREATE INDEX IF NOT EXISTS registers_by_serial ON registers (serial);
"""
HERE = ""
# The setting with the serial of the last removal of a folder.
FOLDER_REMOVED = "folder removed"
# The stamp of every folder in the setting "folders", until the previous release has observed the mailbox.
UNREAD = "unread"
FOLDER_COLUMNS = "guid, name, uidvalidity, log_sequence, log_offset, log_checksum, stamp"
LIST_COLUMNS = "SELECT t.name, c.name FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type = 'table'"
LIST_JSON = "SELECT value FROM settings UNION ALL SELECT key FROM registers UNION ALL SELECT value FROM registers"
COLUMNS = "folder, uid, guid, id, checksum"
# Marks the id of a message that was stored again on purpose after its deletion, as a restore does.
RESTORED = "restored:"
# Starts the id of a delivery that was moved or copied, which goes on with the delivery's id and the file's key. With
# the key, no two files share a tombstone: after opposite moves on two copies, that would destroy both.
FILED = "filed:"
# The setting with the ids of salvaged messages, and the GUIDs of new folders, while a sync writes their files.
ARRIVING = "arriving"
# With a folder's GUID, the setting with the checksums of its index file and its previous log.
SEALS = "seals "
# With a folder's GUID, the setting that describes an index that Dovecot has rebuilt, until that is repaired.
REBUILT = "rebuilt "


class Row(NamedTuple):
    """One message in one folder."""

    folder: str  # GUID
    uid: int
    guid: str
    id: str  # its key, its delivery id, either with FILED, or the id that it had before it was salvaged
    checksum: int | None

    @property
    def key(self) -> str:
        """Names this file on every copy."""
        return f"{self.folder}.{self.uid}.{self.guid}"

    @property
    def delivery(self) -> str:
        """The id of the delivery that this message is, or was moved or copied from; empty if none is known."""
        if self.id.startswith(FILED):
            return self.id.removeprefix(FILED).rpartition("|")[0]
        return self.id if self.id.startswith(DELIVERY_PREFIX) else ""

    @property
    def is_named_by_place(self) -> bool:
        """Whether any copy that sees the file here gives it this id, or at least one with the same key."""
        return self.id in (self.key, self.filed_id(self.delivery))

    def filed_id(self, delivery: str) -> str:
        """For a file that comes from a delivery."""
        return f"{FILED}{delivery}|{self.key}"

    def matches(self, found: Message) -> bool:
        """Whether a file is this message, and unchanged as far as the row can tell."""
        return found.guid == self.guid and self.checksum in (None, found.checksum)


class Folder(NamedTuple):
    """A folder, as far as the rows reflect it."""

    name: str
    uidvalidity: int
    position: Position
    stamp: str


class Register(NamedTuple):
    """A value of which the newest wins between copies: a folder's name, a subscription, a small file's hash."""

    value: Any  # None: deleted
    at: float


class Catalog:
    """Used by one thread at a time. Every change gets a serial number, by which a sync finds what is new."""

    def __init__(self, path: str) -> None:
        self.path = path
        try:
            self._connect()
        except (sqlite3.DatabaseError, ValueError) as error:
            is_garbled = str(error).startswith(("no such", "Could not decode"))
            if isinstance(error, sqlite3.Error) and not is_garbled and not is_corruption(error):
                raise
            self.discard()
            self._connect()
        self.inode = os.stat(path).st_ino

    def _connect(self) -> None:
        self.database = sqlite3.connect(self.path, check_same_thread=False, isolation_level=None, cached_statements=32)
        self.database.executescript(
            "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = 64;"
            "PRAGMA wal_autocheckpoint = 256; PRAGMA journal_size_limit = 1048576;"
        )
        version = self.database.execute("PRAGMA user_version").fetchone()[0]
        if not version:
            self.database.executescript(SCHEMA)
        elif version != FORMAT:
            raise sqlite3.OperationalError(f"{self.path}: found format {version}, expected {FORMAT}; upgrade this node")
        self.serial: int = self.get("serial", 0)
        self.database.executescript(FOLDER_SCHEMA)
        query = "SELECT value FROM settings WHERE key = 'folders' AND value NOT LIKE ?"
        if stored := self.database.execute(query, (f'%"{UNREAD}"]}}',)).fetchone():
            self._migrate(json.loads(stored[0]))

    def _migrate(self, stored: dict[str, list[Any]]) -> None:
        """Take over what the previous release wrote, before the upgrade or during a rollback."""
        folders = {
            guid: Folder(name, uidvalidity, Position(*position), stamp)
            for guid, (name, uidvalidity, position, stamp) in stored.items()
        }
        peers = self.database.execute("SELECT key, value FROM settings WHERE key LIKE 'peer %'").fetchall()
        with self.transaction():
            self.set_folders(folders)
            self._list_for_rollback(folders)
            self.database.execute("DELETE FROM settings WHERE key LIKE 'peer %'")
            for key, value in peers:
                peer, base = key.removeprefix("peer "), json.loads(value)
                if "folders" in base:
                    theirs = base.pop("folders").items()
                    self.set_folders({guid: Folder(name, 0, Position(*at), "") for guid, (name, at) in theirs}, peer)
                    self.set_base(peer, base)

    def _list_for_rollback(self, folders: dict[str, Folder]) -> None:
        """Without this list, the previous release would not notice a folder that is deleted, lost or damaged."""
        listed = {guid: one._replace(position=Position(0, 0, 0), stamp=UNREAD) for guid, one in folders.items()}
        if listed:
            self.set("folders", listed)
        else:
            self.database.execute("DELETE FROM settings WHERE key = 'folders'")

    def close(self) -> None:
        """Release the files."""
        self.database.close()

    def discard(self) -> None:
        """Set a damaged catalog aside."""
        self.close()
        os.replace(self.path, f"{self.path}.damaged")
        for suffix in ("-wal", "-shm"):
            disk.remove(self.path + suffix)

    @contextlib.contextmanager
    def transaction(self) -> Iterator[None]:
        """All changes inside happen together."""
        self.database.execute("BEGIN IMMEDIATE")
        try:
            self.serial += 1
            self.set("serial", self.serial)
            yield
            self.database.execute("COMMIT")
        except BaseException:
            if self.database.in_transaction:
                self.database.execute("ROLLBACK")
            raise

    def is_intact(self) -> bool:
        """Read all of it. SQLite has no checksums, but every id is stored in a table and in an index."""
        with contextlib.closing(sqlite3.connect(":memory:")) as fresh:
            fresh.executescript(SCHEMA + FOLDER_SCHEMA)
            expected = fresh.execute(LIST_COLUMNS).fetchall()
        try:
            with contextlib.closing(sqlite3.connect(self.path)) as reader:  # with a cache of the usual size
                reader.text_factory = bytes.decode  # so that damaged text raises a ValueError
                if reader.execute("PRAGMA integrity_check(1)").fetchone() != ("ok",):
                    return False
                if not set(expected) <= set(reader.execute(LIST_COLUMNS)):
                    return False
                reader.execute("SELECT * FROM folders").fetchall()
                for (text,) in reader.execute(LIST_JSON):
                    json.loads(text)
        except (ValueError, TypeError):
            return False
        except sqlite3.Error as error:
            if not is_corruption(error):
                raise
            return False
        return True

    def flush(self) -> None:
        """Make all transactions so far survive a power cut."""
        disk.sync(f"{self.path}-wal")

    def get(self, key: str, default: Any = None) -> Any:
        """A value that belongs to this copy alone."""
        found = self.database.execute("SELECT value FROM settings WHERE key = ?", (key,)).fetchone()
        return json.loads(found[0]) if found else default

    def set(self, key: str, value: Any) -> None:
        """Store such a value."""
        self.database.execute("INSERT OR REPLACE INTO settings VALUES (?, ?)", (key, json.dumps(value)))

    def unset(self, key: str) -> None:
        """Remove such a value."""
        self.database.execute("DELETE FROM settings WHERE key = ?", (key,))

    def base(self, peer: str) -> dict[str, Any]:
        """The ``token``, ``digest`` and ``serial`` of the last sync with a peer; empty if a delta is impossible.

        ``extends`` is true if the peer said that it knows the request of that name.
        """
        return dict(self.get(f"peer base {peer}", {}))

    def set_base(self, peer: str, base: dict[str, Any]) -> None:
        """Record a sync, in one transaction with the peer's folders."""
        self.set(f"peer base {peer}", base)

    def has_peers(self) -> bool:
        """Whether any copy could be updated by a delta."""
        return self.database.execute("SELECT 1 FROM settings WHERE key LIKE 'peer %'").fetchone() is not None

    def forget_peers(self) -> None:
        """Make the next sync with every copy compare everything."""
        self.database.execute("DELETE FROM settings WHERE key LIKE 'peer %'")
        self.set("generation", self.serial)

    def _folders(self, source: str, *values: object) -> dict[str, Folder]:
        found = self.database.execute(f"SELECT {FOLDER_COLUMNS} FROM {source}", values)
        return {
            guid: Folder(os.fsdecode(name), uidvalidity, Position(sequence, offset, checksum), stamp)
            for guid, name, uidvalidity, sequence, offset, checksum, stamp in found
        }

    def folders(self, copy: str = HERE) -> dict[str, Folder]:
        """By GUID."""
        return self._folders("folders WHERE copy = ?", copy)

    def folder(self, guid: str, copy: str = HERE) -> Folder | None:
        """One folder."""
        return self._folders("folders WHERE copy = ? AND guid = ?", copy, guid).get(guid)

    def folders_named(self, name: str) -> dict[str, Folder]:
        """At most one, unless the mailbox is damaged."""
        return self._folders("folders INDEXED BY folders_by_name WHERE copy = '' AND name = ?", os.fsencode(name))

    def changed_folders(self, after_serial: int) -> dict[str, Folder] | None:
        """Those that were added or changed; None if one was removed."""
        if self.get(FOLDER_REMOVED, -1) > after_serial:
            return None
        return self._folders("folders INDEXED BY folders_by_serial WHERE copy = '' AND serial > ?", after_serial)

    def advance_folders(self, folders: dict[str, Folder], copy: str = HERE) -> None:
        """Update folders that exist under these names."""
        self.database.executemany(
            "UPDATE folders SET uidvalidity = ?, log_sequence = ?, log_offset = ?, log_checksum = ?, stamp = ?, "
            "serial = ? WHERE copy = ? AND guid = ?",
            ((one.uidvalidity, *one.position, one.stamp, self.serial, copy, guid) for guid, one in folders.items()),
        )

    def _insert_folders(self, folders: dict[str, Folder], copy: str) -> None:
        """Names are stored as bytes, because they need not be valid UTF-8."""
        self.database.executemany(
            "INSERT OR REPLACE INTO folders VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
            (
                (copy, guid, os.fsencode(one.name), one.uidvalidity, *one.position, one.stamp, self.serial)
                for guid, one in folders.items()
            ),
        )

    def set_folders(self, folders: dict[str, Folder], copy: str = HERE) -> None:
        """Replace all folders. Only those that differ are written."""
        before = self.folders(copy)
        gone = before.keys() - folders.keys()
        self.database.executemany("DELETE FROM folders WHERE copy = ? AND guid = ?", ((copy, guid) for guid in gone))
        if gone and copy == HERE:
            self.set(FOLDER_REMOVED, self.serial)
            for guid in gone:
                self.unset(SEALS + guid)
                self.unset(REBUILT + guid)
        changed = {guid: one for guid, one in folders.items() if before.get(guid) != one}
        in_place = {guid: one for guid, one in changed.items() if guid in before and before[guid].name == one.name}
        self.advance_folders(in_place, copy)
        self._insert_folders({guid: one for guid, one in changed.items() if guid not in in_place}, copy)
        if copy == HERE and (gone or len(in_place) < len(changed)):
            self._list_for_rollback(folders)

    def rows(self, condition: str, *values: object) -> list[Row]:
        """Messages that meet a condition, which is always a literal of ours."""
        return [Row(*row) for row in self.database.execute(f"SELECT {COLUMNS} FROM messages WHERE {condition}", values)]

    def row(self, folder: str, uid: int) -> Row | None:
        """One message."""
        return next(iter(self.rows("folder = ? AND uid = ?", folder, uid)), None)

    def filed(self, delivery: str) -> list[Row]:
        """The messages that were moved or copied from a delivery."""
        rows = self.rows("id > ? AND id < ?", f"{FILED}{delivery}|", f"{FILED}{delivery}}}")
        return [row for row in rows if row.delivery == delivery]

    def uids(self, folder: str) -> frozenset[int]:
        """The UIDs in a folder."""
        return frozenset(
            uid for (uid,) in self.database.execute("SELECT uid FROM messages WHERE folder = ?", (folder,))
        )

    def add(self, rows: Iterable[Row]) -> None:
        """Add or replace messages."""
        self.database.executemany(
            "INSERT OR REPLACE INTO messages VALUES (?, ?, ?, ?, ?, ?)", ((*row, self.serial) for row in rows)
        )

    def drop(self, rows: Iterable[Row]) -> None:
        """Forget messages, without a statement about why they are gone."""
        self.database.executemany("DELETE FROM messages WHERE folder = ? AND uid = ?", (row[:2] for row in rows))

    def bury(self, rows: list[Row]) -> None:
        """Record that a user or an administrator deleted these messages."""
        self.drop(rows)
        now = int(time.time())
        self.add_tombstones({name: now for row in rows for name in (row.key, row.id)})

    def add_tombstones(self, tombstones: dict[str, int]) -> None:
        """Store ``{id or key: time}``."""
        self.database.executemany(
            "INSERT OR REPLACE INTO tombstones VALUES (?, ?, ?)",
            ((name, at, self.serial) for name, at in tombstones.items()),
        )

    def tombstones(self, after_serial: int = -1) -> dict[str, int]:
        """``{id or key: time}``."""
        return dict(self.database.execute("SELECT id, at FROM tombstones WHERE serial > ?", (after_serial,)))

    def has_tombstone(self, name: str) -> bool:
        """Whether there is one for an id or a key."""
        return self.database.execute("SELECT 1 FROM tombstones WHERE id = ?", (name,)).fetchone() is not None

    def deleted_uids(self, folder: str) -> frozenset[int]:
        """The UIDs that the keys among the tombstones had in a folder."""
        found = self.database.execute("SELECT id FROM tombstones WHERE id > ? AND id < ?", (f"{folder}.", f"{folder}/"))
        return frozenset(int(key.split(".")[1]) for (key,) in found)

    def is_deleted(self, row: Row) -> bool:
        """Whether a tombstone covers a message."""
        return self.has_tombstone(row.id) or (not row.id.startswith(RESTORED) and self.has_tombstone(row.key))

    def deleted_rows(self) -> list[Row]:
        """Messages that are present although a tombstone covers them."""
        return self.rows(
            "id IN (SELECT id FROM tombstones) OR (id NOT LIKE ? AND "
            "folder || '.' || uid || '.' || guid IN (SELECT id FROM tombstones))",
            f"{RESTORED}%",
        )

    def registers(self, after_serial: int = -1) -> dict[str, Register]:
        """By key. Keys are stored as JSON, because file names need not be valid UTF-8."""
        found = self.database.execute("SELECT key, value, at FROM registers WHERE serial > ?", (after_serial,))
        return {json.loads(key): Register(json.loads(value), at) for key, value, at in found}

    def has_new_deletions_or_registers(self, after_serial: int) -> bool:
        """Whether there is any, without reading them."""
        query = "SELECT 1 FROM tombstones WHERE serial > ? UNION ALL SELECT 1 FROM registers WHERE serial > ? LIMIT 1"
        return self.database.execute(query, (after_serial, after_serial)).fetchone() is not None

    def set_registers(self, registers: dict[str, Register]) -> None:
        """Store registers."""
        self.database.executemany(
            "INSERT OR REPLACE INTO registers VALUES (?, ?, ?, ?)",
            ((json.dumps(key), json.dumps(value), at, self.serial) for key, (value, at) in registers.items()),
        )

    def drop_registers(self, keys: Iterable[str]) -> None:
        """Forget registers, so that those of another copy win."""
        self.database.executemany("DELETE FROM registers WHERE key = ?", ((json.dumps(key),) for key in keys))

    def purge(self, before: float) -> None:
        """Forget old deletions."""
        self.database.execute("DELETE FROM tombstones WHERE at < ?", (before,))
        self.database.execute("DELETE FROM registers WHERE value = 'null' AND at < ?", (before,))


def is_corruption(error: sqlite3.Error) -> bool:
    """Whether the database file is damaged, as opposed to a full or failing disk."""
    return getattr(error, "sqlite_errorcode", 0) & 0xFF in (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB)
