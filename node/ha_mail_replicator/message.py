"""Reads sdbox message files: a line of file header, a message header with the size, the message, and metadata."""

from __future__ import annotations

import errno
import hashlib
import re
import zlib
from typing import NamedTuple

HEADERS = re.compile(rb"[12] [^\n]*\n\x01\x02N .{8} ([0-9A-Fa-f]{16})[^\n]*\n")
METADATA_MAGIC = b"\n\x01\x03\n"
# What LMTP and our own Postfix put on top. Headers further down are the sender's and prove nothing.
DELIVERED_TO = re.compile(rb"\AReturn-Path:[^\n]*\nDelivered-To: *([^\r\n]+)")
QUEUE_ID = re.compile(
    rb"^[ \t]+by \S+ \(Postfix[^)]*\)(?:\s+with \w+)?\s+id (\w+)|"
    rb"^Received: by \S+ \(Postfix[^)]*\)\s+id (\w+)",
    re.MULTILINE,
)
# A replay to an account that was renamed names the address of the original, so that both have one id.
ACCEPTED_FOR = re.compile(rb"^X-HA-Mail-Repeated-For:[^\n]*\nX-HA-Mail-Accepted-For: *([^\r\n]+)", re.MULTILINE)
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


def _delivery(head: bytes) -> str:
    headers = re.split(rb"\r?\n\r?\n", head, maxsplit=1)[0]
    recipient, queue_id = DELIVERED_TO.search(head), QUEUE_ID.search(headers)
    if not recipient or not queue_id:
        return ""
    recipient = ACCEPTED_FOR.search(headers, 0, queue_id.start()) or recipient
    address = recipient[1].decode(errors="replace").strip().lower()
    return f"{DELIVERY_PREFIX}{(queue_id[1] or queue_id[2]).decode()}:{address}"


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
    return Message(name, _delivery(head[headers.end() : end]), crc if checksum else None)
