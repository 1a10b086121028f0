"""Reads the index of a Dovecot folder: dovecot.index (format 7) and its transaction logs (format 1).

The layouts are those of src/lib-index/mail-index.h and mail-transaction-log.h in Dovecot, unchanged since 2.0.
Readers take no lock, as in Dovecot: the index file is replaced atomically and the log only grows.
"""

from __future__ import annotations

import contextlib
import dataclasses
import errno
import re
import struct
import zlib
from collections.abc import Container, Iterable, Iterator
from typing import NamedTuple

from ha_mail.store.replicator import disk

INDEX, LOG, OLD_LOG, CACHE = "dovecot.index", "dovecot.index.log", "dovecot.index.log.2", "dovecot.index.cache"
BACKUP = "dovecot.index.backup"

# Record types. Those of expunges include a pattern that guards against corruption.
EXPUNGE, EXPUNGE_GUID = 0xCD91, 0xED90
APPEND, FLAG_UPDATE, HEADER_UPDATE, EXT_INTRO, EXT_HEADER_UPDATE = 0x2, 0x4, 0x20, 0x40, 0x100
KEYWORD_UPDATE, KEYWORD_RESET, MODSEQ_UPDATE = 0x400, 0x800, 0x8000
INDEX_DELETED, INDEX_UNDELETED, BOUNDARY, ATTRIBUTE_UPDATE = 0x20000, 0x40000, 0x80000, 0x100000
TYPE_MASK, EXTERNAL = 0x0FFFFFFF, 0x10000000
# These change neither messages nor flags: resets, records, increments and large headers of extensions; attributes.
IGNORED_TYPES = (0x80, 0x200, 0x1000, 0x10000, ATTRIBUTE_UPDATE)
KNOWN_TYPES = frozenset(
    (
        *(EXPUNGE, EXPUNGE_GUID, APPEND, FLAG_UPDATE, HEADER_UPDATE, EXT_INTRO, EXT_HEADER_UPDATE, KEYWORD_UPDATE),
        *(KEYWORD_RESET, MODSEQ_UPDATE, INDEX_DELETED, INDEX_UNDELETED, BOUNDARY, *IGNORED_TYPES),
    )
)
TRANSACTION_START = re.compile(rb"\x80\x80\x80\x83\x00\x00\x08[\x00\x10\x20\x30]")

LOG_HEADER = struct.Struct("<BBHIIII")
INITIAL_MODSEQ = slice(24, 32)
UIDVALIDITY_OFFSET, NEXT_UID_OFFSET = 24, 28
SYSTEM_FLAGS, DELETED_FLAG = 0x1F, 0x04
NEW_EXTENSION = 0xFFFFFFFF
SDBOX_EXTENSION, KEYWORDS_EXTENSION = b"dbox-hdr", b"keywords"

Files = dict[str, bytes]  # those of a folder's index files that exist, by name


class Unreadable(Exception):
    """The index is damaged, incomplete, or was replaced while it was read."""


class UnknownFormat(Exception):
    """A file was written by a Dovecot with another format, and must not be touched."""

    def __init__(self, found: str, expected: str) -> None:
        super().__init__(f"found {found}, expected {expected}; install a release of ha-mail that supports this Dovecot")


class Position(NamedTuple):
    """The end of a complete transaction in a log."""

    sequence: int
    offset: int
    checksum: int  # of the log up to here: it tells this log from that of another folder or another history


START = Position(0, 0, 0)


class SnapshotPosition(NamedTuple):
    """The place in a log up to which an index file is current."""

    index_id: int
    sequence: int
    offset: int


class LogHeader(NamedTuple):
    """The start of a log file."""

    size: int
    index_id: int
    sequence: int
    previous_sequence: int  # 0 if this log starts from an empty folder
    previous_offset: int


@dataclasses.dataclass
class Index:
    """The state of a folder."""

    guid: str = ""
    uidvalidity: int = 0
    next_uid: int = 1
    flags: dict[int, int] = dataclasses.field(default_factory=dict)  # by UID, for every message
    keywords: dict[str, set[int]] = dataclasses.field(default_factory=dict)
    expunged: set[int] = dataclasses.field(default_factory=set)  # UIDs with an expunge record in the logs
    marked_deleted: bool = False
    rebuilds: int = 0  # Dovecot counts them
    position: Position = START
    extensions: list[bytes] = dataclasses.field(default_factory=list)

    def keywords_of(self, uid: int) -> list[str]:
        """The keywords of one message."""
        return sorted(name for name, uids in self.keywords.items() if uid in uids)


def log_header(log: bytes) -> LogHeader:
    """Parse the start of a log."""
    if len(log) < LOG_HEADER.size:
        raise Unreadable("the log has no header")
    major, _minor, size, index_id, sequence, previous_sequence, previous_offset = LOG_HEADER.unpack_from(log)
    if major > 1:
        raise UnknownFormat(f"a transaction log of format {major}", "format 1")
    if major != 1 or not index_id or not LOG_HEADER.size <= size <= len(log):
        raise Unreadable("the header of the log is damaged")
    return LogHeader(size, index_id, sequence, previous_sequence, previous_offset)


def _record_size(log: bytes, offset: int) -> int:
    """The size is stored in units of 4 bytes, 7 bits a byte; the high bits mark it as completely written."""
    word = int.from_bytes(log[offset : offset + 4], "big")
    if word & 0x80808080 != 0x80808080:
        return 0
    return 4 * (word & 0x7F | word >> 1 & 0x3F80 | word >> 2 & 0x1FC000 | word >> 3 & 0xFE00000)


def records(log: bytes, offset: int) -> Iterator[tuple[int, bytes, int]]:
    """``(type, body, end offset)`` of the records of complete transactions."""
    pending, transaction_end = [], offset
    while (size := _record_size(log, offset)) >= 8 and offset + size <= len(log):
        kind = int.from_bytes(log[offset + 4 : offset + 8], "little") & TYPE_MASK
        body = log[offset + 8 : offset + size]
        if kind == BOUNDARY:
            transaction_end = offset + int.from_bytes(body[:4], "little")
        offset += size
        pending.append((kind, body, offset))
        if offset >= transaction_end:
            yield from pending
            pending = []


def end_of_rebuild(log: bytes, known: Container[int]) -> int:
    """Where the changes of users begin in a new log: after the transaction that lists known UIDs again."""
    start = end = log_header(log).size
    transaction_end = 0
    for kind, body, offset in records(log, start):
        if kind == BOUNDARY:
            transaction_end = start + int.from_bytes(body[:4], "little")
        elif kind == APPEND and any(
            int.from_bytes(body[at : at + 4], "little") in known for at in range(0, len(body), 8)
        ):
            end = max(offset, transaction_end)
        start = offset
    return end


def new_uids(log: bytes) -> set[int]:
    """Those that a log gives to new messages. A rebuild lists old ones, in the transaction with the UIDVALIDITY."""
    given: set[int] = set()
    start, transaction_end, rebuild_end = log_header(log).size, 0, 0
    for kind, body, end in records(log, start):
        if kind == BOUNDARY:
            transaction_end = start + int.from_bytes(body[:4], "little")
        elif kind == HEADER_UPDATE and int.from_bytes(body[:2], "little") == UIDVALIDITY_OFFSET:
            rebuild_end = transaction_end
        elif kind == APPEND and end > rebuild_end:
            given.update(int.from_bytes(body[at : at + 4], "little") for at in range(0, len(body), 8))
        start = end
    return given


def inherits_messages(log: bytes) -> bool:
    """Whether a log continues another one, or is of a rebuild that took over messages from another index.

    A rebuild copies their modification sequences. Dovecot 2.4.1 records those under wrong UIDs, so they name none.
    """
    header = log_header(log)
    return bool(header.previous_sequence) or any(kind == MODSEQ_UPDATE for kind, _, _ in records(log, header.size))


def initial_modseq(log: bytes) -> int:
    """The highest modification sequence that Dovecot knew when it started a log."""
    return int.from_bytes(log[INITIAL_MODSEQ], "little")


def highest_modseq(log: bytes) -> int:
    """At the end of a log. It may be too high, because Dovecot does not count changes of its internal flags."""
    modseq = initial_modseq(log)
    for kind, body, end in records(log, log_header(log).size):
        if kind == MODSEQ_UPDATE:
            modseq = max([modseq, *(value for _uid, value in struct.iter_unpack("<IQ", body))])
        elif kind in (EXPUNGE, EXPUNGE_GUID):
            modseq += bool(struct.unpack_from("<I", log, end - len(body) - 4)[0] & EXTERNAL)  # else only a request
        elif kind in (APPEND, FLAG_UPDATE, KEYWORD_UPDATE, KEYWORD_RESET, ATTRIBUTE_UPDATE):
            modseq += 1
    return modseq


def _check_type(kind: int) -> None:
    """Dovecot gives each type a bit of its own, so a known type with one bit flipped is no new type."""
    if kind in KNOWN_TYPES:
        return
    if kind.bit_count() != 1 and any((kind ^ known).bit_count() == 1 for known in KNOWN_TYPES):
        raise Unreadable("the type of a record of the log is damaged")
    raise UnknownFormat(f"a log record of type {kind:#x}", "the types of Dovecot 2.4")


def _has_records_after_damage(log: bytes, end: int) -> bool:
    """Each transaction is on the disk before the next one is written, so a torn tail has at most one."""
    return TRANSACTION_START.search(log, end + 1) is not None


def _in_range(present: dict[int, int], first: int, last: int) -> list[int]:
    if last - first < len(present):
        return [uid for uid in range(first, last + 1) if uid in present]
    return [uid for uid in present if first <= uid <= last]


def _expunged(kind: int, body: bytes, next_uid: int) -> list[int]:
    """A request counts like a finished expunge: it is committed, and Dovecot's next sync carries it out."""
    if kind == EXPUNGE_GUID:
        return [uid for uid, _guid in struct.iter_unpack("<I16s", body)]
    if kind == EXPUNGE:
        return [
            uid
            for first, last in struct.iter_unpack("<II", body)
            for uid in range(first, min(last, next_uid, first + 1_000_000) + 1)
        ]
    return []


def _updates(body: bytes) -> Iterator[tuple[int, bytes]]:
    offset = 0
    while offset < len(body):
        start, size = struct.unpack_from("<HH", body, offset)
        yield start, body[offset + 4 : offset + 4 + size]
        offset += 4 + size + -size % 4


def _update_header(index: Index, body: bytes) -> None:
    for start, data in _updates(body):
        if start <= UIDVALIDITY_OFFSET <= start + len(data) - 4:
            index.uidvalidity = struct.unpack_from("<I", data, UIDVALIDITY_OFFSET - start)[0]
        if start <= NEXT_UID_OFFSET <= start + len(data) - 4:
            index.next_uid = max(index.next_uid, struct.unpack_from("<I", data, NEXT_UID_OFFSET - start)[0])


def _set_sdbox_header(index: Index, data: bytes) -> None:
    index.rebuilds, index.guid = int.from_bytes(data[:4], "little"), data[4:20].hex()


def _update_sdbox_header(index: Index, body: bytes) -> None:
    for start, data in _updates(body):
        if not start:
            _set_sdbox_header(index, data)


def _update_keywords(index: Index, body: bytes) -> None:
    remove, size = struct.unpack_from("<BxH", body)
    if KEYWORDS_EXTENSION not in index.extensions:
        index.extensions.append(KEYWORDS_EXTENSION)
    holders = index.keywords.setdefault(body[4 : 4 + size].decode("latin-1"), set())
    for first, last in struct.iter_unpack("<II", body[4 + size + -size % 4 :]):
        (holders.difference_update if remove else holders.update)(_in_range(index.flags, first, last))


def _introduce(index: Index, body: bytes) -> bytes:
    number, size = struct.unpack_from("<I14xH", body)
    if number != NEW_EXTENSION:
        return index.extensions[number] if number < len(index.extensions) else b""
    name = body[20 : 20 + size]
    if name not in index.extensions:
        index.extensions.append(name)
    return name


def _update_flags(index: Index, kind: int, body: bytes) -> None:
    if kind == FLAG_UPDATE:
        for first, last, added, removed in struct.iter_unpack("<IIBB2x", body):
            for uid in _in_range(index.flags, first, last):
                index.flags[uid] = (index.flags[uid] & ~removed | added) & SYSTEM_FLAGS
    elif kind == KEYWORD_UPDATE:
        _update_keywords(index, body)
    elif kind == KEYWORD_RESET:
        for first, last in struct.iter_unpack("<II", body):
            for holders in index.keywords.values():
                holders.difference_update(_in_range(index.flags, first, last))


def replay(index: Index, log: bytes, offset: int, expunges_only_until: int = 0) -> int:
    """Apply the complete transactions from an offset on, and return where they end."""
    extension = b""
    try:
        for kind, body, offset in records(log, offset):  # noqa: B020, PLR1704 - the last end is the result
            for uid in _expunged(kind, body, index.next_uid):
                index.expunged.add(uid)
                index.flags.pop(uid, None)
            if offset <= expunges_only_until:
                continue
            _check_type(kind)
            if kind == APPEND:
                for uid, flags in struct.iter_unpack("<IB3x", body):
                    index.flags[uid] = flags & SYSTEM_FLAGS
                    index.next_uid = max(index.next_uid, uid + 1)
            elif kind == HEADER_UPDATE:
                _update_header(index, body)
            elif kind == EXT_INTRO:
                extension = _introduce(index, body)
            elif kind == EXT_HEADER_UPDATE and extension == SDBOX_EXTENSION:
                _update_sdbox_header(index, body)
            elif kind in (INDEX_DELETED, INDEX_UNDELETED):
                index.marked_deleted = kind == INDEX_DELETED
            else:
                _update_flags(index, kind, body)
    except struct.error as error:
        raise Unreadable(f"a record of the log is damaged: {error}") from error
    return offset


def replay_flags(index: Index, files: Files, sequence: int, offset: int) -> None:
    """Apply only the changes of flags and keywords, from a place in the logs on, as far as those still exist."""
    for log in (files.get(OLD_LOG, b""), files.get(LOG, b"")):
        with contextlib.suppress(Unreadable, UnknownFormat, struct.error):
            header = log_header(log)
            if header.sequence >= sequence:
                for kind, body, end in records(log, header.size):
                    if (header.sequence, end) > (sequence, offset):
                        _update_flags(index, kind, body)


def snapshot_position(content: bytes) -> SnapshotPosition:
    """Read it from the header of an index file."""
    if len(content) < 72:
        raise Unreadable("the index file has no header")
    if content[0] not in (0, 7):
        raise UnknownFormat(f"an index of format {content[0]}", "format 7")
    if content[0] != 7:
        raise Unreadable("the header of the index file is damaged")
    return SnapshotPosition(*struct.unpack_from("<I40xI4xI", content, 16))


def _snapshot(content: bytes) -> Index:
    base_size, header_size, record_size = struct.unpack_from("<HII", content, 2)
    uidvalidity, next_uid, count = struct.unpack_from("<III", content, UIDVALIDITY_OFFSET)
    if record_size < 5 or header_size + count * record_size > len(content):
        raise Unreadable("the index file is truncated")
    table = content[header_size : header_size + count * record_size]
    index = Index(uidvalidity=uidvalidity, next_uid=next_uid)
    index.flags = {uid: flags & SYSTEM_FLAGS for uid, flags in struct.iter_unpack(f"<IB{record_size - 5}x", table)}
    if len(index.flags) != count or 0 in index.flags or max(index.flags, default=0) >= next_uid:
        raise Unreadable("the records of the index file are damaged")
    offset = base_size + -base_size % 8
    while offset < header_size:
        size, field_offset, field_size, name_size = struct.unpack_from("<I4xHH2xH", content, offset)
        name = content[offset + 16 : offset + 16 + name_size]
        offset += 16 + name_size + -name_size % 8
        data = content[offset : offset + size]
        offset += size + -size % 8
        index.extensions.append(name)
        if name == SDBOX_EXTENSION:
            _set_sdbox_header(index, data)
        elif name == KEYWORDS_EXTENSION and data:
            known = int.from_bytes(data[:4], "little")
            for number in range(min(known, 8 * field_size)):
                start = 4 + 8 * known + struct.unpack_from("<I", data, 8 + 8 * number)[0]
                column = table[field_offset + number // 8 :: record_size]
                index.keywords[data[start:].partition(b"\0")[0].decode("latin-1")] = {
                    uid for uid, bits in zip(index.flags, column, strict=True) if bits >> number % 8 & 1
                }
    return index


@contextlib.contextmanager
def reading() -> Iterator[None]:
    """A bad sector in an index is damage to its folder, and not the failure of the whole disk."""
    try:
        yield
    except OSError as error:
        if error.errno != errno.EIO:
            raise
        raise Unreadable("a file of the index cannot be read") from error


def load(directory: str, names: Iterable[str] = (INDEX, LOG, OLD_LOG)) -> Files:
    """In this order, no file is newer than the next one can explain."""
    with reading():
        return {name: content for name in names if (content := disk.read(f"{directory}/{name}"))}


def read(directory: str) -> Index:
    """Read the current state of a folder."""
    return parse(load(directory))


def parse(files: Files, up_to_damage: bool = False) -> Index:
    """The state that the files of a folder describe.

    :param up_to_damage: take a log that is damaged in the middle for one that ends there
    """
    content, log, old_log = files.get(INDEX), files.get(LOG, b""), files.get(OLD_LOG, b"")
    header = log_header(log)
    logs = [(header, log)]
    try:
        old_header = log_header(old_log)
        if (old_header.index_id, old_header.sequence) == (header.index_id, header.sequence - 1):
            logs.insert(0, (old_header, old_log))
    except (Unreadable, UnknownFormat):
        pass  # it is needed only if the index file is older than the log, which is checked below
    start = snapshot_position(content) if content else SnapshotPosition(header.index_id, 0, 0)
    if start.index_id != header.index_id or start.sequence > header.sequence:
        raise Unreadable("the index file belongs to another log")
    index, complete, end = Index(), False, 0
    for header, log in logs:
        covered = len(log)
        if content and header.sequence == start.sequence:
            if start.offset > len(log):
                raise Unreadable("the log is shorter than the index file says")
            try:
                index = dataclasses.replace(_snapshot(content), expunged=index.expunged)
            except (struct.error, ValueError) as error:
                raise Unreadable(f"the index file is damaged: {error}") from error
            # Requests after the tail offset are in the log only.
            tail = max(header.size, min(start.offset, struct.unpack_from("<I", content, 64)[0]))
            index.expunged.update(_expunges(log[:tail], header.size, index.next_uid) - index.flags.keys())
            complete, end = True, replay(index, log, tail, start.offset)
            continue
        if header.sequence > start.sequence and not header.previous_sequence:
            index, complete = Index(expunged=index.expunged), True
        end = replay(index, log, header.size, 0 if complete else covered)
    if not complete or not index.uidvalidity or not index.guid.strip("0"):
        raise Unreadable("the index is incomplete")
    if not up_to_damage and _has_records_after_damage(log, end):
        raise Unreadable("the log is damaged in the middle")
    index.expunged -= index.flags.keys()
    index.position = Position(header.sequence, end, zlib.crc32(log[:end]))
    return index


def _expunges(log: bytes, offset: int, next_uid: int) -> set[int]:
    expunged = set()
    with contextlib.suppress(struct.error):
        for kind, body, _end in records(log, offset):
            _check_type(kind)
            expunged.update(_expunged(kind, body, next_uid))
    return expunged


def read_log(directory: str, position: Position) -> bytes | None:
    """The whole log, if it continues from a position; otherwise None."""
    log = load(directory, [LOG]).get(LOG, b"")
    return log if continues(log, position) else None


def continues(log: bytes, position: Position) -> bool:
    """Whether a log starts with exactly what another one had at a position."""
    return 0 < position.offset <= len(log) and zlib.crc32(memoryview(log)[: position.offset]) == position.checksum


def read_changes(directory: str, position: Position) -> Index | None:
    """Only the messages that were added and expunged after a position; None if the whole index has to be read."""
    changes = Index(next_uid=2**32)
    try:
        if (log := read_log(directory, position)) is None:
            return None
        end = replay(changes, log, position.offset)
    except Unreadable:
        return None
    if _has_records_after_damage(log, end):
        return None
    changes.position = Position(position.sequence, end, zlib.crc32(log[position.offset : end], position.checksum))
    return changes
