"""The other mailservers, as this one sees them."""

from __future__ import annotations

import collections
import contextlib
import http.client
import json
import os
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from typing import BinaryIO

from ha_mail import site
from ha_mail.postfix.journal import lost_peers, queue_file
from ha_mail.postfix.journal.archive_spool import Spool
from ha_mail.postfix.journal.departures import Departures
from ha_mail.postfix.journal.directory import account_of
from ha_mail.postfix.journal.kept import PIECE, Kept
from ha_mail.postfix.journal.links import Context, Link
from ha_mail.postfix.journal.postfix_log import REMOVED, REST
from ha_mail.postfix.journal.queue_file import Owners
from ha_mail.postfix.journal.settings import Member, Settings

# Seconds for an answer. A copy may take longer by what a slow network needs for it.
PATIENCE, BYTES_A_SECOND = 1.0, 10_000_000
FAR_TIMEOUT_SECONDS, FAR_BYTES_PER_SECOND = 1.5, 1_000_000


class Away(Exception):
    """A peer does not answer."""


class Refused(Exception):
    """It answers, and does not do it: it has no room, say."""


def _pieces(file: BinaryIO, length: int, trailer: bytes) -> Iterator[bytes]:
    for start in range(0, length, PIECE):
        piece = os.pread(file.fileno(), min(PIECE, length - start), start)
        yield piece + trailer if start + PIECE >= length else piece


class Peer:
    """One of them. Any number of threads may ask at the same time. ``known`` is a file that is there once it has ever answered."""

    def __init__(self, member: Member, settings: Settings, context: Context) -> None:
        self.member, self.settings, self.context = member, settings, context
        self.idle: list[Link] = []
        self.known = f"{settings.folder}/peers/{member.name}"
        self.lock = threading.Lock()
        self.there = False
        self.room = True
        self.far = member in settings.far

    def _timeout_seconds(self, length: int = 0) -> float:
        return FAR_TIMEOUT_SECONDS + length / FAR_BYTES_PER_SECOND if self.far else PATIENCE + length / BYTES_A_SECOND

    def _link(self) -> tuple[Link, bool]:
        """A link, and whether it was used before: the other side may have ended it."""
        with self.lock:
            if self.idle:
                return self.idle.pop(), True
        return Link(
            self.member.address, self.settings.port, self.member.fqdn, self.context(), self._timeout_seconds()
        ), False

    def ask(self, method: str, path: str, body: bytes | BinaryIO | None = None, trailer: bytes = b"") -> bytes:
        """Ask for something.

        :param trailer: follows a body that is a file
        :raises Away: no answer in time
        :raises Refused: another answer than expected
        """
        length = 0 if body is None else len(body) if isinstance(body, bytes) else os.fstat(body.fileno()).st_size
        while True:
            link, used = self._link()
            try:
                if not link.sock:
                    link.connect()
                link.sock.settimeout(self._timeout_seconds(length))
                content = body if body is None or isinstance(body, bytes) else _pieces(body, length, trailer)
                link.request(
                    method, path, content, {} if body is None else {"Content-Length": str(length + len(trailer))}
                )
                response = link.getresponse()
                said = response.read()
            except (OSError, http.client.HTTPException) as error:
                link.close()
                # An idle link that has ended says nothing about the peer; silence does.
                if used and not isinstance(error, TimeoutError):
                    continue
                self.there = False
                raise Away(f"{self.member.name}: {error or type(error).__name__}") from error
            if not self.there:
                self.there = True
                os.makedirs(os.path.dirname(self.known), exist_ok=True)
                with open(self.known, "w", encoding="ascii"):
                    pass
                lost_peers.note_answer(self.settings, self.member.name)
            if response.status >= 300:
                link.close()
                raise Refused(f"{self.member.name} answers {response.status}")
            with self.lock:
                self.idle.append(link)
            return said

    def announce(self, path: str, messages: dict[str, dict[str, str]]) -> None:
        """Post something that a peer of an earlier release does not know, and refuses.

        :raises Away: no answer in time
        """
        with contextlib.suppress(Refused):
            self.ask("POST", path, json.dumps(messages).encode())


class Copies:
    """Brings copies of accepted messages to peers, and knows which have none."""

    def __init__(
        self,
        settings: Settings,
        peers: list[Peer],
        lookup: Callable[[Iterable[str]], Owners],
        far_peers: Iterable[Peer] = (),
    ) -> None:
        self.settings, self.peers, self.lookup, self.far_peers = settings, peers, lookup, list(far_peers)
        self.queue = settings.queue
        self.kept = Kept.of(settings)
        self.spool = Spool(settings)
        self.departures = Departures(settings.postfix, self.queue, self.kept)
        # {message: when its copy was sent, and how many recipients were pending then}
        self.sent: dict[str, tuple[float, int]] = {}
        # Messages without a copy, and since when.
        self.uncopied: dict[str, float] = {}
        # Messages with a recipient that is not known as an account.
        self.outbound: set[str] = set()
        # Arriving replays of mail that was on hold, until the milter has answered.
        self.to_hold: set[str] = set()
        # For far_reporting.py: (message, the far node that took it, when if it was arriving, is it a second pass)
        self.far_attempts = collections.deque[tuple[str, str, float | None, bool]]()

    def _put(self, peers: list[Peer], name: str, file: BinaryIO, trailer: bytes) -> str:
        """The first of these peers that takes a copy; empty if none does."""
        for peer in sorted(peers, key=lambda peer: not (peer.there and peer.room)):
            # A sender must not wait for these. The comparison of each second notices their return.
            if not peer.there and (peer.far or lost_peers.is_lost(self.settings, peer.member.name)):
                continue
            try:
                peer.ask("PUT", f"/copies/{self.queue}/{name}", file, trailer)
            except Away:
                continue
            except Refused:
                peer.room = False
                continue
            peer.room = True
            return peer.member.name
        return ""

    def _copy(self, name: str, path: str, arriving: bool, near: bool) -> tuple[str, str]:
        with open(path, "rb") as file:
            message = queue_file.envelope(file.fileno())
            owners = (
                self.lookup(one.address for one in message.recipients)
                if arriving
                else self.kept.owners(self.queue, name)
            )
            if any(account_of(one.address) not in owners for one in message.recipients):
                self.outbound.add(name)
            if arriving and message.is_held_replay:
                self.to_hold.add(name)
            trailer = queue_file.trailer(owners)
            self.kept.keep_own(self.queue, name, file, trailer)
            near_name = self._put(self.peers, name, file, trailer) if near else ""
            far_name = self._put(self.far_peers, name, file, trailer)
        if self.far_peers and (arriving or far_name):
            is_second_pass = arriving and "content_filter" in message.attributes
            self.far_attempts.append((name, far_name, time.time() if arriving else None, is_second_pass))
        if near_name or (far_name and not self.peers):
            self.uncopied.pop(name, None)
            self.sent[name] = (time.monotonic(), message.pending)
        return near_name, far_name

    def bring(self, name: str, path: str, arriving: bool = False) -> str:
        """Copy a message of the queue to one peer of each site -> the name of the near one, or nothing.

        :param arriving: its recipients' owners are looked up now
        :raises FileNotFoundError: it has left the queue
        :raises Torn: it is no queue file
        """
        return self._copy(name, path, arriving, near=True)[0]

    def bring_far(self, name: str, path: str) -> None:
        """The same for the other site alone."""
        self._copy(name, path, arriving=False, near=False)

    def begun(self) -> bool:
        """Whether there ever was anybody. While mailservers are set up one after the other, the first has nobody yet."""
        return any(os.path.exists(peer.known) for peer in self.peers)

    def accept(self, name: str) -> bool:
        """A message has arrived -> whether its sender may hear that it was accepted."""
        path = f"{self.settings.postfix}/incoming/{name}"
        state = site.load(self.settings.site_state) if self.far_peers else None
        if state and state.mode is site.Mode.CLOSED:
            return False
        if self.settings.archive and self.spool.is_full():
            print(f"<4>{name} is deferred: the space for mail that waits for the archive is used up", flush=True)
            return False
        self.departures.watch(name, path)
        near_name, far_name = self._copy(name, path, arriving=True, near=True)
        accepted = self._has_enough_copies(name, state, near_name, far_name)
        if accepted and (not self.settings.archive or self._keep_for_archive(name)):
            return True
        self._withdraw(name, (near_name, far_name))
        return False

    def _keep_for_archive(self, name: str) -> bool:
        try:
            self.spool.add(self.queue, name, "accepted")
        except OSError as error:
            print(f"<3>{name} is deferred: it cannot be kept for the archive: {error}", flush=True)
            return False
        return True

    def _withdraw(self, name: str, holders: tuple[str, str]) -> None:
        """Before the sender is told to retry. If this node were lost first, a replay would deliver the message too."""
        for peer in self.peers + self.far_peers:
            if peer.member.name in holders:
                with contextlib.suppress(Away):
                    if self.settings.archive:
                        peer.announce(f"/refused/{self.queue}", {name: {}})
                    peer.announce(f"/excluded/{self.queue}", {name: {REST: REMOVED}})

    def _has_enough_copies(self, name: str, state: site.State | None, near_name: str, far_name: str) -> bool:
        if state and state.standby and not far_name:
            # A single machine has no other copy. If it is passive, senders can still turn to the active site.
            required = self.settings.far_required or (not self.peers and state.mode is site.Mode.PASSIVE)
            if required:
                return False
        if near_name or not self.begun() or lost_peers.is_alone(self.settings):
            return True
        now = time.monotonic()
        with contextlib.suppress(RuntimeError):
            if self.settings.uncopied and now - min(list(self.uncopied.values()), default=now) < self.settings.uncopied:
                self.uncopied[name] = now
                return True
        return False
