"""Reading a message as it lies in Postfix's queue.

A queue file is a row of records: a letter, a length (7 bits a byte, the lowest first) and that many bytes. First the envelope, then M, then the lines of
the message (N whole ones, L pieces of long ones), then X with what was found in the message, and E.

A copy may have a trailer after that, which earlier releases ignore: the owners as JSON, their length, and TRAILER_MARK.
"""

from __future__ import annotations

import contextlib
import dataclasses
import io
import json
import mmap
import os
import re
from collections.abc import Container, Iterator

# Where a queue has its messages, in the order in which they pass.
STAGES = ("incoming", "active", "deferred", "hold")
LONGEST = 1 << 31
# The mode bit with which Postfix marks a message as accepted.
COMPLETE = 0o100
# Of a larger file that has recipients before its content, no more are looked for after it.
WALKED_BYTES = 100_000
TRAILER_MARK = b"ha-mail-owners-1"
# Precedes the original's key in the sender's full name, which Postfix records, and with "sendmail -G" never uses.
REPLAY_MARK = "ha-mail replay of "
# Ends that name if the original was on hold. The milter then has Postfix hold the message.
HOLD_MARK = " ha-mail on hold"
# In the envelope, L names a content filter, as the second pass of a forward has one.
ATTRIBUTE_PREFIXES = {b"A": "", b"L": "content_filter=", b"F": "full_name="}
DOT_STRING = re.compile(r'[^\x00-\x20\x7f()<>@,;:\\".\[\]]+(\.[^\x00-\x20\x7f()<>@,;:\\".\[\]]+)*')

# {account: (mailbox, seat)} of the recipients, at the time of arrival.
Owners = dict[str, tuple[str, str]]


class Torn(ValueError):
    """The file does not go on as a queue file does: it was cut off, or is none."""


@dataclasses.dataclass(frozen=True)
class Recipient:
    """A recipient of the envelope."""

    address: str
    original: str  # the address that was written to
    done: bool = False  # delivered or bounced


@dataclasses.dataclass(frozen=True)
class Message:
    """What is needed to deliver it."""

    sender: str
    recipients: tuple[Recipient, ...]
    content: bytes
    arrived: float = dataclasses.field(default=0, compare=False)
    owners: Owners = dataclasses.field(default_factory=dict, compare=False)
    # Postfix's attributes, such as sasl_username; also content_filter and full_name.
    attributes: dict[str, str] = dataclasses.field(default_factory=dict, compare=False)
    is_held_replay: bool = False

    @property
    def pending(self) -> int:
        """How many recipients Postfix has yet to deliver."""
        return sum(not recipient.done for recipient in self.recipients)


def quoted(address: str) -> str:
    """An address as SMTP and sendmail(1) need it (RFC 5321); queue files have it unquoted."""
    local, at, domain = address.rpartition("@") if "@" in address else (address, "", "")
    if not address or DOT_STRING.fullmatch(local):
        return address
    return '"' + re.sub(r'(["\\])', r"\\\1", local) + f'"{at}{domain}'


def trailer(owners: Owners) -> bytes:
    """What is appended to a copy."""
    text = json.dumps(owners).encode()
    return text + len(text).to_bytes(4) + TRAILER_MARK


def has_trailer(descriptor: int) -> bool:
    """Whether an open copy has a trailer; those of earlier releases have none."""
    start = max(0, os.fstat(descriptor).st_size - len(TRAILER_MARK))
    return os.pread(descriptor, len(TRAILER_MARK), start) == TRAILER_MARK


def owners_in(data: bytes | mmap.mmap) -> Owners:
    """The owners that a copy records, if any."""
    end = len(data) - len(TRAILER_MARK) - 4
    if end >= 0 and data[end + 4 :] == TRAILER_MARK:
        with contextlib.suppress(ValueError):
            found = json.loads(data[end - int.from_bytes(data[end : end + 4]) : end])
            return {account: (mailbox, seat) for account, (mailbox, seat) in found.items()}
    return {}


def records(data: bytes | mmap.mmap, place: int = 0) -> Iterator[tuple[bytes, bytes]]:
    """Each letter with its bytes, up to the end.

    :raises Torn: there is no end
    """
    jumps = 0
    while True:
        kind, length, shift = data[place : place + 1], 0, 0
        while True:
            place += 1
            if place >= len(data):
                raise Torn("it has no end")
            length |= (data[place] & 0x7F) << shift
            shift += 7
            if not data[place] & 0x80:
                break
            if length > LONGEST or shift > 35:
                raise Torn("a record has no length")
        text = data[place + 1 : place + 1 + length]
        place += 1 + length
        if place > len(data):
            raise Torn("it is cut off")
        # Postfix changes a message by writing elsewhere in the file what is new.
        if kind == b"p" and text.strip().isdigit() and int(text):
            place, jumps = int(text), jumps + 1
            if jumps > len(data):
                raise Torn("it goes round in circles")
            continue
        yield kind, text
        if kind == b"E":
            return


def _envelope_records(data: mmap.mmap) -> Iterator[tuple[bytes, bytes]]:
    """The records, without walking through the content where that can be avoided."""
    content_end, has_recipients = 0, False
    for kind, text in records(data):
        yield kind, text
        has_recipients |= kind in (b"R", b"D")
        if kind == b"C" and len(sizes := text.split()) > 1 and (sizes[0] + sizes[1]).isdigit():
            content_end = int(sizes[0]) + int(sizes[1])
        elif kind == b"M" and content_end and data[content_end : content_end + 2] == b"X\0":
            yield from records(data, content_end)
            return
        # Postfix writes the sizes after the milter has answered. Only "sendmail -t" has recipients after the content.
        elif kind == b"M" and has_recipients and len(data) > WALKED_BYTES:
            return


def _message(found: Iterator[tuple[bytes, bytes]], owners: Owners, with_content: bool) -> Message:
    sender, original, arrived, recipients, content = "", "", 0, list[Recipient](), io.BytesIO()
    in_content, attributes = False, dict[str, str]()
    for kind, text in found:
        if kind == b"S":
            sender = text.decode("utf-8", "surrogateescape")
        elif kind == b"T" and (seconds := text.partition(b" ")[0]).isdigit():
            arrived = int(seconds)
        elif kind == b"O":
            original = text.decode("utf-8", "surrogateescape")
        elif kind in (b"R", b"D"):
            recipients.append(Recipient(text.decode("utf-8", "surrogateescape"), original, done=kind == b"D"))
            original = ""
        elif kind == b"/":  # a recipient that was taken off
            original = ""
        elif kind in (b"M", b"X"):
            in_content = kind == b"M"
        elif in_content:
            if with_content and kind in (b"N", b"L"):
                content.write(text + b"\r\n" if kind == b"N" else text)
        elif kind in ATTRIBUTE_PREFIXES:
            name, _equals, value = (ATTRIBUTE_PREFIXES[kind] + text.decode("utf-8", "replace")).partition("=")
            attributes.setdefault(name, value)
    if is_held_replay := attributes.get("full_name", "").endswith(HOLD_MARK):
        attributes["full_name"] = attributes["full_name"].removesuffix(HOLD_MARK)
    return Message(sender, tuple(recipients), content.getvalue(), arrived, owners, attributes, is_held_replay)


def parse_whole(data: bytes) -> Message:
    """Read a queue file or a copy, with all recipients.

    :raises Torn: it is not whole
    """
    return _message(records(data), owners_in(data), with_content=True)


def parse(data: bytes) -> Message:
    """Read a queue file or a copy, with the recipients that are pending.

    :raises Torn: it is not whole
    """
    message = parse_whole(data)
    return dataclasses.replace(message, recipients=tuple(one for one in message.recipients if not one.done))


def envelope(descriptor: int) -> Message:
    """Read an open queue file or copy, with all recipients and without the content.

    :raises Torn: the envelope is not whole
    """
    if not os.fstat(descriptor).st_size:
        raise Torn("it is empty")
    with mmap.mmap(descriptor, 0, access=mmap.ACCESS_READ) as data:
        return _message(_envelope_records(data), owners_in(data), with_content=False)


def waiting(queue: str, only: Container[str] | None = None) -> dict[str, str]:
    """``{queue id: path}`` of the messages in a queue that are whole."""
    found = {}
    for stage in STAGES:
        for folder, _folders, names in os.walk(f"{queue}/{stage}"):
            for name in names if only is None else filter(only.__contains__, names):
                path = f"{folder}/{name}"
                try:
                    if os.stat(path).st_mode & COMPLETE:
                        found[name] = path
                except FileNotFoundError:
                    continue  # it has moved on
    return found
