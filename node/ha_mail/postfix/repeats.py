"""postfix-repeats: tells Postfix's LMTP client which messages it may have delivered before, over a socket from systemd (socketmap_table(5)).

Dovecot may have stored a message though Postfix never saw the answer: the connection, a node or Postfix itself died (RFC 1047). Postfix
sends such a message again without a word. The key is "QUEUE-ID DATE" of its Received header; the answer for one that comes again is a
header that says so, for Dovecot to look whether it is stored already. It comes again if

- its queue file was last touched well after it arrived: Postfix keeps the time of the next try there (qmgr(8)). Each delivery touches it too, so
  this does not count for a message that is known to be in the active queue for the first time;
- or it arrived before this Postfix was started, or before this node was frozen: another node may have replayed it meanwhile;
- or several of its recipients are the same mailbox: whoever is on two lists gets one copy.

Postfix also asks about the Received headers of earlier passes through this node. Those have usually left the queue, and
get no mark. Dovecot ignores a mark on any but the topmost one (ha_mail/delivery.py).

In doubt it comes again. Only when nothing can be known at all the answer is "try later".
"""

import asyncio
import datetime
import functools
import os
import socket
import sys
import time

from ha_mail import socketmap
from ha_mail.postfix import smtpd_restart
from ha_mail.postfix.queue_events import IN_DELETE, IN_MOVED_FROM, IN_MOVED_TO, IN_Q_OVERFLOW, QueueEvents

QUEUE = "/var/spool/postfix"
# Seconds. Both times are whole ones; Postfix waits longer before it tries again (postfix_retry_first).
TOUCHED = 3
# A pause of this process for so long means that the node was frozen. replay-journal.yml accepts a node as lost after twice this time.
FROZEN_SECONDS = 10


class History:
    """What this process has seen itself: which messages have never left the active queue, and when the node was last frozen."""

    def __init__(self, queue: str = QUEUE) -> None:
        self.first_pass: set[str] = set()
        self.updated = time.time()
        self.thawed = 0.0
        self.last_cookie = 0
        self.events = QueueEvents(queue, ("incoming", "active"), IN_MOVED_FROM | IN_MOVED_TO | IN_DELETE)
        if self.events.error:
            print(
                f"{queue} cannot be watched ({self.events.error}), so more deliveries are marked than necessary",
                file=sys.stderr,
            )

    def _apply(self, stage: str, mask: int, cookie: int, name: str) -> None:
        if mask & IN_Q_OVERFLOW:
            self.first_pass.clear()
        elif stage == "incoming" and mask & IN_MOVED_FROM:
            self.last_cookie = cookie
        elif stage == "incoming" and mask & IN_MOVED_TO and cookie == self.last_cookie:
            # A new file gets its queue id by a rename within this directory.
            self.first_pass.add(name)
        elif mask & (IN_MOVED_FROM | IN_DELETE):
            self.first_pass.discard(name)

    def update(self) -> None:
        """Take in everything that has happened up to now."""
        now = time.time()
        if now - self.updated > FROZEN_SECONDS:
            self.thawed = now
        self.updated = now
        for event in self.events.read():
            self._apply(*event)


def comes_again(queue_id: str, date: str, queue: str = QUEUE, history: History | None = None) -> bool:
    """Whether the message may have been delivered before.

    :param date: of the Received header (RFC 5322)
    :raises OSError: there is no Postfix
    """
    started = os.stat(f"{queue}/pid/master.pid").st_mtime
    if history:
        history.update()
        started = max(started, history.thawed)
    try:
        arrived = datetime.datetime.strptime(date, "%d %b %Y %H:%M:%S %z").timestamp()
        touched = os.stat(f"{queue}/active/{queue_id}").st_mtime
        retried = touched >= arrived + TOUCHED and not (history and queue_id in history.first_pass)
        return retried or started >= arrived or same_mailbox_twice(f"{queue}/active/{queue_id}")
    except FileNotFoundError:
        return is_queued(queue_id, queue)
    except (OSError, ValueError):
        return True


def is_queued(queue_id: str, queue: str) -> bool:
    """A file may leave "active" during its delivery: a reload moves it to "incoming" and back, postsuper elsewhere."""
    return any(os.path.exists(f"{queue}/{stage}/{queue_id}") for stage in ("incoming", "active", "hold", "maildrop"))


@functools.lru_cache(maxsize=1000)
def same_mailbox_twice(path: str) -> bool:
    """Whether a message in the queue has one recipient several times, reached by different addresses.

    A queue file begins with the envelope: records of a letter, a length (7 bits a byte, the lowest first) and a text. R is a recipient, D one who has
    the message already, and M begins the message itself.
    """
    recipients = []
    with open(path, "rb") as file:
        while (kind := file.read(1)) not in (b"M", b""):
            length = shift = 0
            while (byte := file.read(1)[0]) & 0x80:
                length |= (byte & 0x7F) << shift
                shift += 7
            text = file.read(length | byte << shift)
            if kind in b"RD":
                recipients.append(text.lower())
    return len(set(recipients)) < len(recipients)


def reply(key: str, queue: str = QUEUE, history: History | None = None) -> str:
    """The answer to a key, as in socketmap_table(5)."""
    queue_id, _space, date = key.partition(" ")
    if not queue_id.isalnum():
        return f"PERM expected a queue id and a date, found {key!r}"
    try:
        return (
            f"OK PREPEND X-HA-Mail-Repeated: {queue_id}" if comes_again(queue_id, date, queue, history) else "NOTFOUND "
        )
    except OSError as error:
        return f"TEMP {error}"


async def main() -> None:
    """Serve on the socket that systemd has opened."""
    history = History()

    async def lookup(key: str) -> str:
        return smtpd_restart.reply() if key == smtpd_restart.REQUEST_KEY else reply(key, history=history)

    async with await socketmap.start(socket.socket(fileno=3), lookup):
        while True:
            await asyncio.sleep(1)
            history.update()
