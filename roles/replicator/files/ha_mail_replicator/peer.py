"""Another mailserver that mailboxes are copied to."""

from __future__ import annotations

import queue
import time
from collections.abc import Callable

from ha_mail_replicator import dovecot
from ha_mail_replicator.dovecot import NO_USER, Dovecot, Failure
from ha_mail_replicator.settings import Settings
from ha_mail_replicator.waiting import Change, Waiting

# Seconds for which it may take its time to say that it is there.
ANSWER = 3.0


class Peer:
    """How it is reached, and what waits for it."""

    def __init__(self, name: str, settings: Settings) -> None:
        self.name = name
        self.socket = f"{settings.tunnels}/{name}"
        self.destination = f"tcp:{self.socket}"
        self.dovecot = Dovecot(f"{settings.tunnels}/{name}-http")
        self.waiting = Waiting()
        self.waiting.away = True  # until it has answered
        self.compare: queue.Queue[str] = queue.Queue()
        self.copied = self.failed = 0
        self.since = time.time()  # there, or away

    def ask(self) -> bool:
        """Ask whether it is there, for one that is frozen or gone would hold up all that is brought to it -> whether it has just come."""
        there = dovecot.there(self.socket, ANSWER)
        if there != self.waiting.away:
            return False
        print(f"<5>{self.name} is {'there' if there else 'away'}", flush=True)
        self.since = time.time()
        self.waiting.reachable(there)
        return there

    def to_compare(self, seat: str) -> None:
        """Have a seat compared, unless it waits for that already."""
        if seat not in self.compare.queue:
            self.compare.put(seat)

    def bring(self, change: Change, copy: Callable[[Change], None]) -> None:
        """Have one change copied; where that raises Failure, it waits for another try."""
        try:
            copy(change)
        except Failure as failure:
            if failure.code == NO_USER:
                self.waiting.dropped(change)
                return
            self.failed += 1
            self.waiting.failed(change)
            if change.tries in (3, 10):
                print(f"<4>{change.user} could not be copied to {self.name} {change.tries} times: {failure}", flush=True)
            return
        self.copied += 1
        self.waiting.copied(change)

    def state(self) -> dict[str, object]:
        """For people, checks and metrics."""
        return {"there": not self.waiting.away, "since": self.since, "waiting": len(self.waiting.changes), "oldest": round(self.waiting.age(), 3),
                "copied": self.copied, "failed": self.failed, "within": self.waiting.within}
