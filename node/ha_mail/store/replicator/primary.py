"""What a node does for the mailboxes that it serves: opens them, and syncs their changes to the other copies."""

from __future__ import annotations

import collections
import contextlib
import functools
import os
import time
from collections.abc import Iterator
from typing import Any

from ha_mail.store.replicator import (
    index_repair,
    opening,
    scrub,
    stores,
    transfer,
    uid_blocks,
    wire,
)
from ha_mail.store.replicator.directory import Placement
from ha_mail.store.replicator.election import RECEIVING, SENDING, SERVING, Role, State
from ha_mail.store.replicator.far import FarSite
from ha_mail.store.replicator.home import Home, Named
from ha_mail.store.replicator.link import Link
from ha_mail.store.replicator.mailbox import ABSENT, Mailbox, Store, sync_token
from ha_mail.store.replicator.membership import Membership
from ha_mail.store.replicator.observe import observe_named
from ha_mail.store.replicator.replays import Replays
from ha_mail.store.replicator.seat_table import SeatTable
from ha_mail.store.replicator.sessions import Sessions
from ha_mail.store.replicator.sync import Host, Sync
from ha_mail.store.replicator.transfer import Call, Reply


class Primary:
    """For all seats; each method checks the role of this node."""

    def __init__(
        self,
        table: SeatTable,
        membership: Membership,
        *,
        site: FarSite,
        sessions: Sessions,
        placement: Placement,
        replays: Replays,
    ) -> None:
        self.settings, self.table, self.membership, self.site = membership.settings, table, membership, site
        self.sessions, self.placement, self.replays = sessions, placement, replays
        self.store, self.counters = Store(self.settings.root), collections.Counter[str]()
        self.links = {
            name: Link(member, membership, table, placement, self.sync) for name, member in membership.members.items()
        }

    def primary_of(self, seat: str) -> str:
        """The node that is primary, as far as this one knows."""
        if self.table.states[seat].role is Role.PRIMARY:
            return self.settings.node
        heard = self.membership.heard(time.monotonic())
        return next((name for name, one in heard.items() if one.states.get(seat, State()).role is Role.PRIMARY), "")

    def targets(self, seat: str) -> list[Link]:
        """The other copies of a seat, the holders last."""
        return [self.links[name] for name in reversed(self.membership.keepers(seat)) if name in self.links]

    def enqueue(self, mailbox: str, seat: str, compare: bool = False) -> None:
        """Have a mailbox synced if this node is its primary."""
        if seat in self.table.states and self.table.states[seat].role not in RECEIVING:
            for link in self.targets(seat):
                link.queue.add(mailbox, seat, compare)

    def session_ended(self, mailbox: str, seat: str) -> None:
        """Most sessions leave nothing to sync, which the stamps show without opening the catalog."""
        home = Home(f"{self.settings.root}/{mailbox}")
        if not all(sync_token(home, link.name) for link in self.targets(seat)):
            self.enqueue(mailbox, seat)

    def changed(self, mailbox: str, seat: str, wait: bool, named: Named = None) -> None:
        """Dovecot has committed a change, and answers its client when this returns."""
        if self.table.states[seat].role in RECEIVING:
            primary = self.primary_of(seat)
            if wait and primary in self.links:
                with contextlib.suppress(wire.Unavailable, wire.Failed):
                    self.links[primary].member.client.call("touched", {"mailbox": mailbox, "seat": seat}, timeout=1)
            return
        targets = self.targets(seat)
        confirmed = [link.replicate(mailbox, seat, wait, named) for link in targets]
        if wait and not any(confirmed):
            # The tombstones have to be on this disk at least.
            with self.store.use(mailbox) as copy, copy.locked():
                self._prepare(copy, seat, (*SERVING, Role.CLOSING))
                observe_named(copy, named)

    def open(self, mailbox: str, seat: str) -> None:
        """Prepare a mailbox for sessions."""
        with self.store.use(mailbox) as copy, copy.locked():
            self._prepare(copy, seat, SERVING)

    def _prepare(self, copy: Mailbox, seat: str, roles: tuple[Role, ...]) -> None:
        state = self.table.states[seat]
        if state.role not in roles:
            raise wire.Unavailable(f"{self.settings.node} is not the primary of {seat}")
        if self.sessions.opened(copy.name) == (seat, state.term) and copy.served:
            return

        def ask_replica(folder: str) -> index_repair.Theirs | None:
            return index_repair.ask(map(transfer.checked, self._copies(copy.name, seat).values()), folder)

        settings = self.settings
        block = uid_blocks.block_of(settings.node, settings.seats[seat], settings.members, settings.far)
        opening.open_mailbox(copy, uid_blocks.Promotion(seat, state.floor, state.promotions, block), ask_replica)
        self.sessions.set_opened(copy.name, seat, state.term)

    def call(self, link: Link, mailbox: str, seat: str, request: tuple[str, dict[str, Any], list[bytes]]) -> Reply:
        """Ask another copy of a mailbox, as its primary."""
        operation, arguments, contents = request
        state = self.table.states[seat]
        if not self.table.may_send(seat, state, link.member.far):
            raise wire.Unavailable(f"{self.settings.node} is not the primary of {seat}")
        envelope = {"operation": operation, "mailbox": mailbox, "seat": seat, "epoch": state.epoch}
        reply = link.member.client.call("mailbox", envelope | arguments, contents)
        self.count_progress(operation)
        if link.member.far:
            self.site.throttle(operation, sum(map(len, contents + reply[1])))
        return reply

    def _copies(self, mailbox: str, seat: str, without: str = "") -> dict[str, Call]:
        """The other copies of a mailbox, the holders first."""

        def call(link: Link, operation: str, arguments: dict[str, Any], contents: list[bytes]) -> Reply:
            if not link.is_up(time.monotonic()):
                raise wire.Unavailable(f"{link.name} is down")
            return self.call(link, mailbox, seat, (operation, arguments, contents))

        return {link.name: functools.partial(call, link) for link in self.targets(seat)[::-1] if link.name != without}

    def count_progress(self, operation: str) -> None:
        """Only transfers and comparisons count: ordinary traffic must not make a stalled catch-up look alive."""
        if operation in ("stage", "fetch", "rows"):
            self.counters["catch_up_requests"] += 1

    @contextlib.contextmanager
    def syncing(self, mailbox: str, seat: str, peer: str) -> Iterator[Sync]:
        """A sync that is ready to run."""
        with self.store.use(mailbox) as copy:
            # A suspect too has to record what the peer has confirmed, or the next sync is a comparison.
            roles = (*SENDING, Role.SUSPECT)
            host = Host(
                lambda: self._prepare(copy, seat, roles),
                lambda: self.sessions.end_mailbox(mailbox),
                lambda: self._copies(mailbox, seat, without=peer),
            )
            sync = Sync(copy, peer, lambda *request: self.call(self.links[peer], mailbox, seat, request), host)
            try:
                yield sync
            finally:
                self.counters.update(salvaged=sync.salvaged, repaired=sync.repaired, lost=len(sync.lost))
                if sync.lost:
                    self._request_replay(sync, seat)
                if sync.salvaged or sync.repaired or sync.lost:
                    for link in self.targets(seat):
                        if link.name != peer:
                            link.queue.add(mailbox, seat, compare=True)

    def _request_replay(self, sync: Sync, seat: str) -> None:
        needed = True
        try:
            with sync.mailbox.locked():
                needed = scrub.needs_replay(sync.mailbox, sync.lost, sync.recurring)
        finally:  # a disk that has lost a file may also fail to record that
            if needed:
                self.replays.add(os.urandom(6).hex(), seat, 0, sync.mailbox.name)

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

    def sync(self, mailbox: str, seat: str, peer: str, compare: bool, named: Named = None) -> bool:
        """Bring one copy of a mailbox up to date; False if the mailbox belongs to another seat or store."""
        if self.has_moved(mailbox, seat) or self._is_on_shared_store(mailbox, peer):
            return False
        if not os.path.isdir(f"{self.settings.root}/{mailbox}") and self.links[peer].member.client.call(
            "tokens", {"mailboxes": [mailbox], "seat": seat}
        )[0] == [ABSENT]:
            return True
        with self.syncing(mailbox, seat, peer) as sync:
            sync.run(compare, named)
        return True
