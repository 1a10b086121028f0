"""Tells a damaged index from one that has only moved on, by what the catalog recorded about its files.

Dovecot's index has no checksums. But its log only grows, so the catalog's position vouches for the log up to there,
and the other two files are never changed in place, so a seal vouches for each.
"""

from __future__ import annotations

import contextlib
import os
import struct
import zlib
from typing import NamedTuple

from ha_mail.store.replicator import index
from ha_mail.store.replicator.catalog import REBUILT, SEALS, Catalog, Folder
from ha_mail.store.replicator.index import Files, Position

SEALED_FILES = (index.INDEX, index.OLD_LOG)
# The start of either file says which part of the history it holds.
HEAD_BYTES = 72
SEQUENCE_OFFSET = 8


class Replaced(index.Unreadable):
    """Dovecot has started a new index, as it does when it meets damage. That one may lack flags and messages."""


class Seal(NamedTuple):
    """Of a file, when it was first seen."""

    inode: int
    head: str
    checksum: int  # of the rest

    def fits(self, content: bytes) -> bool:
        """Whether this is the content that was sealed."""
        return self == _seal(self.inode, content)


def _seal(inode: int, content: bytes) -> Seal:
    return Seal(inode, content[:HEAD_BYTES].hex(), zlib.crc32(memoryview(content)[HEAD_BYTES:]))


def seals_of(catalog: Catalog, guid: str) -> dict[str, Seal]:
    """By file name."""
    return {name: Seal(*seal) for name, seal in catalog.get(SEALS + guid, {}).items()}


def sealed_next_uid(catalog: Catalog, guid: str) -> int:
    """The UIDNEXT in the sealed index file; 0 without one."""
    seal = seals_of(catalog, guid).get(index.INDEX)
    return int.from_bytes(bytes.fromhex(seal.head if seal else "")[index.NEXT_UID_OFFSET :][:4], "little")


def current_seals(directory: str) -> dict[str, Seal]:
    """Of the files as they are now."""
    seals, log = {}, None
    with contextlib.suppress(FileNotFoundError), index.reading():
        log = os.stat(f"{directory}/{index.LOG}")
    for name in SEALED_FILES:
        with contextlib.suppress(FileNotFoundError), index.reading(), open(f"{directory}/{name}", "rb") as file:
            status = os.fstat(file.fileno())
            # A crash during a rotation leaves the previous log as a link to the current one, which still grows.
            if not (log and os.path.samestat(status, log)):
                seals[name] = _seal(status.st_ino, file.read())
    return seals


def store_seals(catalog: Catalog, guid: str, seals: dict[str, Seal]) -> None:
    """Accept the files as the folder's index. Needs a transaction."""
    catalog.unset(REBUILT + guid)
    if seals != seals_of(catalog, guid):
        catalog.set(SEALS + guid, seals)


def broken_seals(recorded: dict[str, Seal], current: dict[str, Seal]) -> list[str]:
    """The files that were changed in place. A successor may reuse the inode, but differs in both head and rest."""
    return [
        name
        for name, now in current.items()
        if (then := recorded.get(name))
        and then != now
        and then.inode == now.inode
        and (then.head == now.head or then.checksum == now.checksum or not now.head.strip("0"))
    ]


def verify_seals(catalog: Catalog, guid: str, directory: str) -> dict[str, Seal]:
    """Return the seals that the files have now, unless one is broken."""
    current = current_seals(directory)
    if broken := broken_seals(seals_of(catalog, guid), current):
        raise index.Unreadable(f"{broken[0]} has changed on the disk")
    if index.INDEX in current:
        index.snapshot_position(bytes.fromhex(current[index.INDEX].head))  # refuses another format
    return current


def has_damaged_backup(catalog: Catalog, guid: str, directory: str) -> bool:
    """Whether the sealed index file was damaged when Dovecot replaced it, and kept it under another name."""
    with contextlib.suppress(FileNotFoundError), index.reading(), open(f"{directory}/{index.BACKUP}", "rb") as file:
        backup = _seal(os.fstat(file.fileno()).st_ino, file.read())
        return bool(broken_seals(seals_of(catalog, guid), {index.INDEX: backup}))
    return False


def has_history(files: Files, position: Position) -> bool:
    """Whether a log is intact up to a position."""
    return any(index.continues(files.get(name, b""), position) for name in (index.LOG, index.OLD_LOG))


def has_damaged_header(log: bytes, position: Position) -> bool:
    """Whether a log only seems to have another format or sequence number."""
    if log[:1] > b"\1" and len(log) > position.offset:
        return False  # no checksum covers the later records, which may really have that format
    restored = b"\1" + log[1:SEQUENCE_OFFSET] + struct.pack("<I", position.sequence) + log[SEQUENCE_OFFSET + 4 :]
    return restored != log and index.continues(restored, position)


def verify_history(files: Files, position: Position) -> None:
    """Raise unless the logs are what can have become of the log that ended at a position."""
    if not position.offset or has_history(files, position):
        return
    log = files.get(index.LOG, b"")
    if has_damaged_header(log, position):
        raise index.Unreadable("the header of the log has changed on the disk")
    header = index.log_header(log)
    if header.sequence == position.sequence:
        raise index.Unreadable("the log has changed on the disk")
    is_successor = header.previous_sequence == position.sequence
    if header.sequence < position.sequence or not header.previous_sequence:
        raise Replaced("Dovecot has rebuilt the index")
    if is_successor and header.previous_offset < position.offset:
        raise Replaced("Dovecot has dropped the end of the log")
    if is_successor and files.get(index.OLD_LOG, log)[: header.size] != log[: header.size]:  # not a link to the log
        raise index.Unreadable("the previous log has changed on the disk")


def verify(catalog: Catalog, guid: str, folder: Folder, directory: str, files: Files) -> dict[str, Seal]:
    """Raise if the files of a folder are damaged, and otherwise return their seals."""
    if catalog.get(REBUILT + guid) and not has_history(files, folder.position):
        raise Replaced("Dovecot has rebuilt the index")  # after a rotation, the logs no longer show that
    verify_history(files, folder.position)
    return verify_seals(catalog, guid, directory)


def rule_out_damage(catalog: Catalog, guid: str, folder: Folder, directory: str, files: Files) -> None:
    """Raise if the catalog proves that what looks like an unknown format is damage.

    A new index proves nothing: Dovecot rebuilds one of another version, so that is how a new format arrives.
    """
    verify_seals(catalog, guid, directory)
    with contextlib.suppress(Replaced):
        verify_history(files, folder.position)


def forget(catalog: Catalog, guid: str) -> None:
    """Before an index with another history is installed, which must not count as damage after a crash."""
    if folder := catalog.folder(guid):
        with catalog.transaction():
            catalog.advance_folders({guid: folder._replace(position=index.START, stamp="")})
            store_seals(catalog, guid, {})
        catalog.flush()
