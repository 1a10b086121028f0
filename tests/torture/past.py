"""Mail with a past: new messages made from one that the service has delivered. Pure.

Only the header X-Torture tells such a message from its original, and the service must deliver both.
"""

import re

from . import messages

KINDS = ("redirect", "list", "ticket", "same-id", "no-id", "imitation")
FIELD = re.compile(rb"[^ \t\n][^\n]*\n(?:[ \t][^\n]*\n)*")
QUEUE_ID = re.compile(rb"\(Postfix\)\s+(?:with \w+\s+)?id (\w+)")
# Each pass adds up to three, and Postfix takes 50 for a loop.
MAX_RECEIVED_HEADERS = 12


def is_usable(raw: bytes) -> bool:
    """Whether a fetched message came through Postfix and can pass it again."""
    return bool(messages.token_in(raw) and QUEUE_ID.search(raw)) and raw.count(b"\nReceived:") <= MAX_RECEIVED_HEADERS


def derive(kind: str, original: bytes, token: str, author: str) -> bytes:
    """A message of one of the KINDS. Its token begins with `token`."""
    header, _, body = original.replace(b"\r\n", b"\n").partition(b"\n\n")
    earlier = messages.token_in(original)
    fields = FIELD.findall(header + b"\n")
    # The author changes so that submission accepts the message, which invalidates the signatures.
    dropped = ["From:", f"{messages.HEADER}:", "DKIM-Signature:", "ARC-"]
    added = []
    if kind == "ticket":
        body = messages.body(token) + b"".join(b"> " + line for line in header.splitlines(keepends=True)) + b"\n"
        dropped += ["Subject:", "Message-ID:"]
        added += [f"Subject: [Ticket 7] {earlier}", f"Message-ID: <{token}@foreign.test>"]
    elif kind == "same-id":
        body = messages.body(token)
        fields = [field for field in fields if field.lower().startswith((b"subject:", b"message-id:"))]
    else:
        token = messages.with_body_of(token, earlier)
    if kind == "list":
        body += b"-- \nThe team list\n"
        dropped += ["Subject:", "List-Id:"]
        added += [f"Subject: [team] {earlier}", "List-Id: <team.foreign.test>"]
    elif kind == "no-id":
        fields = [field for field in fields if field.startswith(b"Subject:")]
    elif kind == "imitation":
        fields = _imitated_marks(QUEUE_ID.findall(original)[0]) + fields
    names = tuple(name.lower().encode() for name in dropped)
    kept = b"".join(field for field in fields if not field.lower().startswith(names))
    new = "".join(f"{line}\n" for line in [*added, f"From: {author}", f"{messages.HEADER}: {token}"])
    return (kept + new.encode() + b"\n" + body).replace(b"\n", b"\r\n")


def _imitated_marks(queue_id: bytes) -> list[bytes]:
    return [
        b"X-HA-Mail-Repeated: %b\n" % queue_id,
        b"x-ha-mail-repeated :\n\t%b\n" % queue_id,
        b"X-HA-Mail-Repeated-For: torture.test/other\n",
        b"X-HA-Mail-Accepted-For: other@torture.test\n",
        b"X-Note: from mx.foreign.test\n\tby mail1 (Postfix) with ESMTP id %b\n" % queue_id,
    ]
