"""Appends transactions to the log of a Dovecot folder, under the lock that Dovecot's own processes use.

doveadm could make these changes, but only by address, with a working directory database, and without telling
in advance which UID a message gets.
"""

from __future__ import annotations

import contextlib
import errno
import fcntl
import os
import struct
import time
from collections.abc import Callable, Iterable, Iterator, Sequence

from ha_mail.store.replicator import disk, index

LOCK_TIMEOUT_SECONDS = 10
# Present while the files with the prefix are complete and not all renamed yet.
INSTALLING, NEW_PREFIX = "ha-mail-installing", "ha-mail-new."
INDEX_FILES = (index.OLD_LOG, index.LOG, index.INDEX)

Appended = tuple[int, int, Sequence[str]]  # UID, flags, keywords


def _record(kind: int, body: bytes) -> bytes:
    body += bytes(-len(body) % 4)
    words = (8 + len(body)) // 4
    size = bytes(0x80 | words >> shift & 0x7F for shift in (21, 14, 7, 0))
    return size + struct.pack("<I", kind | index.EXTERNAL) + body


def transaction(records: bytes) -> bytes:
    """Records that apply together or not at all."""
    return _record(index.BOUNDARY, struct.pack("<I", 12 + len(records))) + records


def _add_keywords(messages: Sequence[Appended]) -> bytes:
    holders: dict[str, list[bytes]] = {}
    for uid, _flags, keywords in messages:
        for keyword in keywords:
            holders.setdefault(keyword, []).append(struct.pack("<II", uid, uid))
    records = b""
    for keyword, ranges in holders.items():
        name = keyword.encode("latin-1")
        head = struct.pack("<BxH", 0, len(name)) + name + bytes(-len(name) % 4)
        records += _record(index.KEYWORD_UPDATE, head + b"".join(ranges))
    return records


def append(messages: Sequence[Appended]) -> bytes:
    """Records that add messages, in ascending order of UIDs."""
    body = b"".join(struct.pack("<IB3x", uid, flags) for uid, flags, _keywords in messages)
    return _record(index.APPEND, body) + _add_keywords(messages) if body else b""


def add_flags(messages: Sequence[Appended]) -> bytes:
    """Records that add flags and keywords to messages, in ascending order of UIDs."""
    body = b"".join(struct.pack("<IIBB2x", uid, uid, flags, 0) for uid, flags, _keywords in messages if flags)
    return (_record(index.FLAG_UPDATE, body) if body else b"") + _add_keywords(messages)


def expunge(uids: Iterable[int]) -> bytes:
    """A record that removes messages."""
    body = b"".join(struct.pack("<I16x", uid) for uid in sorted(uids))
    return _record(index.EXPUNGE_GUID, body) if body else b""


def set_next_uid(next_uid: int) -> bytes:
    """A record that raises UIDNEXT."""
    return _record(index.HEADER_UPDATE, struct.pack("<HHI", index.NEXT_UID_OFFSET, 4, next_uid))


def set_uidvalidity(uidvalidity: int) -> bytes:
    """A record that makes clients forget the UIDs they know."""
    return _record(index.HEADER_UPDATE, struct.pack("<HHI", index.UIDVALIDITY_OFFSET, 4, uidvalidity))


def raise_modseq() -> bytes:
    """A record that raises HIGHESTMODSEQ above anything that an earlier primary reached: to the microseconds of now."""
    return _record(index.MODSEQ_UPDATE, struct.pack("<IQ", 0, time.time_ns() // 1000))


def undelete() -> bytes:
    """A record that ends an interrupted DELETE."""
    return _record(index.INDEX_UNDELETED, bytes(4))


def new_log(guid: str, uidvalidity: int, records: bytes = b"") -> bytes:
    """The log of a new folder."""
    now = int(time.time())
    index_id = int.from_bytes(os.urandom(4), "little") | 1
    header = index.LOG_HEADER.pack(1, 3, 40, index_id, 2, 0, 0) + struct.pack("<IQB7x", now, 1, 1)
    intro = struct.pack("<IIIHHHH", index.NEW_EXTENSION, 0, 24, 0, 0, 1, len(index.SDBOX_EXTENSION))
    sdbox = struct.pack("<HHI16s4x", 0, 24, 0, bytes.fromhex(guid))
    return header + transaction(
        set_uidvalidity(uidvalidity)
        + _record(index.EXT_INTRO, intro + index.SDBOX_EXTENSION)
        + _record(index.EXT_HEADER_UPDATE, sdbox)
        + records
    )


class LockedFolder:
    """A folder that no Dovecot process can change."""

    def __init__(self, directory: str, descriptor: int, end_sessions: Callable[[], None]) -> None:
        self.descriptor, self._end_sessions = descriptor, end_sessions
        self.index = index.read(directory)
        self._end = self.index.position.offset

    def trim(self) -> None:
        """Remove an incomplete transaction, which a crash or a full disk left.

        It cannot stay, because Dovecot 2.4.1 would discard the whole log. But a session may have read or mapped these
        bytes, and relies on a log that only grows, so the sessions end first.
        """
        if os.fstat(self.descriptor).st_size > self._end:
            self._end_sessions()
            os.ftruncate(self.descriptor, self._end)

    def commit(self, records: bytes) -> None:
        """Append one transaction durably."""
        self.trim()
        if not records:
            return
        content = transaction(records)
        if os.write(self.descriptor, content) != len(content):
            self.trim()
            raise OSError(errno.ENOSPC, "the transaction log was written only in part")
        self._end += len(content)
        os.fdatasync(self.descriptor)


@contextlib.contextmanager
def locked(directory: str, end_sessions: Callable[[], None] = lambda: None) -> Iterator[LockedFolder]:
    """Lock a folder. The lock belongs to the open file, so other threads that read the log do not release it.

    :param end_sessions: needed to write to a mailbox that may have sessions
    """
    path, deadline = f"{directory}/{index.LOG}", time.monotonic() + LOCK_TIMEOUT_SECONDS
    while True:
        try:
            descriptor = os.open(path, os.O_RDWR | os.O_APPEND)
        except FileNotFoundError as error:
            raise index.Unreadable("the log is missing") from error
        try:
            try:
                fcntl.fcntl(descriptor, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, 0, 0, 0))
                current = os.path.samestat(os.fstat(descriptor), os.stat(path))
            except (BlockingIOError, PermissionError, FileNotFoundError):
                current = False
            if current:
                yield LockedFolder(directory, descriptor, end_sessions)
                return
        finally:
            os.close(descriptor)
        if time.monotonic() > deadline:
            raise TimeoutError(f"{path} is locked for more than {LOCK_TIMEOUT_SECONDS} s")
        time.sleep(0.01)


def install(directory: str, files: dict[str, bytes]) -> None:
    """Replace all index files of a folder that has no session. After a crash, :func:`finish_install` completes it."""
    for name, content in files.items():
        with open(f"{directory}/{NEW_PREFIX}{name}", "wb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
    disk.write_json(f"{directory}/{INSTALLING}", sorted(files))
    finish_install(directory)


def finish_install(directory: str) -> None:
    """Complete :func:`install`, if it was interrupted."""
    wanted = disk.read_json(f"{directory}/{INSTALLING}")
    if wanted is None:
        return
    disk.remove(f"{directory}/{index.CACHE}")
    for name in INDEX_FILES:
        if name not in wanted:
            disk.remove(f"{directory}/{name}")
        elif os.path.exists(f"{directory}/{NEW_PREFIX}{name}"):
            os.replace(f"{directory}/{NEW_PREFIX}{name}", f"{directory}/{name}")
    disk.remove(f"{directory}/{INSTALLING}")
    disk.sync(directory)
