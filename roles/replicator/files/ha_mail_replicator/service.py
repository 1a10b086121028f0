"""The service: hears of changes, has them copied, and compares whole seats where something may have been missed."""

from __future__ import annotations

import concurrent.futures
import itertools
import math
import os
import queue
import signal
import sys
import threading
import time
import traceback

from ha_mail import Problem, files, sockets

from ha_mail_replicator import mailboxes, seats
from ha_mail_replicator.accounts import Accounts
from ha_mail_replicator.dovecot import NO_USER, Dovecot, Failure
from ha_mail_replicator.further import Further
from ha_mail_replicator.memory import Memory
from ha_mail_replicator.peer import Peer
from ha_mail_replicator.seats import Progress, Seat
from ha_mail_replicator.settings import Settings
from ha_mail_replicator.waiting import Change

# Seconds between two looks at keepalived, and between two questions whether a peer is there.
LOOK, ASK = 0.3, 1.0
# Mailboxes that are compared at a time, for each peer; and seconds before what failed is tried again.
COMPARED, LATER = 2, 5.0
# Mailboxes that are lined up for that at once: each takes 2 kB while it waits.
BATCH = 1000
# Seconds after which a loop without work looks whether the service ends.
TURN = 1.0
# Hours after which a copy that nobody had reason to doubt is compared again.
AGAIN = 24


class Replicator:
    """All of it. Each loop runs in a thread of its own; the first that fails ends the service, which systemd then starts again."""

    def __init__(self, settings: Settings, accounts: Accounts, memory: Memory) -> None:
        self.settings, self.accounts, self.memory = settings, accounts, memory
        self.here = Dovecot(settings.dovecot)
        self.copy = files.read_word(settings.mark)
        if not self.copy:
            raise Problem(f"{settings.mark} is not there, expected the mark of this node's copy. Is the disk of the mailboxes mounted? "
                          "Where it is a new one, run site.yml with --tags mail_store.")
        self.seats = {name: Seat(name, peer, filled=memory.filled(name, self.copy) or not peer, good=not peer) for name, peer in settings.peers().items()}
        self.peers = {name: Peer(name, settings) for name in sorted(set(settings.peers().values()) - {""})}
        self.further = {name: Further(name, settings, self.seats, accounts, memory)
                        for name in sorted({name for seat in self.seats for name in settings.further.get(seat, [])})}
        self.lock = threading.Lock()
        self.different: dict[str, list[str]] = {}  # accounts whose copies differ whatever is done, and in which folders
        self.cut_off = False
        self.started = time.time()
        self.ending = threading.Event()

    # ---- changes

    def changed(self, user: str, full: bool = False) -> None:
        """Dovecot tells that a mailbox has changed."""
        if not self.accounts.known(user):
            return
        name = self.accounts.seat_of(user)
        seat = self.seats.get(name)
        if seat and seat.peer:
            self.peers[seat.peer].waiting.changed(user, full)
        elif not seat and name and seats.served(self.settings.vrrp, name)[0]:
            # Others are to have this seat, and keepalived has not heard of it yet: both need what is stored here until then.
            for holder in self.settings.seats.get(name, []):
                self._peer(holder).waiting.changed(user, full)
        for further in self.further.values():
            further.changed(user, full)

    def _peer(self, name: str) -> Peer:
        """A peer, also one with which this node shares no seat."""
        with self.lock:
            if name not in self.peers:
                peer = Peer(name, self.settings)
                self.peers = {**self.peers, name: peer}
                for thread in self._threads(peer):
                    thread.daemon = True
                    thread.start()
            return self.peers[name]

    def bring_all(self, peer: Peer) -> None:
        """Bring what comes."""
        def copy(change: Change) -> None:
            state = "" if change.full else self.memory.state(change.user, peer.name)
            self.memory.copied(change.user, peer.name, mailboxes.copy(self.here, peer.destination, change.user, state))

        while not self.ending.is_set():
            change = peer.waiting.take(TURN)
            if change:
                peer.bring(change, copy)

    def ask(self, peer: Peer) -> None:
        """Ask a peer once a second whether it is there."""
        while not self.ending.wait(ASK):
            if peer.ask():
                self.doubt_copies(peer.name)

    def bring_further(self, further: Further) -> None:
        """Keep further copies up to date."""
        while not self.ending.is_set():
            further.work(TURN)

    def ask_further(self, further: Further) -> None:
        """Who comes back may have a new disk."""
        while not self.ending.wait(ASK):
            if further.peer.ask():
                further.doubt()

    # ---- whole seats

    def compare(self, peer: Peer, name: str) -> bool:
        """Make all mailboxes of a seat the same on both nodes -> whether they are now, and nobody else has served it meanwhile."""
        seat = self.seats[name]
        losses, progress, began = seat.losses, seat.progress, time.monotonic()
        self.accounts.refresh(0)
        users = self.accounts.by_seat()[name]
        left = [user for user in users if user not in progress.same]
        seat.done, seat.of = len(users) - len(left), len(users)
        for gone in self.different.keys() - self.accounts.seats.keys():
            self.different.pop(gone, None)
        if not self.accounts.read or (peer.waiting.away and users):
            return False

        def one(user: str) -> bool:
            if self.ending.is_set() or peer.waiting.away:
                return False
            try:
                state, different = mailboxes.make_same(self.here, peer.dovecot, peer.destination, user)
            except Failure as failure:
                return failure.code == NO_USER
            self.memory.copied(user, peer.name, state)
            if different:
                self.different[user] = different
                print(f"<3>the copies of {user} on {self.settings.node} and {peer.name} differ in {', '.join(different)}", flush=True)
            else:
                self.different.pop(user, None)
                seat.done += 1
            return not different

        with concurrent.futures.ThreadPoolExecutor(COMPARED) as pool:
            batches = (left[start:start + BATCH] for start in range(0, len(left), BATCH))
            same = [user for batch in batches for user in itertools.compress(batch, pool.map(one, batch))]
        ended = time.monotonic()
        progress.add(same, began, ended)
        if same != left or seat.losses != losses:
            return False
        seat.progress = Progress()
        if progress.old(ended):
            return self.compare(peer, name)
        self.memory.fill(name, self.copy)
        seat.compared = time.time()
        seat.filled = seat.good = True
        return True

    def compare_all(self, peer: Peer) -> None:
        """Compare the seats that are in doubt, one after the other, until they are the same."""
        while not self.ending.is_set():
            try:
                name = peer.compare.get(timeout=TURN)
            except queue.Empty:
                continue
            started = time.monotonic()
            if self.compare(peer, name):
                print(f"<5>{name}: {self.seats[name].of} mailboxes are the same here and on {peer.name}, after {time.monotonic() - started:.1f} s", flush=True)
            elif not self.ending.wait(TURN if peer.waiting.away else LATER):
                peer.to_compare(name)

    def doubt(self, seat: Seat) -> None:
        """Have all of a seat compared."""
        seat.progress = Progress()
        if seat.peer:
            self.peers[seat.peer].to_compare(seat.name)

    def doubt_copies(self, *peers: str) -> None:
        """What these could not bring while they or this node were away is missing here."""
        for seat in self.seats.values():
            if seat.peer in peers and not seat.serving:
                seat.good = False
                self.doubt(seat)

    def look(self) -> None:
        """Follow keepalived: who has served a seat, and what that means for the copies."""
        for seat in self.seats.values():
            serving, since = seats.served(self.settings.vrrp, seat.name)
            if serving != seat.serving and seat.peer:
                if serving and not seat.good and since > self.started:
                    print(f"<4>{seat.name} is served here by a copy that was behind; {seat.peer} has the rest", flush=True)
                self.memory.forget(self.accounts.by_seat()[seat.name])
            if seat.follow(serving, since, time.monotonic(), self.cut_off):
                self.doubt(seat)
            seats.tell(self.settings.copies, seat.name, seat.weight())
        for further in self.further.values():
            further.look()

    def look_always(self) -> None:
        """Look three times a second, and have everything compared at the start, for changes may have gone unheard, and once a day."""
        compared = -math.inf
        while not self.ending.is_set():
            self.look()
            if time.monotonic() - compared > AGAIN * 3600:
                compared = time.monotonic()
                for seat in self.seats.values():
                    self.doubt(seat)
                for further in self.further.values():
                    further.doubt()
            self.ending.wait(LOOK)

    def alone(self) -> bool:
        """Whether none of the other nodes answers. Whoever is cut off goes on serving, but must not be copied from when the others are back."""
        for witness in list(self.settings.witnesses):
            if sockets.answers(witness, 0.3):
                # It is asked first the next time.
                self.settings.witnesses.remove(witness)
                self.settings.witnesses.insert(0, witness)
                return False
        return bool(self.settings.witnesses)

    def read_accounts(self) -> None:
        """Read the list of accounts now and then, however long the databases take."""
        while not self.ending.wait(TURN):
            self.accounts.refresh()
            # What they changed since then went to the peer of the old seat, or to nobody.
            while self.accounts.moved:
                self.changed(self.accounts.moved.pop(), full=True)

    def watch(self) -> None:
        """Find out whether this node is cut off; save what was noted; tell systemd that all is well."""
        while not self.ending.wait(TURN):
            alone = self.alone()
            if alone != self.cut_off:
                print(f"<4>{'no other node answers: this one is cut off' if alone else 'other nodes answer again'}", flush=True)
                self.cut_off = alone
                if not alone:
                    self.doubt_copies(*self.peers)
            self.memory.save()
            sockets.tell_systemd("READY=1\nWATCHDOG=1")

    # ---- all together

    def state(self) -> dict[str, object]:
        """For people, checks and metrics."""
        return {
            "node": self.settings.node, "cut_off": self.cut_off, "different": self.different,
            "peers": {name: peer.state() for name, peer in self.peers.items()},
            "further": {name: further.state() for name, further in self.further.items()},
            "seats": {seat.name: {"peer": seat.peer, "serving": seat.serving, "copy": seats.WORDS[seat.weight()],
                                  "done": seat.done, "of": seat.of, "compared": seat.compared} for seat in self.seats.values()},
        }

    def loops(self) -> list[threading.Thread]:
        """What has to run side by side."""
        found = [threading.Thread(target=self.look_always), threading.Thread(target=self.watch), threading.Thread(target=self.read_accounts)]
        found += [threading.Thread(target=loop, args=(further,)) for further in self.further.values()
                  for loop in [self.ask_further] + [self.bring_further] * COMPARED]
        return found + [thread for peer in self.peers.values() for thread in self._threads(peer)]

    def _threads(self, peer: Peer) -> list[threading.Thread]:
        """What has to run for a peer."""
        return [threading.Thread(target=loop, args=(peer,)) for loop in [self.ask, self.compare_all] + [self.bring_all] * self.settings.workers]

    def run(self) -> None:
        """Until somebody ends it."""
        def failed(what: threading.ExceptHookArgs) -> None:
            traceback.print_exception(what.exc_type, what.exc_value, what.exc_traceback)
            os._exit(1)

        threading.excepthook = failed
        signal.signal(signal.SIGTERM, lambda *_: self.ending.set())
        self.accounts.refresh(0)
        threads = self.loops()
        for thread in threads:
            thread.daemon = True
            thread.start()
        self.ending.wait()
        self.memory.save()
        sys.stdout.flush()
