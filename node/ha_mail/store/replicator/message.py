"""Reads sdbox message files: a line of file header, a message header with the size, the message, and metadata."""

from __future__ import annotations

import errno
import hashlib
import re
import zlib
from typing import NamedTuple

from ha_mail import delivery

HEADERS = re.compile(rb"[12] [^\n]*\n\x01\x02N .{8} ([0-9A-Fa-f]{16})[^\n]*\n")
METADATA_MAGIC = b"\n\x01\x03\n"
DELIVERY_PREFIX = "d:"
HEAD_BYTES, CHUNK_BYTES = 8192, 1 << 18


class Damaged(Exception):
    """The file is missing, or is no complete message."""


class ReadError(Damaged):
    """The disk reports an error, which may be temporary."""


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


def read(path: str, checksum: bool = True) -> Message:
    """Check the structure of a file; with ``checksum``, read all of it."""
    try:
        with open(path, "rb") as file:
            head = file.read(HEAD_BYTES)
            headers = HEADERS.match(head)
            if not headers:
                raise Damaged("its header is damaged")
            remaining, crc = int(headers[1], 16), 0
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
