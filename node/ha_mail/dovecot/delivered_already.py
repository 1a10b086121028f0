"""delivered-already USER < MESSAGE: say "yes" if this delivery is or was stored, and "no" if it may be stored now.
The once.sieve of earlier releases passes the headers as arguments instead: USER RECIPIENT RECEIVED [MAILBOX].

Called by once.sieve for messages that may have been delivered before, unless the replicator knows (delivery_api.py).
Without an answer the message is deferred, and Postfix or the journal tries again. There is none if the mailbox cannot
be searched, if another attempt at the same delivery is under way, or if the user's mailbox is not the one that a replay
names.
The answer is a word, because an exit code would be an error in Dovecot's log.
"""

import contextlib
import fcntl
import json
import os
import re
import sqlite3
import subprocess
import sys
import time
import urllib.parse
from collections.abc import Iterator

from ha_mail import Problem, delivery, doveadm, duplicates
from ha_mail.delivery import subaddress
from ha_mail.dovecot import reservations

# Seconds for all of it; Dovecot waits for this program longer (sieve_execute_exec_timeout), on a busy machine its start takes some.
DEADLINE = 15
# After an outage all that was put off comes at once. Where all of it is searched for at once, most searches do not end in time and are begun
# again later, by as many; so half as many run as there are processors, and who has no place within WAIT seconds is put off unasked.
PLACES = "/run/lock/ha-mail-delivered-already"
WAIT = 10
# In the home directory; written by role replicator.
CATALOG = ".replication/catalog.sqlite"
ANY_MAILBOX = "-"


def parsed(received: str) -> tuple[str, str, int]:
    """Node, queue id and time of arrival (s since the epoch) from a header.

    :raises ValueError: no header of Postfix, or none with a date
    """
    # As an argument the header is unfolded. The client's EHLO name comes first, so the last "by" counts.
    folded = received if "\n" in received else re.sub(r".*\s(?=by \S+ \(Postfix)", "", received)
    found, arrived = delivery.BY_POSTFIX.search(folded), delivery.time_of(received)
    if not found or arrived is None:
        raise ValueError(f"not a Received header of Postfix: {received!r}")
    return found[1], found[2], arrived


def taken(file: int) -> bool:
    """Whether somebody else has locked an open file; if not, it is ours until it is closed."""
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    return False


@contextlib.contextmanager
def place(end: float) -> Iterator[None]:
    """Hold one of the places for a search; it ends with this process at the latest.

    :param end: until when to wait for one, in seconds of the monotonic clock
    :raises TimeoutError: none became free until then
    """
    with contextlib.ExitStack() as stack:
        files = [
            stack.enter_context(open(f"{PLACES}.{number}", "a", encoding="ascii"))
            for number in range(max(1, len(os.sched_getaffinity(0)) // 2))
        ]
        while all(taken(file.fileno()) for file in files):
            if time.monotonic() >= end:
                raise TimeoutError(f"{len(files)} other searches are under way all the time")
            time.sleep(0.2)
        yield


def question(user: str, node: str, queue_id: str, arrived: int) -> list[str]:
    """The command that asks Dovecot."""
    # The index knows all of this (mail_always_cache_fields), so only matches are opened. Without its port doveadm asks nobody else whose mailbox it is.
    return doveadm.command(
        "fetch",
        f"{delivery.FETCH_FIELDS} mailbox uid",
        "savedsince",
        str(arrived - delivery.CLOCK_SLACK_SECONDS),
        "header",
        "received",
        f"by {node} (Postfix",
        "header",
        "received",
        f"id {queue_id}",
        user=user,
        output="json",
        settings=[doveadm.LOCAL_FILES],
    )


def output(command: list[str], end: float) -> str:
    """What a command prints before a moment of the monotonic clock."""
    return subprocess.run(
        command,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        timeout=end - time.monotonic(),
        check=True,
    ).stdout


def stored_for(fetched: str, queue_id: str) -> dict[str, str]:
    """``{subaddress: evidence}`` of the recipients for which the mailbox has the message."""
    return {
        subaddress(found.recipient): f"it is stored as UID {mail.get('uid')} in {mail.get('mailbox')}"
        for mail in json.loads(fetched)
        if (found := delivery.of_fetched(mail)) and found.queue_id == queue_id
    }


def deleted_for(home: str, queue_id: str) -> dict[str, str]:
    """``{subaddress: evidence}`` of the recipients for which the mailbox once had the message."""
    path = f"{home}/{CATALOG}"
    try:
        owner = os.stat(path)
    except FileNotFoundError:
        return {}
    # SQLite may create files beside the database, which its owner must be able to write.
    user, group = os.geteuid(), os.getegid()
    os.setegid(owner.st_gid)
    os.seteuid(owner.st_uid)
    try:
        with contextlib.closing(
            sqlite3.connect(f"file:{urllib.parse.quote(path)}?mode=ro", uri=True, timeout=3)
        ) as catalog:
            rows = catalog.execute(delivery.TOMBSTONES, (f"d:{queue_id}:", f"d:{queue_id};"))
            return {subaddress(name.split(":", 2)[2]): f"it was deleted, tombstone {name}" for (name,) in rows}
    finally:
        os.seteuid(user)
        os.setegid(group)


def was_delivered(user: str, recipient: str, received: str, mailbox: str) -> bool:
    """Whether the mailbox has or had the delivery. If not, the delivery is reserved for the caller.

    Raises one of the errors that :func:`answer` catches if the message has to be deferred.
    """
    node, queue_id, arrived = parsed(received)
    begun = time.monotonic()
    with place(begun + WAIT):
        # Only the userdb, and as LMTP asks it, so that the answer comes from the same entry of the auth cache.
        home = output(
            doveadm.command("user", doveadm.user_name(user), options=["-u", "-x", "protocol=lmtp", "-f", "home"]),
            begun + DEADLINE,
        ).strip()
        if not home or (mailbox != ANY_MAILBOX and not home.endswith(f"/{mailbox}")):
            raise ValueError(f"found the home directory {home!r}, expected that of the mailbox {mailbox}")
        wanted = subaddress(recipient)

        def search() -> str:
            # In this order, because a message may be deleted in between.
            earlier = stored_for(output(question(user, node, queue_id, arrived), begun + DEADLINE), queue_id)
            return earlier.get(wanted) or deleted_for(home, queue_id).get(wanted, "")

        if evidence := reservations.find_or_reserve(home, queue_id, wanted, search):
            duplicates.report(duplicates.DELIVERY, user, queue_id, evidence)
        return bool(evidence)


def answer(user: str, recipient: str, received: str, mailbox: str = ANY_MAILBOX) -> str:
    """ "yes", "no", or nothing where it is not known."""
    try:
        return "yes" if was_delivered(user, recipient, received, mailbox) else "no"
    except (OSError, subprocess.SubprocessError, sqlite3.Error, ValueError, KeyError, Problem) as error:
        duplicates.report_deferral(user, error)
        return ""


def answer_for_message(user: str, head: bytes) -> str:
    """The same from the beginning of the message."""
    found = delivery.of_repeated(head)
    return answer(user, found.recipient, found.received, found.replayed_for or ANY_MAILBOX) if found else "no"


def main() -> None:
    """The program."""
    print(
        answer(*sys.argv[1:]) if sys.argv[2:] else answer_for_message(sys.argv[1], delivery.read_head(sys.stdin.buffer))
    )
