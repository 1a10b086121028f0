"""Further copies: on mailservers that never serve the seat.

They follow who serves it, one way. dsync settles what two sides have written; a third one that had a say could bring a message back twice.
"""

from __future__ import annotations

import threading
from collections.abc import Mapping

from ha_mail import Problem

from ha_mail_replicator import mailboxes
from ha_mail_replicator.accounts import Accounts
from ha_mail_replicator.dovecot import Dovecot, Failure
from ha_mail_replicator.memory import Memory
from ha_mail_replicator.peer import Peer
from ha_mail_replicator.seats import Seat
from ha_mail_replicator.settings import Settings
from ha_mail_replicator.waiting import Change


class Further:
    """What this node does for one mailserver with further copies."""

    def __init__(self, name: str, settings: Settings, seats: Mapping[str, Seat], accounts: Accounts, memory: Memory) -> None:
        self.peer, self.here = Peer(name, settings), Dovecot(settings.dovecot)
        self.seats = {seat.name: seat for seat in seats.values() if name in settings.further.get(seat.name, [])}
        self.accounts, self.memory = accounts, memory
        self.lock = threading.Lock()
        self.followed: set[tuple[str, float]] = set()  # seats, and since when they are served, whose mailboxes have been put into `unchecked`
        self.unchecked: set[str] = set()  # accounts to compare when no change waits
        self.last: set[str] = set()  # accounts whose further copy is left alone, for it may be the last one

    def _sends(self, user: str) -> bool:
        """Whether it is this node's copy of a mailbox that the further one follows."""
        seat = self.seats.get(self.accounts.seats.get(user, ""))
        return bool(seat and seat.serving and seat.good)

    def changed(self, user: str, full: bool) -> None:
        """A mailbox has changed."""
        if self._sends(user):
            self.peer.waiting.changed(user, full)

    def doubt(self) -> None:
        """Have all mailboxes compared."""
        with self.lock:
            self.followed = set()

    def look(self) -> None:
        """Have the mailboxes of a seat compared when this node has begun to serve it."""
        with self.lock:
            served = {(seat.name, seat.since) for seat in self.seats.values() if seat.serving and seat.good and self.accounts.read}
            if new := {name for name, _since in served - self.followed}:
                self.unchecked |= {user for user, seat in self.accounts.seats.items() if seat in new}
            self.followed = served

    def work(self, patience: float) -> None:
        """Copy one mailbox: one that has changed, or else one that is to be compared."""
        waiting = self.peer.waiting
        change = waiting.take(0)
        if not change:
            with self.lock:
                if self.unchecked and not waiting.away:
                    waiting.changed(self.unchecked.pop(), full=True)
            change = waiting.take(patience)
        if change:
            self.peer.bring(change, self._copy)

    def _copy(self, change: Change) -> None:
        user, peer = change.user, self.peer
        if not self._sends(user):
            return
        if mailboxes.unrelated(self.here, peer.dovecot, user):
            self.last.add(user)
            raise Failure("its further copy has mail of a mailbox that the holders have lost")
        self.last.discard(user)
        known = "" if change.full else self.memory.state(user, peer.name)
        state = mailboxes.copy(self.here, peer.destination, user, known, one_way=True)
        if not known and (different := mailboxes.differences(mailboxes.contents(self.here, user), mailboxes.contents(peer.dovecot, user))):
            if not change.again:
                raise Failure(f"the copies differ in {', '.join(different)}")
            # Mail has come meanwhile.
            with self.lock:
                self.unchecked.add(user)
        self.memory.copied(user, peer.name, state)

    def state(self) -> dict[str, object]:
        """For people, checks and metrics."""
        last = {self.accounts.seats.get(user, "") for user in self.last.copy() if self._sends(user)}
        return {**self.peer.state(), "unchecked": len(self.unchecked), "last": sorted(last)}


def give_back(settings: Settings, accounts: Accounts, seat: str) -> None:
    """Bring this node's further copy of a seat together with what its preferred holder has; the other holder gets it from there.

    :raises Problem: this node has no such copy, or a mailbox cannot be brought there
    """
    kept = [name for name, hosts in settings.further.items() if settings.node in hosts]
    if seat not in kept:
        raise Problem(f"found {seat!r}, expected a seat of which {settings.node} has a further copy: {', '.join(kept) or 'it has none'}.")
    here, holder = Dovecot(settings.dovecot), Peer(settings.seats[seat][0], settings)
    for user in sorted(user for user, its in accounts.ask().items() if its == seat):
        try:
            _state, different = mailboxes.make_same(here, holder.dovecot, holder.destination, user)
        except Failure as failure:
            raise Problem(f"the mailbox of {user} cannot be brought to {holder.name}: {failure}. Run this again before the replicators start.") from failure
        if different:
            raise Problem(f"the mailbox of {user} still differs from that on {holder.name} in {', '.join(different)}. "
                          "Run this again before the replicators start.")
        print(f"{user} is on {holder.name} again", flush=True)
