"""Selects and changes messages in this node's Postfix queue."""

import contextlib
import itertools
import json
import mmap
import os
import re
import subprocess
from collections.abc import Collection, Iterator, Sequence
from typing import Any

from ha_mail import Problem, commands
from ha_mail.help_desk import mailbox
from ha_mail.postfix.journal import queue_file

SPOOL = "/var/spool/postfix"
QUEUES = queue_file.STAGES
HEAD_BYTES = 16384
TIMEOUT_SECONDS = 900
POSTSUPER = {"hold": "-h", "release": "-H", "delete": "-d"}
# From vmail, as sieve-sendmail passes it on.
_REDIRECT = re.compile(
    rb"by \S+ \(Postfix, from userid 5000\)\n\s[^\n]*\nX-Sieve: [^\n]*\nX-Sieve-Redirected-From: <?([^\s<>]+)"
)
# A replay, or the second pass of a forward.
_LOCAL_HOP = re.compile(rb"by \S+ \(Postfix, from userid 0\)|from \S+ \(\S+ \[127\.0\.0\.1\]\)")

Message = dict[str, Any]


def places(queues: Sequence[str] = QUEUES) -> dict[str, tuple[str, str]]:
    """``{queue id: (queue, path)}``. Twice, because a message may move to a queue that was already read."""
    return {
        name: (queue, f"{folder}/{name}")
        for queue in (*queues, *queues)
        for folder, _folders, names in os.walk(f"{SPOOL}/{queue}")
        for name in names
    }


def redirecting_account(head: bytes) -> str:
    """The account whose filter has redirected a message on this site, from its header; or nothing.

    Only the lines above the first hop from elsewhere count, because the rest is the sender's.
    """
    for hop in re.split(rb"(?im)^Received: ", head.partition(b"\n\n")[0])[1:]:
        if redirect := _REDIRECT.match(hop):
            return re.sub(r"\+[^@]*@", "@", redirect[1].decode(errors="replace").lower())
        if not _LOCAL_HOP.match(hop):
            break
    return ""


def _head(data: mmap.mmap) -> bytes:
    head = b""
    for kind, text in itertools.dropwhile(lambda record: record[0] != b"M", queue_file.records(data)):
        if kind in (b"N", b"L"):
            head += text + b"\n" * (kind == b"N")
            if not text or len(head) > HEAD_BYTES:
                break
    return head


def origin(path: str) -> tuple[str, bool]:
    """The account that sent a message, and whether its filter did. The envelope sender proves neither."""
    with contextlib.suppress(FileNotFoundError, queue_file.Torn), open(path, "rb") as file:
        if not os.fstat(file.fileno()).st_mode & queue_file.COMPLETE:
            return "", False
        if login := queue_file.envelope(file.fileno()).attributes.get("sasl_username"):
            return login.lower(), False
        with mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as data:
            account = redirecting_account(_head(data))
        return account, bool(account)
    return "", False


def _messages() -> Iterator[Message]:
    paths = places()
    for line in commands.output("postqueue", "-j", seconds=TIMEOUT_SECONDS).splitlines():
        entry = json.loads(line, strict=False)
        if entry["queue_name"] in QUEUES:
            account, is_redirect = origin(paths[entry["queue_id"]][1]) if entry["queue_id"] in paths else ("", False)
            yield {
                "id": entry["queue_id"],
                "queue": entry["queue_name"],
                "arrived": entry["arrival_time"],
                "size": entry["message_size"],
                "sender": "" if entry["sender"] == "MAILER-DAEMON" else entry["sender"],
                "account": account,
                "is_redirect": is_redirect,
                "recipients": [one["address"] for one in entry["recipients"]],
                "reason": next((one["delay_reason"] for one in entry["recipients"] if one.get("delay_reason")), ""),
            }


def _is(address: str, names: Collection[str]) -> bool:
    return address.lower() in names or address.lower().rpartition("@")[2] in names


def matches(
    message: Message,
    domains: list[str],
    ids: Collection[str],
    *,
    account: str = "",
    sender: str = "",
    recipient: str = "",
) -> bool:
    """A message belongs to some domains if one of their accounts has sent it, or if it goes to them alone."""
    recipients = message["recipients"]
    is_for_them = bool(recipients) and all(_is(one, domains) for one in recipients)
    return (
        (not domains or _is(message["account"], domains) or is_for_them)
        and (not ids or message["id"] in ids)
        and (not account or message["account"] == account)
        and (not sender or _is(message["sender"], [sender]))
        and (not recipient or any(_is(one, [recipient]) for one in recipients))
    )


def select(shown: int, ids: list[str], queues: Sequence[str] = (), **criteria: Any) -> dict[str, Any]:
    """The ids of all that match (``known``), of those among them in these queues, and the oldest in full."""
    named = set(ids)
    known = {one["id"]: one for one in _messages() if matches(one, ids=named, **criteria)}
    chosen = sorted(
        (one for one in known.values() if not queues or one["queue"] in queues), key=lambda one: one["arrived"]
    )
    redirects = {one["id"]: one["account"] for one in chosen if one["is_redirect"]}
    return {
        "known": list(known),
        "ids": [one["id"] for one in chosen],
        "redirects": redirects,
        "messages": chosen[:shown],
    }


def _postsuper(action: str, ids: Collection[str], queues: Sequence[str]) -> int:
    """How many messages Postfix says that it has changed."""
    # To postsuper, "ALL" is no id.
    if not all(one.isalnum() and len(one) > 3 for one in ids):
        raise Problem("found a name that is no queue id.")
    command = ["postsuper", POSTSUPER[action], "-", *queues]
    try:
        done = subprocess.run(
            command, input="\n".join([*ids, ""]), capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=True
        )
    except (subprocess.SubprocessError, OSError) as error:
        raise Problem(f"{error} {getattr(error, 'stderr', '')}") from None
    return sum(map(int, re.findall(r": (\d+) messages?$", done.stderr, re.MULTILINE)))


def change(action: str, ids: list[str], queues: list[str], return_to: dict[str, str]) -> int:
    """How many messages the action has reached.

    :param return_to: ``{queue id: user}``; each is stored in that INBOX before it is deleted
    """
    if return_to:
        _postsuper("hold", return_to, ())
        for name, (_queue, path) in places(["hold"]).items():
            if name in return_to:
                with open(path, "rb") as file:
                    content = queue_file.parse_whole(file.read()).content.decode(errors="surrogateescape")
                mailbox.output(return_to[name], "save", text=content)
    count = len(places(queues).keys() & ids) if action == "retry" else _postsuper(action, ids, queues)
    for one in ids if action in ("release", "retry") else ():
        commands.output("postqueue", "-i", one)
    return count


def hold_mail_of(account: str) -> list[str]:
    """Returns the ids of all its messages that are on hold now."""
    if ids := [name for name, (_queue, path) in places(QUEUES[:-1]).items() if origin(path)[0] == account]:
        _postsuper("hold", ids, ())
    return [name for name, (_queue, path) in places(["hold"]).items() if origin(path)[0] == account]
