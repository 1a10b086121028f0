"""The service: connects the election, Dovecot's hook and the syncs. A thread that fails ends the process."""

from __future__ import annotations

import collections
import contextlib
import os
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from ha_mail import Problem, daemon, directory_id, files
from ha_mail.store.replicator import (
    backup_api,
    disk,
    hook_api,
    opening,
    peer_api,
    scrubber,
    sieve_barrier,
    stores,
    wire,
)
from ha_mail.store.replicator.directory import Placement
from ha_mail.store.replicator.election import RECEIVING, SENDING, SERVING, Role
from ha_mail.store.replicator.far import FarSite
from ha_mail.store.replicator.link import Link
from ha_mail.store.replicator.mailbox import ABSENT, Mailbox, Store
from ha_mail.store.replicator.membership import Member, Membership
from ha_mail.store.replicator.observe import Authority, observe
from ha_mail.store.replicator.replays import Replays
from ha_mail.store.replicator.replica import Reply
from ha_mail.store.replicator.seats import Seats
from ha_mail.store.replicator.sessions import Sessions
from ha_mail.store.replicator.settings import Settings
from ha_mail.store.replicator.sync import Host, Sync

PLACEMENT_SECONDS = 20
DEAD_SESSIONS_SECONDS = 10


class Service:
    """One per mail server."""

    def __init__(self, settings: Settings, query: Callable[[], dict[str, str]]) -> None:
        """:param query: returns ``{mailbox: seat}``"""
        mark = files.read_word(settings.mark)
        if not mark:
            raise Problem(
                f"{settings.mark} is not there, expected the mark of this node's mail disk. Is the disk "
                "mounted? If it is a new one, run site.yml with --tags mail_store."
            )
        directory_id.require_own(settings.root)
        self.settings, self.stopping = settings, threading.Event()
        self.instance = os.urandom(6).hex()
        # Sessions that began under an earlier process go on using its secret.
        previous = (disk.read(f"{settings.run}/hook") or b"").decode().split()
        self.secret = previous[1] if previous[1:] else os.urandom(16).hex()
        self.counters = collections.Counter[str]()
        self.store, self.sessions = Store(settings.root), Sessions(settings.run)
        self.placement = Placement(query, lambda mailbox: self.enqueue(mailbox, self.placement.seats[mailbox], True))
        self.replays = Replays(f"{settings.state}/replays.json", f"{settings.run}/replays.json")
        self.site = FarSite(settings)
        self.membership = Membership(settings, self._heard, self.site.is_linked)
        self.links = {name: Link(self, member) for name, member in self.membership.members.items()}
        self.seats = Seats(self, mark)

    def _heard(self, member: Member) -> None:
        """Most heartbeats change nothing, and can wait for the next tick."""
        if not self.seats.is_steady() or any(
            theirs.epoch != state.epoch
            or (
                state.role is Role.PRIMARY
                and seat not in self.links[member.name].ready
                and member.name in self.keepers(seat)
            )
            for seat, state in self.seats.states.items()
            if (theirs := member.states.get(seat))
        ):
            self.seats.wake.set()

    def keepers(self, seat: str) -> list[str]:
        """The nodes of both sites that keep a seat. A far node counts until it has said otherwise."""
        members = self.membership.members
        far = [name for name in self.settings.far if seat in members[name].report.get("keeps", (seat,))]
        return self.settings.keepers(seat) + far

    def targets(self, seat: str) -> list[Link]:
        """The other copies of a seat, the holders last."""
        return [self.links[name] for name in reversed(self.keepers(seat)) if name in self.links]

    def enqueue(self, mailbox: str, seat: str, compare: bool = False) -> None:
        """Have a mailbox synced if this node is its primary."""
        if seat in self.seats.states and self.seats.states[seat].role not in RECEIVING:
            for link in self.targets(seat):
                link.queue.add(mailbox, seat, compare)

    def changed(self, mailbox: str, seat: str, wait: bool) -> None:
        """Dovecot has committed a change, and answers its client when this returns."""
        if self.seats.states[seat].role in RECEIVING:
            primary = self.seats.primary_of(seat)
            if wait and primary in self.links:
                with contextlib.suppress(wire.Unavailable, wire.Failed):
                    self.links[primary].member.client.call("touched", {"mailbox": mailbox, "seat": seat}, timeout=1)
            return
        targets = self.targets(seat)
        confirmed = [link.replicate(mailbox, seat, wait) for link in targets]
        if wait and not any(confirmed):
            # The tombstones have to be on this disk at least.
            with self.store.use(mailbox) as copy, copy.locked():
                self._prepare(copy, seat, (*SERVING, Role.CLOSING))
                observe(copy, Authority.PRIMARY)

    def open(self, mailbox: str, seat: str) -> None:
        """Prepare a mailbox for sessions."""
        with self.store.use(mailbox) as copy, copy.locked():
            self._prepare(copy, seat, SERVING)

    def _prepare(self, copy: Mailbox, seat: str, roles: tuple[Role, ...]) -> None:
        state = self.seats.states[seat]
        if state.role not in roles:
            raise wire.Unavailable(f"{self.settings.node} is not the primary of {seat}")
        if self.sessions.opened(copy.name) == (seat, state.term) and copy.served:
            return

        def ask_replica(folder: str) -> Any:
            for link in reversed(self.targets(seat)):
                with contextlib.suppress(wire.Unavailable, wire.Failed):
                    if link.is_up(time.monotonic()):
                        return self.call(link, copy.name, seat, ("flags", {"folder": folder}, []))[0]
            return None

        opening.open_mailbox(copy, f"{seat} {state.floor}", ask_replica)
        self.sessions.set_opened(copy.name, seat, state.term)

    def call(self, link: Link, mailbox: str, seat: str, request: tuple[str, dict[str, Any], list[bytes]]) -> Reply:
        """Ask another copy of a mailbox, as its primary."""
        operation, arguments, contents = request
        state = self.seats.states[seat]
        if state.role not in SENDING:
            raise wire.Unavailable(f"{self.settings.node} is not the primary of {seat}")
        envelope = {"operation": operation, "mailbox": mailbox, "seat": seat, "epoch": state.epoch}
        reply = link.member.client.call("mailbox", envelope | arguments, contents)
        self.count_progress(operation)
        if link.member.far:
            self.site.throttle(operation, sum(map(len, contents + reply[1])))
        return reply

    def count_progress(self, operation: str) -> None:
        """Only transfers and comparisons count: ordinary traffic must not make a stalled catch-up look alive."""
        if operation in ("stage", "fetch", "rows"):
            self.counters["catch_up_requests"] += 1

    @contextlib.contextmanager
    def syncing(self, mailbox: str, seat: str, peer: str) -> Iterator[Sync]:
        """A sync that is ready to run."""
        with self.store.use(mailbox) as copy:
            host = Host(lambda: self._prepare(copy, seat, SENDING), lambda: self.sessions.end_mailbox(mailbox))
            sync = Sync(copy, peer, lambda *request: self.call(self.links[peer], mailbox, seat, request), host)
            try:
                yield sync
            finally:
                self.counters.update(salvaged=sync.salvaged, repaired=sync.repaired, lost=len(sync.lost))
                if sync.lost:
                    self.replays.add(os.urandom(6).hex(), seat, 0)
                if sync.salvaged or sync.repaired or sync.lost:
                    for link in self.targets(seat):
                        if link.name != peer:
                            link.queue.add(mailbox, seat, compare=True)

    def has_moved(self, mailbox: str, seat: str) -> bool:
        """Whether the directory has a mailbox at another seat."""
        if self.placement.seats.get(mailbox, seat) != seat:
            self.placement.refresh(0.2)
        return self.placement.seats.get(mailbox, seat) != seat

    def _is_on_shared_store(self, mailbox: str, peer: str) -> bool:
        """Whether migrate-store.yml has moved a mailbox back. It closes the copy before the cached list shows that."""
        if not self.settings.shared:
            return False
        # An interrupted run may have closed only the peer's copy.
        suspect = mailbox in self.links[peer].bad or stores.is_closed(f"{self.settings.root}/{mailbox}")
        return suspect and self.placement.refresh(0) and mailbox not in self.placement.seats

    def sync(self, mailbox: str, seat: str, peer: str, compare: bool) -> bool:
        """Bring one copy of a mailbox up to date; False if the mailbox belongs to another seat or store."""
        if self.has_moved(mailbox, seat) or self._is_on_shared_store(mailbox, peer):
            return False
        if not os.path.isdir(f"{self.settings.root}/{mailbox}") and self.links[peer].member.client.call(
            "tokens", {"mailboxes": [mailbox], "seat": seat}
        )[0] == [ABSENT]:
            return True
        with self.syncing(mailbox, seat, peer) as sync:
            sync.run(compare)
        return True

    def authorize(self, sender: str, mailbox: str, seat: str, epoch: tuple[int, str]) -> None:
        """Raise unless the sender may overwrite this node's copy of a mailbox."""
        state = self.seats.states.get(seat)
        if not state or state.role not in RECEIVING or state.epoch != epoch or epoch[1] != sender:
            raise wire.Unavailable(f"{self.settings.node} does not take {sender} for the primary of {seat}")
        if sender in self.settings.far and not self.site.is_linked(self.membership.members[sender].report):
            raise wire.Unavailable(f"{self.settings.node} does not follow the site of {sender}")
        if seat in self.seats.draining:
            raise wire.Unavailable(f"{self.settings.node} is still ending the sessions of {seat}")
        # An account that got another seat: its former primary may not know yet.
        served_under = self.sessions.opened(mailbox)[0]
        if served_under not in ("", seat):
            self.placement.refresh(0)
        if self.has_moved(mailbox, seat):
            raise wire.Failed(f"{self.settings.node} has {mailbox} at another seat than {seat}")
        if served_under not in ("", seat):
            self.sessions.end_mailbox(mailbox)

    def _follow_directory(self) -> None:
        while not self.stopping.wait(1):
            self.placement.refresh(PLACEMENT_SECONDS)

    def _exchange_replays(self) -> None:
        while not self.stopping.wait(0.5):
            for member in self.membership.members.values():
                if (
                    member.is_direct(time.monotonic())
                    and member.states
                    and member.report["replays"] != self.replays.digest
                ):
                    with contextlib.suppress(wire.Unavailable, wire.Failed):
                        self.replays.merge(member.client.call("replays", {}, timeout=2)[0])
            with contextlib.suppress(OSError):  # a full disk: the list is tried again, and the others have it
                self.replays.save()

    def _watch_sessions(self) -> None:
        """Notice sessions that died before they could report their last change."""
        while not self.stopping.wait(DEAD_SESSIONS_SECONDS):
            for session in self.sessions.running():
                if not session.program():
                    disk.remove(session.path)
                    self.enqueue(session.mailbox, session.seat)

    def start(self) -> None:
        """Start all threads."""
        servers = [module.server(self) for module in (hook_api, sieve_barrier, peer_api, backup_api)]
        self.seats.start()
        for target in (
            *(server.serve_forever for server in servers),
            self.seats.run,
            self.seats.save,
            self._follow_directory,
            self._exchange_replays,
            self._watch_sessions,
        ):
            daemon.spawn(target)
        daemon.spawn(self.membership.ask_witnesses, self.stopping)
        daemon.spawn(scrubber.run, self)
        for link in self.links.values():
            daemon.spawn(self.membership.beat, link.member, self.stopping)
            for target in [link.sweep] + [link.work] * link.workers:
                daemon.spawn(target)

    def run(self) -> None:
        """Until SIGTERM."""
        daemon.stop_on_sigterm(self.stopping)
        os.umask(0o077)
        self.start()
        self.stopping.wait()
        os._exit(0)  # every step is safe against a crash, so nothing has to be finished
