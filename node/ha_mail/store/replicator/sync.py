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
from ha_mail.store.replicator import index, index_check, index_repair, message, opening, quarantine, scrub, transfer
from ha_mail.store.replicator.catalog import Folder, Row
from ha_mail.store.replicator.file_repair import FileRepair, Place, repair_small_files
from ha_mail.store.replicator.home import Named, restamp
from ha_mail.store.replicator.incoming import CHUNK_BYTES, CHUNK_FILES, Incoming, Piece, name_of
from ha_mail.store.replicator.index import Position
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.merge import Merge, Remote
from ha_mail.store.replicator.observe import FILE, Authority, Busy, observe, observe_named
from ha_mail.store.replicator.replica import rows_digest, tombstones_digest
from ha_mail.store.replicator.salvage import LOST_AT, Editor
from ha_mail.store.replicator.transfer import Arguments, Call, DamagedTransfer

MAX_ATTEMPTS = 8
# For this long after a file was lost, the other copy keeps what it removes: it may be the source of that MOVE.
PRESERVE_SECONDS = 86400
# New messages up to this total travel with the request that applies them.
INLINE_BYTES = 1 << 20
KEY = re.compile(r"([0-9a-f]{32})\.([0-9]+)\.([0-9a-f]{32})")


@dataclasses.dataclass
class Host:
    """What a sync needs from the service."""

    # Raises unless this node is the primary, and opens the mailbox. Called under its lock.
    prepare: Callable[[], None]
    end_sessions: Callable[[], None]
    # The copies other than the peer, by node. A call to one that is down raises wire.Unavailable.
    others: Callable[[], dict[str, Call]] = dict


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
    """One run. The lock of the mailbox is never held while the other node is asked, except to repair an index."""

    def __init__(self, mailbox: Mailbox, peer: str, call: Call, host: Host) -> None:
        self.mailbox, self.home, self.peer, self.host = mailbox, mailbox.home, peer, host
        self.call = transfer.checked(call)
        self.incoming = Incoming(mailbox.home, peer)
        self.damaged_here: set[Place] = set()
        self.damaged_there: set[Place] = set()
        self.deferred: dict[Place, Row] = {}
        self.deep = False
        self.named: Named = None
        self.salvaged = self.repaired = 0
        self.lost: list[str] = []  # ids of messages of which no copy that answers has an intact file
        self.recurring: set[str] = set()  # those of them that every scrub finds again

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
                except (Busy, FileNotFoundError, index.Unreadable, DamagedTransfer) as error:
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
        except (Busy, FileNotFoundError, index.Unreadable, DamagedTransfer):
            return False
        finally:
            self.named = None

    def verify_catalogs(self) -> None:
        """Before a scrub, which relies on both."""
        with self.mailbox.locked():
            scrub.verify_catalog(self.mailbox)
        self.call("verify", {"after": ("~", 0), "catalog": True}, [])  # after every folder, so that no file is read

    def scrub(self, pause: Callable[[int], None], fill_checksums: bool = True) -> None:
        """Read every message on both copies, and repair what is damaged.

        :param pause: called with the number of bytes after each step
        :param fill_checksums: give files without a checksum one. Only if every copy has told those that it knows
        """
        self.run(compare=True)
        after: Any = ("", 0)
        unproven: set[Place] = set()
        unreadable: set[str] = set()
        while after:
            with self._locked():
                step = scrub.verify(self.mailbox, after, fill_checksums)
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
        self.recurring |= unreadable.difference(self.lost)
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

    @contextlib.contextmanager
    def _editing(self) -> Iterator[Editor]:
        with self._locked(full=True):
            yield Editor(self.mailbox, self.host.end_sessions)

    def _others(self) -> dict[str, Call]:
        return {name: transfer.checked(call) for name, call in self.host.others().items()}

    def _ask_index(self, folder: str) -> index_repair.Theirs | None:
        """If the peer fails, so does the sync: a repair without it would be the worse one."""
        reply = self.call("flags", {"folder": folder, "files": True}, [])
        return index_repair.ask([lambda *_request: reply, *self._others().values()], folder)

    def _compare(self) -> Remote:
        summary, contents = self.call("describe", {}, [])
        with self._locked(full=True):
            opening.repair(Editor(self.mailbox, self.host.end_sessions), self._ask_index)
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
            self._compare_checksums(remote)
            self.repaired += repair_small_files(self.mailbox, remote.files, self._others().values())
            self._repair_files()
            self._merge(remote)
        finally:
            self.incoming.clear()
        return remote

    def _compare_checksums(self, remote: Remote) -> None:
        """Ours are about to replace the peer's. So take those that we lack, and verify those that differ."""
        with self.mailbox.locked():
            catalog, learnt = self.mailbox.catalog, []
            for guid, folder in catalog.folders().items():
                for ours in catalog.rows("folder = ?", guid) if guid in remote.rows else ():
                    theirs = remote.rows[guid].get(ours.uid)
                    if not theirs or theirs.guid != ours.guid or theirs.checksum in (None, ours.checksum):
                        continue
                    if ours.checksum is None:
                        learnt.append(ours._replace(checksum=theirs.checksum))
                        continue
                    with contextlib.suppress(FileNotFoundError):
                        self._check(ours, self.home.message(folder.name, ours.uid))
            if learnt:
                with catalog.transaction():
                    catalog.add(learnt)

    def _repair_files(self) -> None:
        if not self.mailbox.missing and not self.damaged_here:
            return
        outcome = FileRepair(self.mailbox, self.incoming, self._editing).run(
            self.damaged_here, {self.peer: self.call} | self._others()
        )
        self.repaired += outcome.repaired
        deferred = [row.key for place, row in outcome.deferred.items() if place not in self.deferred]
        self.lost += outcome.lost + deferred
        self.recurring.update(deferred)
        self.deferred |= outcome.deferred
        self.damaged_here = set()

    def _merge(self, remote: Remote) -> None:
        merge = Merge(self.mailbox, self.peer, self.call, self._locked, self.host.end_sessions)
        try:
            merge.run(remote)
        finally:
            self.salvaged += merge.salvaged
            self.lost += merge.lost

    def _send(self, remote: Remote | None) -> bool:
        """Send the changes; False if the copies have to be compared."""
        self.damaged_there -= self.deferred.keys()  # our file is no better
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
            files = index.load(directory)
            snapshot, content = files.get(index.INDEX), files.get(index.LOG, b"")
            if not index.continues(content, ours) or (snapshot and index.snapshot_position(snapshot)[1:] > ours[:2]):
                raise Busy(f"the index of {entry['name']!r} was rewritten while it was read")
            index_check.verify_seals(self.mailbox.catalog, guid, directory)
            files[index.LOG] = content[: ours.offset]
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
            if budget < 0 or row[:2] in self.deferred:
                return
            self._check(row, path)
            with open(path, "rb") as file:
                request.attach("message", name_of(row), "", file.read())

    def _stage(self, places: list[Place]) -> None:
        """Send message files. One that a user removed meanwhile is skipped, and the next attempt sends the rest."""
        pieces: list[Piece] = []
        contents: list[bytes] = []
        vanished = None
        # These travel under the checksum that they should have, so that the damage stays detectable.
        unverified = [name_of(row) for row in self.deferred.values()]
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
                                self.call("stage", {"pieces": pieces, "unverified": unverified}, contents)
                                pieces, contents = [], []
                except FileNotFoundError as error:
                    vanished = error
        if pieces:
            self.call("stage", {"pieces": pieces, "unverified": unverified}, contents)
        if vanished:
            raise vanished

    def _check(self, row: Row, path: str) -> None:
        """The other side accepts only intact files, so damage here is handed to the next comparison."""
        with contextlib.suppress(message.Damaged):
            if row.matches(message.read(path)) or row[:2] in self.deferred:
                return
        if os.path.exists(path):
            self.damaged_here.add((row.folder, row.uid))
        raise FileNotFoundError(f"{path} is missing or damaged")
