"""The sending side: makes one other copy of a mailbox equal to the primary's.

Usually one request carries what changed since the last sync. If either copy changed in another way, the copies are
compared, and the primary first takes over what only the other one has. If Dovecot named the folders that changed, and
they only have new messages and flags, neither side looks at any other folder.
"""

from __future__ import annotations

import contextlib
import dataclasses
import os
import re
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from ha_mail import log
from ha_mail.store.replicator import disk, index, message, opening, quarantine, scrub
from ha_mail.store.replicator.catalog import Folder, Register, Row
from ha_mail.store.replicator.home import Named, restamp
from ha_mail.store.replicator.incoming import CHUNK_BYTES, CHUNK_FILES, Incoming, Piece, name_of
from ha_mail.store.replicator.index import Position
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.observe import FILE, FOLDER, Authority, Busy, observe, observe_named
from ha_mail.store.replicator.quarantine import Kept
from ha_mail.store.replicator.replica import Arguments, Reply, rows_digest, tombstones_digest
from ha_mail.store.replicator.salvage import LOST_AT, Editor

MAX_ATTEMPTS = 8
# For this long after a file was lost, the other copy keeps what it removes: it may be the source of that MOVE.
PRESERVE_SECONDS = 86400
# New messages up to this total travel with the request that applies them.
INLINE_BYTES = 1 << 20
KEY = re.compile(r"([0-9a-f]{32})\.([0-9]+)\.([0-9a-f]{32})")

Call = Callable[[str, Arguments, list[bytes]], Reply]
Place = tuple[str, int]  # folder GUID, UID


@dataclasses.dataclass
class Host:
    """What a sync needs from the service."""

    # Raises unless this node is the primary, and opens the mailbox. Called under its lock.
    prepare: Callable[[], None]
    end_sessions: Callable[[], None]


@dataclasses.dataclass
class Remote:
    """The other copy, as a comparison found it."""

    summary: dict[str, Any]
    files: dict[str, bytes]
    serial: int  # of our catalog when the rows were compared
    generation: int
    rows: dict[str, dict[int, Row]] = dataclasses.field(default_factory=dict)  # of the folders that differed
    tombstones: dict[str, int] | None = None  # None: they were equal


@dataclasses.dataclass
class Request:
    """An apply, and what this copy looked like when it was built."""

    arguments: Arguments
    contents: list[bytes]
    record: dict[str, Any]
    folders: dict[str, Folder]
    generation: int
    empty: bool = False
    partial: bool = False  # an extend: it has only the folders that changed

    def attach(self, kind: str, name: str, file: str, content: bytes) -> None:
        """Add a binary part."""
        self.arguments["parts"].append((kind, name, file))
        self.contents.append(content)


def _layout(folders: dict[str, Folder]) -> dict[str, tuple[str, Position]]:
    """What two copies of these folders have in common."""
    return {guid: (folder.name, folder.position) for guid, folder in folders.items()}


class Sync:
    """One run. The lock of the mailbox is never held while the other node is asked, except to rebuild an index."""

    def __init__(self, mailbox: Mailbox, peer: str, call: Call, host: Host) -> None:
        self.mailbox, self.home, self.peer, self.call, self.host = mailbox, mailbox.home, peer, call, host
        self.incoming = Incoming(mailbox.home, peer)
        self.damaged_here: set[Place] = set()
        self.damaged_there: set[Place] = set()
        self.deep = False
        self.named: Named = None
        self.salvaged = self.repaired = 0
        self.lost: list[str] = []  # ids of messages of which neither copy has a usable file

    def run(self, compare: bool = False, named: Named = None) -> None:
        """Return when the other copy has every change that was committed before the call, in the named folders."""
        with self.mailbox.peer_locks[self.peer]:
            if named and not compare and self._extend(named):
                return
            reason = ""
            for _attempt in range(MAX_ATTEMPTS):
                try:
                    if self._send(self._compare() if compare else None):
                        return
                    compare, reason = True, "the copies still differ"
                except (Busy, FileNotFoundError, index.Unreadable) as error:
                    # A user moved or deleted what was being read. If it repeats, a comparison finds the damage.
                    compare, reason = compare or bool(reason), str(error)
            raise Busy(f"no sync in {MAX_ATTEMPTS} attempts: {reason}")

    def _extend(self, named: Named) -> bool:
        """False if anything is unusual, so that both copies have to be scanned."""
        self.named = named
        try:
            with self._locked():
                request = self._build_extension()
            return request is not None and self._deliver(request)
        except (Busy, FileNotFoundError, index.Unreadable):
            return False
        finally:
            self.named = None

    def scrub(self, pause: Callable[[int], None]) -> None:
        """Read every message on both copies, and repair what is damaged.

        :param pause: called with the number of bytes after each step
        """
        self.run(compare=True)
        after: Any = ("", 0)
        unproven: set[Place] = set()
        unreadable: set[str] = set()
        while after:
            with self._locked():
                step = scrub.verify(self.mailbox, after, fill_checksums=True)
            self.damaged_here |= set(step["damaged"])
            unproven |= set(step["completed"])
            unreadable |= set(step["unreadable"])
            after = step["last"]
            pause(step["bytes"])
        self.run()
        after = ("", 0)
        while after:
            step = self.call("verify", {"after": after}, [])[0]
            self.damaged_there |= set(map(tuple, step["damaged"]))
            unreadable |= set(step.get("unreadable", ()))  # an older peer does not report them
            for folder, uid in unproven.intersection(map(tuple, step["changed"])):
                log.error(
                    f"{self.mailbox.name}: UID {uid} of the folder {folder} differs on {self.peer}, and has no "
                    "older checksum. The version here stays; the other one goes to .replication/removed there"
                )
                self.lost.append(f"{folder}.{uid}")
            after = step["last"]
            pause(step["bytes"])
        self.deep = True
        self.run(compare=True)
        self.lost += sorted(unreadable.difference(self.lost))

    @contextlib.contextmanager
    def _locked(self, full: bool = False) -> Iterator[None]:
        with self.mailbox.locked():
            self.host.prepare()
            if self.named:
                observe_named(self.mailbox, self.named)
            else:
                observe(self.mailbox, Authority.PRIMARY, full)
            yield

    def _ask_flags(self, folder: str) -> Any:
        return self.call("flags", {"folder": folder}, [])[0]

    def _compare(self) -> Remote:
        summary, contents = self.call("describe", {}, [])
        with self._locked(full=True):
            opening.repair(Editor(self.mailbox, self.host.end_sessions), self._ask_flags)
            catalog = self.mailbox.catalog
            remote = Remote(
                summary,
                dict(zip(summary["files"], contents, strict=True)),
                catalog.serial,
                catalog.get("generation", 0),
            )
            suspect = {folder for folder, _uid in self.mailbox.missing | self.damaged_here | self.damaged_there}
            differing = [
                guid
                for guid, folder in summary["folders"].items()
                if guid in suspect or folder["rows"] != rows_digest(self.mailbox, guid)
            ]
            same_tombstones = summary["tombstones"] == tombstones_digest(self.mailbox)
        for guid in differing:
            remote.rows[guid] = {row[1]: Row(*row) for row in self.call("rows", {"folder": guid}, [])[0]}
        if not same_tombstones:
            remote.tombstones = self.call("tombstones", {}, [])[0]
        try:
            self._repair_files(remote)
            self._merge(remote)
        finally:
            self.incoming.clear()
        return remote

    def _fetch(self, row: Row, source: Arguments) -> str:
        offset, last = 0, False
        while not last:
            last, [content] = self.call("fetch", {**source, "uid": row.uid, "offset": offset}, [])
            self.incoming.store([(row.key, offset, last)], [content])
            offset += len(content)
        return self.incoming.path(row.key)

    def _repair_files(self, remote: Remote) -> None:
        """Replace missing and damaged files with those of the other copy, under the same UIDs."""
        with self._locked():
            broken = {place: self.mailbox.catalog.row(*place) for place in self.mailbox.missing | self.damaged_here}
            broken = {place: row for place, row in broken.items() if row or place in self.mailbox.missing}
            originals = {place: self._original_of(place) for place, row in broken.items() if not row}
        sources = {}
        for (folder, uid), ours in broken.items():
            theirs = remote.rows.get(folder, {}).get(uid) or originals.get((folder, uid))
            if theirs and (not ours or ours.guid == theirs.guid):
                with contextlib.suppress(message.Damaged, FileNotFoundError):
                    path = self._fetch(theirs, {"folder": theirs.folder})
                    found = message.read(path)
                    if found.guid == theirs.guid and (ours or theirs).checksum in (None, found.checksum):
                        row = theirs._replace(folder=folder, uid=uid)
                        sources[folder, uid] = (path, row if row == theirs else row._replace(id=row.key))
        if not broken:
            return
        with self._locked(full=True):
            editor, catalog = Editor(self.mailbox, self.host.end_sessions), self.mailbox.catalog
            hopeless: dict[str, list[int]] = {}
            for place in broken:
                ours = catalog.row(*place)
                if not ours and place not in self.mailbox.missing:
                    continue  # a user deleted it
                if place in sources:
                    editor.restore_file(*place, sources[place][0])
                    with catalog.transaction():
                        catalog.add([ours or sources[place][1]])
                    self.repaired += 1
                elif not self._accept(place, ours, editor.names()):
                    hopeless.setdefault(place[0], []).append(place[1])
                    self.lost.append(ours.id if ours else f"{place[0]}.{place[1]}")
            for folder, uids in hopeless.items():
                log.error(
                    f"{self.mailbox.name}: {len(uids)} messages in {editor.names()[folder]!r} have no usable "
                    f"file here or on {self.peer}; look in its .replication/removed, or restore a backup"
                )
                editor.give_up(folder, uids)
        if sources:
            log.notice(f"{self.mailbox.name}: {len(sources)} message files were repaired from {self.peer}")
        self.damaged_here = set()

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

    def _accept(self, place: Place, row: Row | None, names: dict[str, str]) -> bool:
        """Keep a readable file that no copy can replace, and tell whether there is one."""
        try:
            found = message.read(self.home.message(names[place[0]], place[1]))
        except message.Damaged:
            return False
        if row and (row.guid != found.guid or row.checksum not in (None, found.checksum)):
            log.error(
                f"{self.mailbox.name}: UID {row.uid} in {names[row.folder]!r} has changed on the disk, and "
                f"{self.peer} has no good copy; it stays as it is"
            )
            self.lost.append(row.key)
            with self.mailbox.catalog.transaction():
                changed = row._replace(guid=found.guid, checksum=found.checksum)
                self.mailbox.catalog.add([changed if row.guid == found.guid else changed._replace(id=changed.key)])
        return True

    def _merge(self, remote: Remote) -> None:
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
            entries = Editor(self.mailbox, self.host.end_sessions).wanted(kept)
        entries = [entry for entry in entries if entry.id not in (remote.tombstones or {})]
        for entry in entries:
            if entry.batch:
                self._fetch(entry.row, {"batch": entry.batch})
        with self._locked():
            editor, catalog = Editor(self.mailbox, self.host.end_sessions), self.mailbox.catalog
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

    def _send(self, remote: Remote | None) -> bool:
        """Send the changes; False if the copies have to be compared."""
        with self._locked():
            request = self._build(remote)
        return request is not None and self._deliver(request, compared=remote is not None)

    def _deliver(self, request: Request, compared: bool = False) -> bool:
        reply, operation = {"kept": 0}, "extend" if request.partial else "apply"
        if not request.empty:
            reply = self.call(operation, request.arguments, request.contents)[0]
            if "need" in reply:
                self._stage(reply["need"])
                reply = self.call(operation, request.arguments, request.contents)[0]
            request.record["extends"] = reply.get("extends", False)
        if reply.get("kept", 1):
            return False
        self.repaired += len(self.damaged_there)
        self.damaged_there = set()
        with self.mailbox.locked():
            self.host.prepare()
            catalog = self.mailbox.catalog
            if catalog.get("generation", 0) != request.generation:
                return False
            if request.record != catalog.base(self.peer):
                with catalog.transaction():
                    store = catalog.advance_folders if request.partial else catalog.set_folders
                    store(request.folders, self.peer)
                    catalog.set_base(self.peer, request.record)
            self.mailbox.mark_synced(self.peer, request.record["token"], request.record["digest"])
            return not (compared and quarantine.release(self.mailbox))

    def _build(self, remote: Remote | None) -> Request | None:
        mailbox, catalog = self.mailbox, self.mailbox.catalog
        last, generation = catalog.base(self.peer), catalog.get("generation", 0)
        if mailbox.missing or mailbox.unreadable or (remote.generation != generation if remote else not last):
            return None
        folders, serial = catalog.folders(), remote.serial if remote else last["serial"]
        tombstones, registers = catalog.tombstones(serial), catalog.registers(-1 if remote else serial)
        added = {row[:2]: row for row in catalog.rows("serial > ?", serial)}
        dropped = {(found[1], int(found[2]), found[3]) for found in map(KEY.fullmatch, tombstones) if found}
        if remote:
            self._add_differences(remote, added, dropped)
            if remote.tombstones is not None:
                tombstones |= {name: at for name, at in catalog.tombstones().items() if name not in remote.tombstones}
            positions = {guid: folder["position"] for guid, folder in remote.summary["folders"].items()}
            files = {name: self.home.read_file(name) for name in mailbox.listing.files.keys() | remote.files.keys()}
            files = {name: content for name, content in files.items() if content != remote.files.get(name)}
        else:
            synced = catalog.folders(self.peer)
            positions = {guid: folder.position for guid, folder in synced.items()}
            files = {
                key.removeprefix(FILE): self.home.read_file(key.removeprefix(FILE))
                for key in registers
                if key.startswith(FILE)
            }
        token = os.urandom(8).hex()
        record = {"token": token, "digest": mailbox.listing.fingerprint(), "serial": catalog.serial}
        if not remote and not (added or tombstones or registers) and _layout(folders) == _layout(synced):
            return Request({}, [], {**last, "digest": record["digest"]}, folders, generation, empty=True)
        request = Request(
            {
                "base": "" if remote else last["token"],
                "digest": remote.summary["digest"] if remote else "",
                "token": token,
                "folders": {},
                "add": list(added.values()),
                "drop": list(dropped),
                "damaged": list(self.damaged_there),
                "tombstones": tombstones,
                "registers": registers,
                "files": list(files),
                "parts": [],
                "preserve": time.time() - catalog.get(LOST_AT, 0) < PRESERVE_SECONDS,
            },
            [],
            record,
            folders,
            generation,
        )
        for guid in folders:
            self._attach_folder(
                request, guid, Position(*positions[guid]) if guid in positions and not self.deep else None
            )
        for name, content in files.items():
            if content is not None:
                request.attach("file", name, "", content)
        if not remote:
            self._attach_messages(request, added.values(), {guid for _folder, _uid, guid in dropped})
        return request

    def _build_extension(self) -> Request | None:
        """None unless the peer lacks nothing but messages and log records of folders that it has."""
        mailbox, catalog = self.mailbox, self.mailbox.catalog
        last, generation = catalog.base(self.peer), catalog.get("generation", 0)
        if mailbox.missing or mailbox.unreadable or not last.get("extends"):
            return None
        folders = catalog.changed_folders(last["serial"])
        if folders is None or catalog.has_new_deletions_or_registers(last["serial"]):
            return None
        added, digest, positions = catalog.rows("serial > ?", last["serial"]), last["digest"], {}
        for guid, folder in folders.items():
            synced = catalog.folder(guid, self.peer)
            if not synced or synced.name != folder.name:
                return None
            digest = restamp(digest, folder.name, synced.stamp, folder.stamp)
            if synced.position != folder.position:
                positions[guid] = synced.position
        if any(row.folder not in positions for row in added):
            return None
        if not positions:
            return Request({}, [], {**last, "digest": digest}, folders, generation, empty=True, partial=True)
        token = os.urandom(8).hex()
        arguments: Arguments = {"base": last["token"], "token": token, "folders": {}, "add": added, "parts": []}
        record = {"token": token, "digest": digest, "serial": catalog.serial}
        request = Request(arguments, [], record, folders, generation, partial=True)
        for guid, theirs in positions.items():
            self._attach_folder(request, guid, theirs)
        self._attach_messages(request, added, set())
        return request

    def _attach_folder(self, request: Request, guid: str, theirs: Position | None) -> None:
        folder = request.folders[guid]
        entry = {"name": folder.name, "uidvalidity": folder.uidvalidity, "position": folder.position}
        if theirs != folder.position:
            self._attach_index(request, guid, entry, theirs)
        request.arguments["folders"][guid] = entry

    def _add_differences(self, remote: Remote, added: dict[Any, Row], dropped: set[tuple[str, int, str]]) -> None:
        catalog = self.mailbox.catalog
        for folder in remote.rows.keys() | (catalog.folders().keys() - remote.summary["folders"].keys()):
            ours, theirs = catalog.rows("folder = ?", folder), remote.rows.get(folder, {})
            added |= {row[:2]: row for row in ours if theirs.get(row.uid) != row or row[:2] in self.damaged_there}
            dropped |= {row[:3] for row in theirs.values()} - {row[:3] for row in ours}

    def _attach_index(self, request: Request, guid: str, entry: dict[str, Any], theirs: Position | None) -> None:
        directory, ours = self.home.folder(entry["name"]), entry["position"]
        content = index.read_log(directory, ours)
        if content and theirs and theirs.offset <= ours.offset and index.continues(content, theirs):
            entry["start"], files = theirs.offset, {index.LOG: content[theirs.offset : ours.offset]}
        else:
            snapshot = disk.read(f"{directory}/{index.INDEX}")
            previous = disk.read(f"{directory}/{index.OLD_LOG}")
            content = index.read_log(directory, ours)
            if not content or (snapshot and index.snapshot_position(snapshot)[1:] > ours[:2]):
                raise Busy(f"the index of {entry['name']!r} was rewritten while it was read")
            files = {index.LOG: content[: ours.offset], index.INDEX: snapshot or b"", index.OLD_LOG: previous or b""}
        entry["files"] = [name for name, content in files.items() if content]
        for name in entry["files"]:
            request.attach("index", guid, name, files[name])

    def _attach_messages(self, request: Request, rows: Iterable[Row], moved: set[str]) -> None:
        """Only messages that are new to the mailbox: for a COPY or a MOVE the other side links its own file."""
        budget, seen = INLINE_BYTES, set(moved)
        serial = self.mailbox.catalog.base(self.peer)["serial"]
        for row in rows:
            if row.guid in seen or self.mailbox.catalog.rows("guid = ? AND +serial <= ? LIMIT 1", row.guid, serial):
                continue
            seen.add(row.guid)
            path = self.home.message(request.arguments["folders"][row.folder]["name"], row.uid)
            budget -= max(os.path.getsize(path), INLINE_BYTES // CHUNK_FILES)
            if budget < 0:
                return
            self._check(row, path)
            with open(path, "rb") as file:
                request.attach("message", name_of(row), "", file.read())

    def _stage(self, places: list[Place]) -> None:
        """Send message files. One that a user removed meanwhile is skipped, and the next attempt sends the rest."""
        pieces: list[Piece] = []
        contents: list[bytes] = []
        vanished = None
        for start in range(0, len(places), CHUNK_FILES):
            with self._locked():
                rows = [self.mailbox.catalog.row(*place) for place in places[start : start + CHUNK_FILES]]
                folders = {row.folder: self.mailbox.catalog.folder(row.folder) for row in rows if row}
            for row in rows:
                try:
                    if not row or not (folder := folders[row.folder]):
                        raise FileNotFoundError("a message was removed before it was sent")
                    path = self.home.message(folder.name, row.uid)
                    self._check(row, path)
                    with open(path, "rb") as file:
                        size = os.fstat(file.fileno()).st_size
                        for offset in range(0, size, CHUNK_BYTES):
                            pieces.append((name_of(row), offset, offset + CHUNK_BYTES >= size))
                            contents.append(file.read(CHUNK_BYTES))
                            if sum(map(len, contents)) >= CHUNK_BYTES or len(pieces) >= CHUNK_FILES:
                                self.call("stage", {"pieces": pieces}, contents)
                                pieces, contents = [], []
                except FileNotFoundError as error:
                    vanished = error
        if pieces:
            self.call("stage", {"pieces": pieces}, contents)
        if vanished:
            raise vanished

    def _check(self, row: Row, path: str) -> None:
        """The other side accepts only complete files, so damage here is handed to the next comparison."""
        with contextlib.suppress(message.Damaged):
            if message.read(path).guid == row.guid:  # all of it, because a bad sector may be anywhere
                return
        if os.path.exists(path):
            self.damaged_here.add((row.folder, row.uid))
        raise FileNotFoundError(f"{path} is missing or damaged")
