"""Who has which seat."""

from __future__ import annotations

import collections
import threading
import time
from collections.abc import Callable

from ha_mail import Problem

# Seconds: for which the list counts as new, and after which somebody unknown is looked for again.
FRESH, AGAIN = 20, 1
# Where others than those in the list have mailboxes too, each of their changes has it read anew: no more than this part of the time.
PART = 0.05
# Unknown names that are kept until the list is read again.
STRANGERS = 10_000


class Accounts:
    """A list that is read anew now and then. While nobody can be asked, the old one counts."""

    def __init__(self, ask: Callable[[], dict[str, str]], arriving: bool = False) -> None:
        """
        :param ask: returns ``{account: seat}``
        :param arriving: whether mailboxes come into the list with all their mail, while people use them
        """
        self.ask, self.arriving = ask, arriving
        self.lock = threading.Lock()
        self.seats: dict[str, str] = {}
        self.moved: set[str] = set()  # who got another seat, or has arrived; for the caller to empty
        self.strangers: set[str] = set()  # whose mailbox has changed, and who is not in the list
        self.took = 0.0
        self.read = self.silent = False
        self.at = -float(FRESH)

    def refresh(self, after: float = FRESH) -> None:
        """Read the list, unless that was done a moment ago."""
        with self.lock:
            began = time.monotonic()
            strangers = self.strangers.copy()
            if began - self.at < (min(after, max(AGAIN, self.took / PART)) if strangers else after):
                return
            try:
                seats = self.ask()
                self.moved |= {user for user, seat in seats.items() if self.seats.get(user, "" if self.arriving and self.read else seat) != seat}
                self.seats = seats
                self.moved |= strangers & seats.keys()
                self.strangers -= strangers
                self.read, self.silent = True, False
            except Problem as problem:
                if not self.silent:
                    print(f"<4>accounts that are new wait, for {problem}", flush=True)
                self.silent = True
            self.at = time.monotonic()
            self.took = self.at - began

    def known(self, user: str) -> bool:
        """Whether somebody is in the list, without waiting for a database. If he is in the next one, he counts as moved."""
        if user in self.seats:
            return True
        if len(self.strangers) < STRANGERS:
            self.strangers.add(user)
        return False

    def seat_of(self, user: str) -> str:
        """Somebody's seat, or nothing where he has no account."""
        if user not in self.seats:
            self.refresh(max(AGAIN, self.took / PART))
        return self.seats.get(user, "")

    def by_seat(self) -> dict[str, list[str]]:
        """{seat: its accounts}."""
        found = collections.defaultdict(list)
        for user, seat in sorted(self.seats.items()):
            found[seat].append(user)
        return found
