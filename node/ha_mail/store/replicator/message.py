"""Reads sdbox message files: a line of file header, a message header with the size, the message, and metadata."""

from __future__ import annotations

import errno
import hashlib
import re
import zlib
from typing import NamedTuple

from ha_mail import delivery
from ha_mail.store.replicator import index

HEADERS = re.compile(rb"([0-9]+) ([^\n]*)\n(\x01\x02N .{8} ([0-9A-Fa-f]{16})[^\n]*\n)")
VERSION = re.compile(rb"([0-9]{1,3}) ")
KNOWN_VERSIONS = (b"1", b"2")
# The size of the message header, and the time of creation. Dovecot takes a file with other values for corrupted.
FIELDS = re.compile(rb"(?:A[0-9A-Fa-f]+ )?M([0-9A-Fa-f]+) C[0-9A-Fa-f]+(?: .*)?")
METADATA_MAGIC = b"\n\x01\x03\n"
DELIVERY_PREFIX = "d:"
HEAD_BYTES, CHUNK_BYTES, TAIL_BYTES = 8192, 1 << 18, 128


class Damaged(Exception):
    """The file is missing, or is no complete message."""


class ReadError(Damaged):
    """The disk reports an error, which may be temporary."""


class UnknownVersion(Damaged):
    """Damage if the message is known from an earlier reading, and otherwise the format of another Dovecot."""

    def refusal(self, path: str) -> index.UnknownFormat:
        """For a message that is not known."""
        return index.UnknownFormat(f"{self} in {path}", "version 2")


class Message(NamedTuple):
    """What identifies a message file."""

    guid: str  # the same for all copies of a message
    delivery: str  # "d:QUEUE-ID:RECIPIENT" if it came by LMTP, else empty
    checksum: int | None  # CRC-32 of the message, without the metadata


def _delivery(head: bytes, guid: str = "") -> str:
    found = delivery.of_message(head, guid)
    if not found or list(found.headers)[:2] != ["return-path", "delivered-to"]:
        return ""
    # A replay to an account that was renamed names the address of the original, so that both have one id.
    return f"{DELIVERY_PREFIX}{found.queue_id}:{found.headers.get('x-ha-mail-accepted-for', found.recipient).lower()}"


def creation_order(guid: str) -> int:
    """Of messages that one process stored. Its GUIDs start with rising nanoseconds and seconds, little-endian."""
    return int.from_bytes(bytes.fromhex(guid[:16]), "little")


def guid_hint(path: str) -> str:
    """What looks like the GUID in the metadata of a damaged file, or nothing."""
    try:
        with open(path, "rb") as file:
            file.seek(max(0, file.seek(0, 2) - TAIL_BYTES))
            found = re.search(
                rb"G([0-9a-f]{32})|([0-9a-f]{32})\n[BV\n]", file.read(TAIL_BYTES).rpartition(b"\x01\x03")[2]
            )
    except OSError:
        return ""
    return (found[1] or found[2]).decode() if found else ""


def read(path: str, checksum: bool = True) -> Message:
    """Check the structure of a file; with ``checksum``, read all of it."""
    try:
        with open(path, "rb") as file:
            head = file.read(HEAD_BYTES)
            version, headers = VERSION.match(head), HEADERS.match(head)
            if version and version[1] not in KNOWN_VERSIONS:
                raise UnknownVersion(f"a dbox file of version {version[1].decode()}")
            fields = FIELDS.fullmatch(headers[2]) if version and headers else None
            if not headers or not fields or int(fields[1], 16) != len(headers[3]):
                raise Damaged("its header is damaged")
            remaining, crc = int(headers[4], 16), 0
            end = min(headers.end() + remaining, file.seek(0, 2))
            file.seek(headers.end())
            while checksum and (chunk := file.read(min(remaining, CHUNK_BYTES))):
                crc, remaining = zlib.crc32(chunk, crc), remaining - len(chunk)
            file.seek(end)
            metadata = file.read(HEAD_BYTES)
    except (FileNotFoundError, NotADirectoryError) as error:
        raise Damaged("it is missing") from error
    except OSError as error:
        if error.errno != errno.EIO:  # a bad sector
            raise
        raise ReadError("it cannot be read") from error
    guid = re.search(rb"\nG([^\n]+)\n", metadata)
    if not metadata.startswith(METADATA_MAGIC) or b"\n\n" not in metadata or not guid:
        raise Damaged("it is truncated")
    # Imported messages may have any text as their GUID; ours becomes part of file names.
    name = guid[1].decode() if re.fullmatch(rb"[0-9a-f]{32}", guid[1]) else hashlib.sha256(guid[1]).hexdigest()[:32]
    return Message(name, _delivery(head[headers.end() : end], name), crc if checksum else None)
