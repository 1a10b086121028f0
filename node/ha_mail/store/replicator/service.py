"""The service: connects the election, Dovecot's hook and the syncs. A thread that fails ends the process."""

from __future__ import annotations

import contextlib
import os
import threading
import time
from collections.abc import Callable

from ha_mail import Problem, daemon, directory_id, files
from ha_mail.store.replicator import (
    backup_api,
    delivery_api,
    disk,
    hook_api,
    peer_api,
    scrubber,
    sieve_barrier,
    wire,
)
from ha_mail.store.replicator.directory import Placement
from ha_mail.store.replicator.far import FarSite
from ha_mail.store.replicator.membership import Member, Membership
from ha_mail.store.replicator.primary import Primary
from ha_mail.store.replicator.replays import Replays
from ha_mail.store.replicator.seat_table import SeatTable
from ha_mail.store.replicator.seats import Seats
from ha_mail.store.replicator.sessions import Sessions
from ha_mail.store.replicator.settings import Settings

PLACEMENT_SECONDS = 20
DEAD_SESSIONS_SECONDS, LOGOUTS_SECONDS = 10, 1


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
        # Sessions that began under an earlier process go on using its secret.
        previous = (disk.read(f"{settings.run}/hook") or b"").decode().split()
        self.secret = previous[1] if previous[1:] else os.urandom(16).hex()
        self.sessions, site, table = Sessions(settings.run), FarSite(settings), SeatTable()
        self.replays = Replays(f"{settings.state}/replays.json", f"{settings.run}/replays.json")
        self.placement = Placement(query, self._placed)
        self.membership = Membership(settings, self._heard, site.is_linked)
        self.primary = Primary(
            table, self.membership, site=site, sessions=self.sessions, placement=self.placement, replays=self.replays
        )
        self.seats = Seats(self.primary, mark, self.secret)

    def _placed(self, mailbox: str) -> None:
        self.primary.enqueue(mailbox, self.placement.seats[mailbox], compare=True)

    def _heard(self, member: Member) -> None:
        self.seats.heard(member)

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
                    self.primary.enqueue(session.mailbox, session.seat)

    def _follow_logouts(self) -> None:
        while not self.stopping.wait(LOGOUTS_SECONDS):
            for mailbox, seat in self.sessions.take_ended():
                self.primary.session_ended(mailbox, seat)

    def start(self) -> None:
        """Start all threads."""
        servers = [
            hook_api.server(self.primary, self.seats, self.secret),
            sieve_barrier.server(self.primary),
            delivery_api.server(self.primary),
            peer_api.server(self.primary, self.seats),
            backup_api.server(self.primary),
        ]
        self.seats.start()
        for server in servers:
            daemon.spawn(server.serve_forever, None)  # without polling for a shutdown
        for work in (self.seats.run, self.seats.save, self.membership.ask_witnesses):
            daemon.spawn(work, self.stopping)
        for chore in (self._follow_directory, self._exchange_replays, self._watch_sessions, self._follow_logouts):
            daemon.spawn(chore)
        daemon.spawn(scrubber.run, self.primary, self.stopping)
        for link in self.primary.links.values():
            daemon.spawn(self.membership.beat, link.member, self.stopping)
            for work in [link.sweep] + [link.work] * link.workers:
                daemon.spawn(work, self.stopping)

    def run(self) -> None:
        """Until SIGTERM."""
        daemon.stop_on_sigterm(self.stopping)
        os.umask(0o077)
        self.start()
        self.stopping.wait()
        os._exit(0)  # every step is safe against a crash, so nothing has to be finished
