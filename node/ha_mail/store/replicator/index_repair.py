"""Repairs the damaged index of a folder on the primary, while the mailbox has no session.

If the catalog's checksums confirm a combination of our files and another copy's, the index is restored exactly.
Otherwise a new one is written for the message files, with the flags that any copy still knows.
"""

from __future__ import annotations

import contextlib
import dataclasses
import os
import zlib
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from ha_mail import log
from ha_mail.store.replicator import (
    disk,
    index,
    index_check,
    index_rebuilt,
    index_writer,
    message,
    quarantine,
    uid_blocks,
    wire,
)
from ha_mail.store.replicator.catalog import Folder
from ha_mail.store.replicator.index import Files, Index, Position
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.salvage import Editor, set_uidvalidity_counter
from ha_mail.store.replicator.transfer import Call

# The setting with the folders that were repaired while no other copy could tell their flags. By GUID: where in the logs
# the later changes of users begin, and the note about a rebuild by Dovecot if that index was kept.
FLAGS_OWED = "flags owed"
SECTOR_BYTES = 512
CRC_POLYNOMIAL = 0xEDB88320
# Searching takes about a second for this much, and 1 in 500 other kinds of damage would look like one bit.
MAX_CORRECTED_BYTES = 1 << 20


@dataclasses.dataclass
class Theirs:
    """The intact index of another copy."""

    state: Index
    files: Files  # none from the previous release


AskReplica = Callable[[str], Theirs | None]


def ask(calls: Iterable[Call], folder: str) -> Theirs | None:
    """The most advanced index of a folder among the copies that answer."""
    answers = []
    for call in calls:
        with contextlib.suppress(wire.Unavailable, wire.Failed):
            result, contents = call("flags", {"folder": folder, "files": True}, [])
            if result:
                state = Index(folder, result["uidvalidity"], result["next_uid"])
                state.position = Position(*result.get("position", index.START))
                for uid, (flags, keywords) in result["messages"].items():
                    state.flags[int(uid)] = flags
                    for keyword in keywords:
                        state.keywords.setdefault(keyword, set()).add(int(uid))
                answers.append(Theirs(state, dict(zip(result.get("files", ()), contents, strict=True))))
    return max(answers, key=lambda one: one.state.position[:2], default=None)


def correct_bit(content: bytes, checksum: int) -> bytes | None:
    """The content with the one bit flipped back that explains a wrong CRC-32, if there is one.

    The CRC is linear: the difference is what the flipped bit alone leaves in the register. So the register is run
    backwards until it holds that bit.
    """
    register = zlib.crc32(content) ^ checksum
    for bit in reversed(range(8 * len(content) if register and len(content) <= MAX_CORRECTED_BYTES else 0)):
        register = (register ^ CRC_POLYNOMIAL) << 1 | 1 if register >> 31 else register << 1
        if register == 1:
            corrected = bytearray(content)
            corrected[bit // 8] ^= 1 << bit % 8
            return bytes(corrected)
    return None


def _parse(files: Files) -> Index | None:
    with contextlib.suppress(index.Unreadable, index.UnknownFormat):
        return index.parse(files, up_to_damage=True)
    return None


def _is_torn(files: Files, position: Position) -> bool:
    """Whether the log only lacks its end, as after a power cut that spared the catalog's note about that end."""
    content, state = files.get(index.LOG, b""), _parse(files)
    if not state or state.position.sequence != position.sequence:
        return False
    last_sector = (position.offset - 1) // SECTOR_BYTES * SECTOR_BYTES
    is_zeroed = state.position.offset < position.offset and len(content.rstrip(b"\0")) <= max(
        last_sector, state.position.offset
    )
    return len(content) < position.offset or is_zeroed


class _Repair:
    """Of one folder."""

    def __init__(self, mailbox: Mailbox, name: str, guid: str, theirs: Theirs | None) -> None:
        self.mailbox, self.catalog, self.name, self.guid, self.theirs = mailbox, mailbox.catalog, name, guid, theirs
        self.directory = mailbox.home.folder(name)
        self.known = self.catalog.folder(guid) or Folder(name, 0, index.START, "")
        self.files: Files = {}
        for file in index_writer.INDEX_FILES:
            with contextlib.suppress(index.Unreadable):
                self.files |= index.load(self.directory, [file])
        self.ours = _parse(self.files)
        self.rebuilt = index_rebuilt.load(self.catalog, guid)
        self.is_replaced = self.rebuilt is not None or self._is_replaced()
        self.is_level = (
            theirs is not None
            and theirs.state.position == self.known.position
            and (not self.rebuilt or self.rebuilt.has_all_changes_in_log(theirs.files))
        )
        self.is_torn = not self.is_replaced and _is_torn(self.files, self.known.position)

    def _is_replaced(self) -> bool:
        """Whether the files are Dovecot's new start, and not what is left of the index that the catalog knows."""
        if self.ours and self.ours.guid != self.guid and self.ours.uidvalidity != self.known.uidvalidity:
            return True
        try:
            index_check.verify_history(self.files, self.known.position)
        except index.Unreadable as error:
            return isinstance(error, index_check.Replaced)
        return False

    def _restored_logs(self) -> Files | None:
        """Our logs with the damage undone, if the checksum of the catalog confirms that."""
        position = self.known.position
        logs = {name: self.files[name] for name in (index.LOG, index.OLD_LOG) if name in self.files}
        if index_check.has_history(logs, position):
            return logs
        theirs = self.theirs.files if self.theirs else {}
        prefixes = [theirs[name][: position.offset] for name in (index.LOG, index.OLD_LOG) if name in theirs]
        name = index.LOG
        with contextlib.suppress(index.Unreadable, index.UnknownFormat):
            header = index.log_header(logs.get(index.LOG, b""))
            if header.sequence == header.previous_sequence + 1 == position.sequence + 1:
                name = index.OLD_LOG  # Dovecot has rotated the log since
        ours = logs.get(name, b"")
        for prefix in prefixes:
            if index.continues(spliced := prefix + ours[len(prefix) :], position):
                return logs | {name: spliced}
        corrected = correct_bit(ours[: position.offset], position.checksum) if len(ours) >= position.offset else None
        return logs | {name: corrected + ours[position.offset :]} if corrected else None

    def _snapshots(self, logs: Files) -> Iterator[Files]:
        """Index files to go with the logs. Theirs is first, because Dovecot may have written ours from the damage."""
        theirs = self.theirs.files if self.theirs else {}
        if self.theirs and index_check.has_history(logs, self.theirs.state.position):
            is_same_log = index.continues(logs.get(index.LOG, b""), self.theirs.state.position)
            yield {name: theirs[name] for name in (index.INDEX, index.OLD_LOG)[: 1 + is_same_log] if name in theirs}
        content, seals = self.files.get(index.INDEX, b""), index_check.seals_of(self.catalog, self.guid)
        if index.INDEX not in self._broken_seals():
            yield {index.INDEX: content} if content else {}
            return
        seal, rest = seals[index.INDEX], content[index_check.HEAD_BYTES :]
        if seal.fits(restored := bytes.fromhex(seal.head) + (correct_bit(rest, seal.checksum) or rest)):
            yield {index.INDEX: restored}
        yield {}  # a log that was never rotated needs none

    def _broken_seals(self) -> list[str]:
        try:
            current = index_check.current_seals(self.directory)
        except index.Unreadable:
            return [name for name in index_check.seals_of(self.catalog, self.guid) if name not in self.files]
        return index_check.broken_seals(index_check.seals_of(self.catalog, self.guid), current)

    def restore(self) -> bool:
        """Put back the index as it was, if that is possible."""
        logs = self._restored_logs() if self.known.position.offset and not self.is_replaced else None
        if logs and index.OLD_LOG in self._broken_seals():
            logs.pop(index.OLD_LOG, None)
        for snapshot in self._snapshots(logs) if logs else ():
            files = (logs or {}) | snapshot
            with contextlib.suppress(index.Unreadable):
                state = index.parse(files)
                if state.guid == self.guid and state.position[:2] >= self.known.position[:2]:
                    log.warning(f"{self.mailbox.name}: the index of {self.name!r} was damaged, and is restored")
                    self._install(files)
                    return True
        return False

    def _is_the_best_there_is(self) -> bool:
        """Whether the files are an index that neither the catalog nor another copy can improve."""
        if not self.ours or self.ours.guid != self.guid or not (self.is_replaced or self.is_torn):
            return False
        if self.theirs and (self.is_replaced or self.theirs.state.position[:2] > self.ours.position[:2]):
            return False
        return self.is_replaced or (self.ours.flags.keys() == self.catalog.uids(self.guid) and not self._broken_seals())

    def _keep_as_it_is(self) -> None:
        log.warning(f"{self.mailbox.name}: the index of {self.name!r} may have lost its last changes of flags")
        sequence, offset, _checksum = self.ours.position if self.ours else index.START
        if self.rebuilt:
            self._owe_flags((self.rebuilt.first_sequence, 0), dataclasses.asdict(self.rebuilt))
        else:
            self._owe_flags((sequence, 0 if self.is_replaced else offset))
        index_check.forget(self.catalog, self.guid)
        with self.catalog.transaction():
            self.mailbox.forget_peers()

    def _owe_flags(self, since: tuple[int, int] = (0, 0), rebuilt: dict[str, Any] | None = None) -> None:
        if self.guid and not self.theirs:
            owed = self.catalog.get(FLAGS_OWED, {})
            # A rebuild from an intact index does not bring back what an earlier repair has lost.
            self.catalog.set(FLAGS_OWED, owed | {self.guid: (since, None if self.guid in owed else rebuilt)})

    def _install(self, files: Files) -> None:
        for name, content in self.files.items():
            if content != files.get(name):
                disk.write(self.mailbox.home.removed_path(f"damaged.{name}"), content)
        with self.catalog.transaction():
            self.mailbox.forget_peers()
        if not index_check.has_history(files, self.known.position):
            index_check.forget(self.catalog, self.guid)
        index_writer.install(self.directory, files)

    def _has_newer_flags(self) -> bool:
        """Whether Dovecot made its new index from an intact one that was ahead of the other copy."""
        if not (self.rebuilt and self.ours and self.theirs):
            return False
        return self.ours.position == self.rebuilt.position and self.rebuilt.is_ahead_of(self.theirs.files)

    def _with_own_flags(self, ours: Index, theirs: Index) -> set[int]:
        """The UIDs that have flags in our index which are not just what users have set since Dovecot lost them."""
        listed, content = Index() if self.is_replaced else ours, self.files.get(index.LOG, b"")
        if self.is_replaced and ours.guid == self.guid:  # under another GUID, Dovecot has started from nothing
            with contextlib.suppress(index.Unreadable, index.UnknownFormat):
                end = index.end_of_rebuild(content, theirs.flags)
                index.replay(listed, content[:end], index.log_header(content).size)
        return {uid for uid, flags in listed.flags.items() if flags}.union(*listed.keywords.values())

    def _best_state(self) -> Index:
        """The flags of the other copy and our later changes; or, if that copy is behind, what either one has."""
        ours = self.ours or Index()
        if not self.theirs or self._has_newer_flags():
            return ours
        state, content = self.theirs.state, self.files.get(index.LOG, b"")
        own = set() if self.is_level else self._with_own_flags(ours, state)
        if self.is_level or self.is_replaced:
            with contextlib.suppress(index.Unreadable, index.UnknownFormat):
                start = index.end_of_rebuild(content, state.flags) if self.is_replaced else state.position.offset
                index.replay(state, content, start)
        for uid, flags in ours.flags.items():
            if uid not in state.flags or uid in own:
                state.flags[uid] = flags
                for keyword in state.keywords.keys() | ours.keywords.keys():
                    holders = state.keywords.setdefault(keyword, set())
                    (holders.add if uid in ours.keywords.get(keyword, ()) else holders.discard)(uid)
            elif not self.is_level:
                state.flags[uid] = state.flags[uid] & ~index.DELETED_FLAG | flags  # the user may have undeleted it
                for keyword in ours.keywords_of(uid):
                    state.keywords.setdefault(keyword, set()).add(uid)
        state.expunged |= ours.expunged
        state.next_uid = max(state.next_uid, ours.next_uid)
        return state

    def _is_reused(self, uid: int, unused_from: int, deleted: frozenset[int]) -> bool:
        """Whether Dovecot's new index gave a UID to a second message. Its file is then salvaged under a new one."""
        row = self.catalog.row(self.guid, uid)
        if not row or (self.rebuilt and uid in self.rebuilt.added):
            return uid < unused_from or uid in deleted
        return index_rebuilt.is_another_message(row, self.mailbox.home.message(self.name, uid))

    def rebuild(self) -> None:
        """Write a new index for the files. Dovecot would do that too, but lose the flags and the GUID."""
        if self._is_the_best_there_is():
            self._keep_as_it_is()
            return
        log.warning(
            f"{self.mailbox.name}: the index of {self.name!r} is damaged and is rebuilt, "
            + ("with the newest flags of any copy" if self.theirs else "and lacks flags until another copy answers")
        )
        known, files = self.catalog.uids(self.guid), self.mailbox.home.uids(self.name)
        unused_from = self.rebuilt.unused_from if self.rebuilt else max(known, default=0) + 1
        unused_from = max(unused_from, self.theirs.state.next_uid if self.theirs else 0)
        state, deleted = self._best_state(), self.catalog.deleted_uids(self.guid)
        uids = sorted(uid for uid in files if not (self.is_replaced and self._is_reused(uid, unused_from, deleted)))
        leftovers = {uid for uid in uids if uid not in known and self._was_expunged(uid)}
        messages = [(uid, state.flags.get(uid, 0), state.keywords_of(uid)) for uid in uids if uid not in leftovers]
        next_uid = max(state.next_uid, unused_from, max(files | known | deleted, default=0) + 1)
        if not (self.is_replaced and self.ours and self.is_level):  # otherwise every UID that was given out is known
            next_uid = uid_blocks.jump(next_uid, self.catalog.get(uid_blocks.OFFSET, 0))
        # Unless only the end of the log is lost, it takes another copy to know which UIDs were given out.
        kept = (self.known.uidvalidity or state.uidvalidity) if self.theirs or self.is_torn else 0
        records = index_writer.append(messages) + index_writer.expunge((known & state.expunged) - files)
        records += index_writer.set_next_uid(next_uid) + index_writer.raise_modseq()
        uidvalidity = kept or set_uidvalidity_counter(self.mailbox)
        if self.rebuilt:
            self._set_aside(files.intersection(self.rebuilt.added).difference(uids))
        self._owe_flags()
        self._install({index.LOG: index_writer.new_log(self.guid or os.urandom(16).hex(), uidvalidity, records)})

    def _set_aside(self, uids: set[int]) -> None:
        """While they have their rows, so that the salvage keeps their ids."""
        quarantine.keep(self.mailbox, self.guid, self.name, uids)
        for uid in uids:
            disk.remove(self.mailbox.home.message(self.name, uid))

    def _was_expunged(self, uid: int) -> bool:
        """Whether a file is one that Dovecot had yet to remove."""
        with contextlib.suppress(message.Damaged):
            guid = message.read(self.mailbox.home.message(self.name, uid), checksum=False).guid
            return self.catalog.has_tombstone(f"{self.guid}.{uid}.{guid}")
        return False


def repair(mailbox: Mailbox, ask_replica: AskReplica, only_known: bool = False) -> None:
    """Make the unreadable folders readable. The caller observes the result.

    :param only_known: leave those alone of which the catalog has no GUID
    """
    for name, guid in mailbox.unreadable.items():
        if guid or not only_known:
            one = _Repair(mailbox, name, guid, ask_replica(guid) if guid else None)
            if not one.restore():
                one.rebuild()


def _add_flags(editor: Editor, name: str, theirs: Theirs, since: tuple[int, int]) -> None:
    with editor.locked(name) as locked:
        files = index.load(editor.home.folder(name), (index.LOG, index.OLD_LOG))
        if index_check.has_history(files, theirs.state.position):
            return  # our logs continue theirs
        index.replay_flags(theirs.state, files, *since)
        added = [
            (uid, flags & ~index.DELETED_FLAG, theirs.state.keywords_of(uid))
            for uid, flags in sorted(theirs.state.flags.items())
            if uid in locked.index.flags
        ]
        locked.commit(index_writer.add_flags(added))


def add_owed_flags(editor: Editor, ask_replica: AskReplica) -> None:
    """Before an index that was repaired without another copy replaces that copy's, take over its flags.

    Those that a user has cleared since the repair stay cleared.
    """
    owed, names = editor.catalog.get(FLAGS_OWED, {}), editor.names()
    for guid, (since, note) in list(owed.items()):
        theirs, rebuilt = ask_replica(guid) if guid in names else None, index_rebuilt.from_json(note)
        if theirs and not (rebuilt and rebuilt.is_ahead_of(theirs.files)):
            _add_flags(editor, names[guid], theirs, since)
        if theirs or guid not in names:
            del owed[guid]
            editor.catalog.set(FLAGS_OWED, owed)
