"""The receiving side of a sync. Each public method answers one request of the primary."""

from __future__ import annotations

import contextlib
import errno
import hashlib
import os
import re
from collections.abc import Callable, Iterable
from typing import Any

from ha_mail.store.replicator import disk, index, index_check, index_writer, opening, quarantine, scrub, transfer
from ha_mail.store.replicator.catalog import ARRIVING, Folder, Register, Row
from ha_mail.store.replicator.home import MOVING_PREFIX, restamp
from ha_mail.store.replicator.incoming import CHUNK_BYTES, Incoming, name_of
from ha_mail.store.replicator.index import Position
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.observe import authority_of, observe
from ha_mail.store.replicator.transfer import Arguments, Reply

DELIVERY_ID = re.compile(r"d:\S+")
OPERATIONS = (
    "describe",
    "rows",
    "tombstones",
    "kept",
    "fetch",
    "flags",
    "count",
    "stage",
    "apply",
    "extend",
    "verify",
    "purge",
)


def digest_of(values: Iterable[object]) -> str:
    """For comparing two collections without sending them."""
    digest = hashlib.blake2b(digest_size=12)
    for value in values:
        digest.update(repr(value).encode())
    return digest.hexdigest()


def rows_digest(mailbox: Mailbox, folder: str) -> str:
    """Of the messages of a folder."""
    query = "SELECT uid, guid, id, checksum FROM messages WHERE folder = ? ORDER BY uid"
    return digest_of(mailbox.catalog.database.execute(query, (folder,)))


def tombstones_digest(mailbox: Mailbox) -> str:
    """Of all tombstones."""
    return digest_of(mailbox.catalog.database.execute("SELECT id FROM tombstones ORDER BY id"))


def _folder(entry: dict[str, Any], stamp: str) -> Folder:
    return Folder(entry["name"], entry["uidvalidity"], Position(*entry["position"]), stamp)


class Replica:
    """A copy of a mailbox that receives from one primary."""

    def __init__(self, mailbox: Mailbox, sender: str, authorize: Callable[[], None]) -> None:
        """:param authorize: raises unless the sender is the primary"""
        self.mailbox, self.home, self.sender, self.authorize = mailbox, mailbox.home, sender, authorize
        self.incoming = Incoming(mailbox.home, sender)

    def handle(self, operation: str, arguments: Arguments, contents: list[bytes]) -> Reply:
        """A promotion opens the mailbox under the same lock, so no sync of the former primary outlives it."""
        if operation not in OPERATIONS:
            raise ValueError(f"found the operation {operation!r}, expected one of {', '.join(OPERATIONS)}")
        with self.mailbox.locked():
            self.authorize()
            return transfer.answer(getattr(self, operation), arguments, contents)

    def _names(self) -> dict[str, str]:
        return {guid: folder.name for guid, folder in self.mailbox.catalog.folders().items()}

    def describe(self, _arguments: Arguments, _contents: list[bytes]) -> Reply:
        """Look at every folder, and summarize this copy."""
        mailbox, catalog = self.mailbox, self.mailbox.catalog
        authority = authority_of(mailbox)
        observe(mailbox, authority, full=True)
        opening.remove_unfinished_folders(mailbox)
        opening.set_strays_aside(mailbox, authority)
        opening.set_unknown_folders_aside(mailbox, list(mailbox.unreadable))
        for name, guid in mailbox.unreadable.items():
            present, known = self.home.uids(name), catalog.uids(guid)
            mailbox.missing |= {(guid, uid) for uid in known - present}
            quarantine.keep(mailbox, guid, name, present - known)
            for uid in present - known:
                disk.remove(self.home.message(name, uid))
        if mailbox.missing:
            with catalog.transaction():
                catalog.drop(Row(folder, uid, "", "", None) for folder, uid in mailbox.missing)
                mailbox.forget_peers()
        listing = self.home.scan()
        files = {name: content for name in listing.files if (content := self.home.read_file(name)) is not None}
        return {
            "digest": listing.fingerprint(),
            "registers": catalog.registers(),
            "tombstones": tombstones_digest(mailbox),
            "files": list(files),
            "kept": bool(disk.names(f"{self.home.state}/kept")),
            "folders": {
                guid: {
                    "position": index.START if folder.name in mailbox.unreadable else folder.position,
                    "next_uid": mailbox.next_uids.get(guid, 0),
                    "rows": rows_digest(mailbox, guid),
                }
                for guid, folder in catalog.folders().items()
            },
        }, list(files.values())

    def rows(self, arguments: Arguments, _contents: list[bytes]) -> Reply:
        """The messages of a folder, and those with certain GUIDs in any folder."""
        catalog = self.mailbox.catalog
        twins = [row for guid in arguments.get("guids", ()) for row in catalog.rows("guid = ?", guid)]
        return catalog.rows("folder = ?", arguments["folder"]) + twins, []

    def tombstones(self, _arguments: Arguments, _contents: list[bytes]) -> Reply:
        """All tombstones."""
        return self.mailbox.catalog.tombstones(), []

    def kept(self, arguments: Arguments, _contents: list[bytes]) -> Reply:
        """Link the messages that the primary lacks into the quarantine, and list all that it holds."""
        names = self._names()
        for folder, uids in arguments["add"].items():
            quarantine.keep(self.mailbox, folder, names[folder], uids)
        return quarantine.readable_entries(self.mailbox), []

    def fetch(self, arguments: Arguments, _contents: list[bytes]) -> Reply:
        """A piece of a message file, and whether it is the last one."""
        path = (
            quarantine.path_of(self.home, arguments["batch"], arguments["uid"])
            if "batch" in arguments
            else self.home.message(self._names()[arguments["folder"]], int(arguments["uid"]))
        )
        try:
            with open(path, "rb") as file:
                file.seek(arguments["offset"])
                content = file.read(CHUNK_BYTES)
                return not file.read(1), [content]
        except OSError as error:
            if error.errno == errno.EIO:  # a bad sector, which must not count as the failure of the whole disk
                raise FileNotFoundError(errno.ENOENT, "it cannot be read", path) from error
            raise

    def flags(self, arguments: Arguments, _contents: list[bytes]) -> Reply:
        """What the primary needs to repair a damaged index, unless ours is damaged too."""
        catalog, guid = self.mailbox.catalog, arguments["folder"]
        with contextlib.suppress(index.Unreadable):
            if folder := catalog.folder(guid):
                directory = self.home.folder(folder.name)
                files = index.load(directory)
                index_check.verify(catalog, guid, folder, directory, files)
                state = index.parse(files)
                if state.guid == guid:
                    files[index.LOG] = files[index.LOG][: state.position.offset]
                    files = files if arguments.get("files") else {}
                    return {
                        "uidvalidity": state.uidvalidity,
                        "next_uid": state.next_uid,
                        "messages": {uid: (flags, state.keywords_of(uid)) for uid, flags in state.flags.items()},
                        "position": state.position,
                        "files": list(files),
                    }, list(files.values())
        return None, []

    def count(self, _arguments: Arguments, _contents: list[bytes]) -> Reply:
        """How many messages have both an entry in an index and a file."""
        names = self._names().values()
        return sum(len(index.read(self.home.folder(name)).flags.keys() & self.home.uids(name)) for name in names), []

    def stage(self, arguments: Arguments, contents: list[bytes]) -> Reply:
        """Receive message files for a later apply."""
        self.incoming.store(arguments["pieces"], contents, arguments.get("unverified", ()))
        return None, []

    def verify(self, arguments: Arguments, _contents: list[bytes]) -> Reply:
        """Read the next message files."""
        if arguments.get("catalog"):
            scrub.verify_catalog(self.mailbox)
        return scrub.verify(self.mailbox, arguments["after"], fill_checksums=False), []

    def purge(self, arguments: Arguments, _contents: list[bytes]) -> Reply:
        """Forget old deletions."""
        scrub.purge(self.mailbox, arguments["before"])
        return None, []

    def apply(self, arguments: Arguments, contents: list[bytes]) -> Reply:
        """Become equal to the primary. New messages are durable before anything is removed."""
        mailbox, catalog = self.mailbox, self.mailbox.catalog
        last = catalog.base(self.sender)
        expected = arguments.get("digest") or (last.get("digest") if last.get("token") == arguments["base"] else None)
        if not self.home.scan().matches(expected):
            return {"stale": True}, []
        parts = self._receive(arguments, contents)

        names, wanted = self._names(), arguments["folders"]
        added = [Row(*row) for row in arguments["add"]]
        damaged = set(map(tuple, arguments["damaged"]))
        present = {row[:2]: catalog.row(row.folder, row.uid) for row in added}
        new = [row for row in added if row[:2] in damaged or not (old := present[row[:2]]) or old.guid != row.guid]
        if needed := self._needed(new):
            return {"need": needed}, []

        if mailbox.served:
            # A handover ends sessions that wait between recording an expunge and removing its file.
            opening.set_strays_aside(mailbox, authority_of(mailbox))
        dropped = self._dropped(arguments, present, new, names)
        self._quarantine(dropped, arguments["tombstones"], names)
        self._announce(added, {guid: folder["name"] for guid, folder in wanted.items() if guid not in names})
        self._arrange_folders(names, {guid: folder["name"] for guid, folder in wanted.items()})
        self._link_messages(new, names, damaged)
        self._write_indexes(wanted, parts)
        for name in arguments["files"]:
            self.home.write_file(name, parts.get(("file", name, "")))
        self.home.drop_list_index()
        with catalog.transaction():
            catalog.set(ARRIVING, {})
            catalog.drop(dropped)
            catalog.add(added)
            catalog.add_tombstones(arguments["tombstones"])
            if arguments.get("digest"):
                catalog.drop_registers(catalog.registers())
            catalog.set_registers({key: Register(*value) for key, value in arguments["registers"].items()})
            mailbox.forget_peers()
        if arguments["tombstones"]:
            catalog.flush()
        for row in dropped:
            if row[:2] not in present:
                self._discard(self.home.message(names[row.folder], row.uid), arguments["preserve"])
        for guid in names.keys() - wanted.keys():
            self.home.remove_folder(names[guid])
        self.incoming.clear()
        self._finish(wanted, arguments["token"])
        return {"kept": quarantine.release(mailbox), "extends": True}, []

    def extend(self, arguments: Arguments, contents: list[bytes]) -> Reply:
        """An apply that only adds to the folders that it lists. No other folder is looked at."""
        mailbox, catalog, wanted = self.mailbox, self.mailbox.catalog, arguments["folders"]
        last = catalog.base(self.sender)
        before = {
            guid: known
            for guid, one in wanted.items()
            if (known := catalog.folder(guid))
            and (known.name, known.stamp) == (one["name"], self.home.stamp(known.name))
        }
        # A copy that served, or that was observed since its last sync, may have changes in any folder.
        unchanged = last.get("token") == arguments["base"] and last["serial"] == catalog.serial and not mailbox.served
        added = [Row(*row) for row in arguments["add"]]
        if not unchanged or before.keys() != wanted.keys() or any(catalog.row(row.folder, row.uid) for row in added):
            return {"stale": True}, []
        parts = self._receive(arguments, contents)
        if needed := self._needed(added):
            return {"need": needed}, []

        self._announce(added, {})
        self._link_messages(added, {guid: folder.name for guid, folder in before.items()}, set())
        self._write_indexes(wanted, parts)
        self.home.drop_list_index()
        self.incoming.clear()
        folders, digest = {}, last["digest"]
        for guid, one in wanted.items():
            folders[guid] = _folder(one, self.home.stamp(one["name"]))
            digest = restamp(digest, one["name"], before[guid].stamp, folders[guid].stamp)
        # No other peer has to be forgotten: the last apply did that, and the serial shows that none was added.
        with catalog.transaction():
            catalog.set(ARRIVING, {})
            catalog.add(added)
            catalog.advance_folders(folders)
            catalog.advance_folders(folders, self.sender)
            catalog.set_base(self.sender, {"token": arguments["token"], "digest": digest, "serial": catalog.serial})
        mailbox.mark_synced(self.sender, arguments["token"], digest)
        return {"kept": quarantine.release(mailbox), "extends": True}, []

    def _receive(self, arguments: Arguments, contents: list[bytes]) -> dict[tuple[str, ...], bytes]:
        """Store the messages that came with a request, and return all its parts."""
        parts = dict(zip(map(tuple, arguments["parts"]), contents, strict=True))
        for (kind, name, file), content in parts.items():
            if kind == "index" and file == index.INDEX:
                index.snapshot_position(content)  # refuses another format
            elif kind == "index" and file == index.LOG and "start" not in arguments["folders"][name]:
                index.log_header(content)
        inline = {name: content for (kind, name, _file), content in parts.items() if kind == "message"}
        if inline:
            self.incoming.store([(name, 0, True) for name in inline], list(inline.values()))
        return parts

    def _needed(self, new: list[Row]) -> list[tuple[str, int]]:
        """The messages whose files have to be staged first."""
        needed = {name_of(row): row[:2] for row in new if not self.incoming.has(row) and not self._link_twin(row)}
        return list(needed.values())

    def _discard(self, path: str, preserve: bool) -> None:
        """If the primary has lost a file, the source of a MOVE here may be the last good copy of it."""
        with contextlib.suppress(FileNotFoundError):
            if preserve:
                os.rename(path, self.home.removed_path(f"deleted.{os.path.basename(path)}"))
            else:
                os.unlink(path)

    def _announce(self, added: list[Row], new_folders: dict[str, str]) -> None:
        """Store what the files alone would not tell if this apply were interrupted."""
        catalog = self.mailbox.catalog
        ids = {row.key: row.id for row in added if not row.is_named_by_place and not DELIVERY_ID.fullmatch(row.id)}
        self.mailbox.set_served(False)
        if ids or new_folders:
            with catalog.transaction():
                catalog.set(ARRIVING, {"ids": ids, "folders": {name: guid for guid, name in new_folders.items()}})
            catalog.flush()

    def _link_twin(self, row: Row) -> bool:
        twins = self.mailbox.catalog.rows("guid = ? AND +checksum = ? LIMIT 3", row.guid, row.checksum)
        return any(
            self.incoming.link(self.home.message(folder.name, twin.uid), row)
            for twin in twins
            if (folder := self.mailbox.catalog.folder(twin.folder))
        )

    def _dropped(
        self, arguments: Arguments, present: dict[Any, Row | None], new: list[Row], names: dict[str, str]
    ) -> list[Row]:
        """The messages here that the primary does not have."""
        catalog = self.mailbox.catalog
        rows = [old for row in new if (old := present[row[:2]]) and old.guid != row.guid]
        for folder, uid, guid in arguments["drop"]:
            old = catalog.row(folder, uid)
            if old and old.guid == guid and (folder, uid) not in present:
                rows.append(old)
        for guid in names.keys() - arguments["folders"].keys():
            rows += catalog.rows("folder = ?", guid)
        return [row for row in set(rows) if row.folder in names]

    def _quarantine(self, dropped: list[Row], tombstones: dict[str, int], names: dict[str, str]) -> None:
        unexplained: dict[str, list[int]] = {}
        for row in dropped:
            if row.id not in tombstones and not self.mailbox.catalog.is_deleted(row):
                unexplained.setdefault(row.folder, []).append(row.uid)
        for folder, uids in unexplained.items():
            quarantine.keep(self.mailbox, folder, names[folder], uids)

    def _arrange_folders(self, names: dict[str, str], wanted: dict[str, str]) -> None:
        """Rename and create folders, and update ``names``. Folders that are to go only make room."""
        targets = set(wanted.values())
        for guid, name in list(names.items()):
            if wanted.get(guid) != name and name in targets:
                names[guid] = MOVING_PREFIX + os.urandom(6).hex()
                self.home.rename_folder(name, names[guid])
        for guid, name in wanted.items():
            if names.get(guid) == name:
                continue
            if os.path.isdir(self.home.folder(name)):
                self.home.remove_folder(name)  # what an interrupted creation left; it refuses if there is mail
            if guid in names:
                self.home.rename_folder(names[guid], name)
            else:
                disk.make_directory(self.home.folder(name))
            names[guid] = name

    def _link_messages(self, rows: list[Row], names: dict[str, str], damaged: set[Any]) -> None:
        for row in rows:
            path = self.home.message(names[row.folder], row.uid)
            if os.path.lexists(path):
                is_known = self.mailbox.catalog.row(row.folder, row.uid) is not None
                if not is_known or row[:2] in damaged:
                    os.link(path, self.home.removed_path(quarantine.label_of_replaced(path, row.uid, is_known)))
                os.unlink(path)
            os.link(self.incoming.path(name_of(row)), path)
        for folder in {row.folder for row in rows}:
            disk.sync(self.home.folder(names[folder]))

    def _write_indexes(self, wanted: dict[str, dict[str, Any]], parts: dict[tuple[str, ...], bytes]) -> None:
        for guid, folder in wanted.items():
            if files := {file: parts["index", guid, file] for file in folder.get("files", [])}:
                directory = self.home.folder(folder["name"])
                if "start" in folder:
                    self._extend_log(directory, folder["start"], files[index.LOG])
                else:
                    self._install_index(guid, directory, files)

    def _install_index(self, guid: str, directory: str, files: index.Files) -> None:
        catalog = self.mailbox.catalog
        if (known := catalog.folder(guid)) and not index_check.has_history(files, known.position):
            index_check.forget(catalog, guid)
        index_writer.install(directory, files)
        with catalog.transaction():
            index_check.store_seals(catalog, guid, index_check.current_seals(directory))

    def _extend_log(self, directory: str, start: int, records: bytes) -> None:
        # The index refers to offsets in the primary's cache, which stays there.
        disk.remove(f"{directory}/{index.CACHE}")
        with open(f"{directory}/{index.LOG}", "r+b") as file:
            file.truncate(start)
            file.seek(start)
            file.write(records)
            file.flush()
            os.fdatasync(file.fileno())

    def _finish(self, wanted: dict[str, dict[str, Any]], token: str) -> None:
        mailbox, catalog, listing = self.mailbox, self.mailbox.catalog, self.home.scan()
        folders = {guid: _folder(one, listing.folders[one["name"]]) for guid, one in wanted.items()}
        digest = listing.fingerprint()
        with catalog.transaction():
            catalog.set_folders(folders)
            catalog.set("files", listing.files)
            catalog.set_folders(folders, self.sender)
            catalog.set_base(self.sender, {"token": token, "digest": digest, "serial": catalog.serial})
        mailbox.missing, mailbox.unreadable = set(), {}
        mailbox.mark_synced(self.sender, token, digest)


def lacking(mailbox: Mailbox, entries: list[quarantine.Kept]) -> int:
    """How many of another copy's messages this one has neither in a readable file nor as a tombstone."""
    with mailbox.locked():
        names = {guid: folder.name for guid, folder in mailbox.catalog.folders().items()}
        return sum(
            not mailbox.catalog.is_deleted(entry.row) and not quarantine.is_present(mailbox, entry, names)
            for entry in entries
        )
