"""Identifies a delivery by the headers that its own pass through Postfix and Dovecot put on top of the message.

They end with Postfix's Received header. Everything below it is the sender's text, and may be a copy of an earlier
delivery. Within those headers a sender chooses the EHLO name and the addresses, but cannot begin a line.
"""

import datetime
import io
import re
import time
from collections.abc import Iterable, Iterator, Mapping
from typing import BinaryIO, NamedTuple

FIELD = re.compile(r"([!-9;-~]+):[ \t]*(.*\n(?:[ \t].*\n)*)")
BY_DOVECOT = re.compile(r"^[ \t]*by \S+ with LMTP", re.MULTILINE)
BY_POSTFIX = re.compile(r"^[ \t]*by (\S+) \(Postfix[^)]*\)(?:\s+with \w+)?\s+id (\w+)", re.MULTILINE)
DATE = re.compile(r";\s+\w{3}, +(\d+ \w{3} \d{4} \d\d:\d\d:\d\d [+-]\d{4})[^;]*\Z")
# A delivery that takes longer has lost its client (lmtp_data_done_timeout), and may be stored twice.
MAX_DELIVERY_SECONDS = 300
# Below queue_journal_lost_after. once.sieve asks about every delivery that is older.
UNMARKED_SECONDS = 600
# For "doveadm fetch", whose results of_fetched() reads.
FETCH_FIELDS = "hdr.received hdr.delivered-to guid"
# By how much the clocks of two nodes may differ, and more.
CLOCK_SLACK_SECONDS = 60
HEAD_BYTES = 1 << 16
# In the replicator's catalog, between "d:QUEUE-ID:" and "d:QUEUE-ID;".
TOMBSTONES = "SELECT id FROM tombstones WHERE id > ? AND id < ?"


class Delivery(NamedTuple):
    """One pass of a message to one recipient."""

    queue_id: str
    recipient: str
    received: str  # Postfix's header
    headers: Mapping[str, str]  # the first of each name above it, by the name in lower case

    @property
    def identity(self) -> tuple[str, str, str]:
        """Node, queue id and subaddress: the same for every attempt to store it in one mailbox."""
        node = BY_POSTFIX.search(self.received)
        return node[1].lower() if node else "", self.queue_id, subaddress(self.recipient)

    @property
    def replayed_for(self) -> str:
        """The only mailbox that may store it, if the queue journal sends it."""
        return self.headers.get("x-ha-mail-repeated-for", "")


def time_of(received: str) -> int | None:
    """The date of a Received header, in seconds since 1970."""
    found = DATE.search(received)
    try:
        return int(datetime.datetime.strptime(found[1], "%d %b %Y %H:%M:%S %z").timestamp()) if found else None
    except ValueError:
        return None


def subaddress(address: str) -> str:
    """What tells two deliveries of a message to one mailbox apart. The rest of the address changes with a rename."""
    return address.lower().rpartition("@")[0].partition("+")[2]


def stored_at(guid: str) -> int:
    """When Dovecot stored a message first, in seconds since 1970: bytes 4 to 7 of its GUID."""
    return int.from_bytes(bytes.fromhex(guid[8:16]), "little")


def _was_uploaded(guid: str, dovecot_received: str) -> bool:
    """A client may APPEND a changed copy with all our headers."""
    delivered_at = time_of(dovecot_received) if re.fullmatch("[0-9a-f]{32}", guid) else None
    if delivered_at is None:
        return False
    return stored_at(guid) > delivered_at + MAX_DELIVERY_SECONDS


def _of_fields(fields: Iterable[tuple[str, str]], guid: str) -> Delivery | None:
    above: dict[str, str] = {}
    for name, value in fields:
        if name == "received" and not BY_DOVECOT.search(value):
            found = BY_POSTFIX.search(value)
            if not found or not above.get("delivered-to") or _was_uploaded(guid, above.get("received", "")):
                return None
            return Delivery(found[2], above["delivered-to"].lower(), value.strip(), above)
        above.setdefault(name, value.strip())
    return None


def _fields(head: bytes) -> Iterator[tuple[str, str]]:
    text, position = head.decode(errors="replace"), 0
    while field := FIELD.match(text, position):
        yield field[1].lower(), field[2]
        position = field.end()


def of_message(head: bytes, guid: str = "") -> Delivery | None:
    """The delivery that the beginning of a message names, if any. ``guid`` is that of a stored message."""
    return _of_fields(_fields(head), guid)


def of_repeated(head: bytes) -> Delivery | None:
    """The delivery if it may have been stored before. Only a mark on its own pass through Postfix counts.

    An old one needs no mark: a paused virtual machine does not know that its queue was replayed meanwhile.
    """
    found = of_message(head)
    if not found or found.headers.get("x-ha-mail-repeated") == found.queue_id:
        return found
    arrived = time_of(found.received)
    return found if arrived is not None and time.time() - arrived >= UNMARKED_SECONDS else None


def read_head(stream: BinaryIO | io.BufferedIOBase) -> bytes:
    """The beginning of a message from Sieve. Dovecot takes input that is left unread for a failure."""
    head = stream.read(HEAD_BYTES)
    while stream.read(HEAD_BYTES):
        pass
    return head


def redirect_chain(head: bytes, sieve_uid: int) -> list[Delivery]:
    """The delivery, and the earlier ones from which our own Sieve redirected it, the latest first."""
    fields, chain = _fields(head), list[Delivery]()
    while found := _of_fields(fields, ""):
        # In a vacation reply, the user's text follows From.
        if chain and ("from" in found.headers or "x-sieve-redirected-from" not in found.headers):
            break
        chain.append(found)
        if not re.match(rf"by \S+ \(Postfix, from userid {sieve_uid}\)", found.received):
            break
    return chain


def of_fetched(mail: Mapping[str, str]) -> Delivery | None:
    """The same from FETCH_FIELDS, where doveadm has joined the headers of one name with line feeds."""
    received = [("received", value) for value in re.split(r"\n(?![ \t])", mail["hdr.received"])]
    return _of_fields([("delivered-to", mail["hdr.delivered-to"].partition("\n")[0]), *received], mail.get("guid", ""))
