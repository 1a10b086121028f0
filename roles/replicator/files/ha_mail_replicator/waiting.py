"""Whose mailbox differs from its copy at one peer, as far as is known. As long as the list of accounts, and no longer."""

from __future__ import annotations

import dataclasses
import heapq
import itertools
import random
import threading
import time
from collections.abc import Callable

# Seconds before a copy that failed is tried again: doubled each time.
PAUSE, LONGEST_PAUSE = 0.5, 60.0
# Seconds by which it is told how quickly changes were copied.
WITHIN = (0.05, 0.1, 0.2, 0.5, 1.0, 5.0, 30.0)


@dataclasses.dataclass
class Change:
    """What is to be copied."""

    user: str
    since: float  # when the first change was heard of that is not at the peer
    full: bool  # compare everything: what is known of the peer's copy may be wrong
    tries: int = 0
    copying: bool = False
    again: Change | None = None  # what has changed while it was being copied


class Waiting:
    """A queue in which each account stands once, however often it changes, and is taken by one at a time."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self.clock = clock
        self.changes: dict[str, Change] = {}
        self.order: list[tuple[float, int, str]] = []  # when it is due; each account once, unless it is being copied
        self.numbers = itertools.count()
        self.news = threading.Condition()
        self.away = False  # the peer does not answer
        self.within = dict.fromkeys(WITHIN, 0)  # changes that were at the peer so soon

    def _put(self, change: Change, due: float) -> None:
        heapq.heappush(self.order, (due, next(self.numbers), change.user))
        self.news.notify()

    def changed(self, user: str, full: bool = False) -> None:
        """A mailbox has changed."""
        with self.news:
            change = self.changes.get(user)
            if change is None:
                change = self.changes[user] = Change(user, self.clock(), full)
                self._put(change, change.since)
            elif change.copying:
                change.again = change.again or Change(user, self.clock(), full)
                change = change.again
            change.full = change.full or full

    def take(self, patience: float) -> Change | None:
        """The next one that is due, or None where there is none for some seconds."""
        until = self.clock() + patience
        with self.news:
            while True:
                now = self.clock()
                if self.order and not self.away and self.order[0][0] <= now:
                    change = self.changes[heapq.heappop(self.order)[2]]
                    change.copying, change.again = True, None
                    return change
                if now >= until:
                    return None
                due = self.order[0][0] if self.order and not self.away else until
                self.news.wait(max(0.0, min(due, until) - now))

    def copied(self, change: Change) -> None:
        """It is done; what has changed meanwhile stays."""
        with self.news:
            for bound in WITHIN:
                self.within[bound] += self.clock() - change.since <= bound
            if change.again:
                self.changes[change.user] = change.again
                self._put(change.again, self.clock())
            else:
                del self.changes[change.user]

    def failed(self, change: Change) -> None:
        """It did not work: later, and then completely."""
        with self.news:
            change.copying, change.full, change.tries = False, True, change.tries + 1
            pause = min(LONGEST_PAUSE, PAUSE * 2 ** min(change.tries - 1, 20))
            # Not all at the same moment.
            self._put(change, self.clock() + pause * random.uniform(0.5, 1))

    def dropped(self, change: Change) -> None:
        """There is no such account any more."""
        with self.news:
            del self.changes[change.user]

    def reachable(self, yes: bool) -> None:
        """Whether the peer answers. When it comes back, all are due at once."""
        with self.news:
            if self.away and yes:
                self.order = [(min(due, self.clock()), number, user) for due, number, user in self.order]
                heapq.heapify(self.order)
            self.away = not yes
            self.news.notify_all()

    def age(self) -> float:
        """Seconds for which the oldest change is not at the peer."""
        with self.news:
            return max((self.clock() - change.since for change in self.changes.values()), default=0.0)
