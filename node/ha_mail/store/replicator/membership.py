"""Heartbeats between the mail servers: each tells the others its state for every seat, and relays theirs."""

from __future__ import annotations

import dataclasses
import math
import operator
import threading
import time
from collections.abc import Callable
from typing import Any

from ha_mail import sockets
from ha_mail.store.replicator import wire
from ha_mail.store.replicator.election import Role, State, replace
from ha_mail.store.replicator.far_witness import FarWitness
from ha_mail.store.replicator.lost_members import LostMembers
from ha_mail.store.replicator.settings import Settings

HEARTBEAT_SECONDS, HEARTBEAT_TIMEOUT_SECONDS = 0.3, 2.0
# Shorter than VRRP's takeover: when the address arrives, it is already known whether the other holder is silent.
SILENCE_SECONDS = 1.0
WITNESS_PAUSE_SECONDS, WITNESS_TIMEOUT_SECONDS = 0.15, 0.3
# A node whose own loop was late adds that delay to its timeouts for a while, as in Lifeguard (Dadgar et al., 2018).
MIN_DELAY_SECONDS, MAX_DELAY_SECONDS, DELAY_MEMORY_SECONDS = 0.25, 3.0, 30
# Agents know no epochs. A mail server that is running answers within this time, also after a long pause of this node.
RECONNECT_SECONDS = 10
# A new field goes last, because nodes of an earlier release read the values by their position.
SHARED_FIELDS = (
    *("role", "epoch", "own", "filled", "complete_until", "floor", "successor", "eligible", "master_since"),
    "promotions",
)
NEVER = float("-inf")
_BLANK, _shared = State(), operator.attrgetter(*SHARED_FIELDS)

Report = dict[str, Any]  # instance, number, seats {seat: SHARED_FIELDS}, copies {seat: {node: [instance, time]}}, ...


def encode(state: State) -> list[Any]:
    """A state for a report."""
    return list(_shared(state))


def _decode(values: list[Any]) -> State:
    fields = dict(zip(SHARED_FIELDS, values, strict=False))
    return replace(_BLANK, **{**fields, "role": Role(fields["role"]), "epoch": tuple(fields["epoch"])})


@dataclasses.dataclass
class Member:
    """Another mail server. Times are on the monotonic clock."""

    name: str
    client: wire.Client
    far: bool = False  # at the other site
    report: Report = dataclasses.field(default_factory=dict)
    states: dict[str, State] = dataclasses.field(default_factory=dict)
    heard_at: float = NEVER  # on any path
    asked_at: float = NEVER
    answered_at: float = NEVER  # directly, to a request of ours
    wake: threading.Event = dataclasses.field(default_factory=threading.Event)

    def is_direct(self, now: float, seconds: float = SILENCE_SECONDS) -> bool:
        """Whether it has answered us lately."""
        return now - self.answered_at < seconds


class Membership:
    """Who answers, and what they say."""

    def __init__(
        self,
        settings: Settings,
        on_report: Callable[[Member], None],
        is_linked: Callable[[Report], bool] = lambda _report: False,
    ) -> None:
        """:param is_linked: whether the seats in the report of a far node count"""
        self.settings, self._on_report, self._is_linked = settings, on_report, is_linked
        self.members = {
            name: Member(name, wire.Client(f"{settings.tunnels}/{name}", settings.node), name in settings.far)
            for name in settings.members + settings.far
        }
        self._near = [member for member in self.members.values() if not member.far]
        self.lost = LostMembers(settings)
        self.far_witness = FarWitness()
        self.report: Report = {}
        self._lock = threading.Lock()
        # Silence counts from here: what was not heard while this process was not running says nothing about others.
        self.awake_since = time.monotonic()
        self._witnessed_at = NEVER
        self._is_connected = True
        self._disconnected_at: float | None = None
        self._reconnecting_until = NEVER
        self._delay_seconds, self._delayed_at = 0.0, NEVER
        # The wall clock when the last answered question was sent. A promotion before that time would be known here.
        self.informed_at = math.inf

    def note_delay(self, now: float, seconds: float) -> None:
        """The loop of the seats has not run for so long."""
        if seconds > SILENCE_SECONDS:
            self.awake_since = now
        if seconds > MIN_DELAY_SECONDS and min(seconds, MAX_DELAY_SECONDS) >= self.delay_seconds(now):
            self._delay_seconds, self._delayed_at = min(seconds, MAX_DELAY_SECONDS), now

    def delay_seconds(self, now: float) -> float:
        """How much longer than usual this node waits for others."""
        return self._delay_seconds * max(0.0, 1 - (now - self._delayed_at) / DELAY_MEMORY_SECONDS)

    def keepers(self, seat: str) -> list[str]:
        """The nodes of both sites that keep a seat. A far node counts until it has said otherwise."""
        far = [name for name in self.settings.far if seat in self.members[name].report.get("keeps", (seat,))]
        return self.settings.keepers(seat) + far

    def publish(self, report: Report, urgent: bool) -> None:
        """Set what the others hear from now on."""
        self.report = report
        for member in self.members.values() if urgent else ():
            member.wake.set()

    def _record(self, member: Member, report: Report, heard_at: float, asked_at: float) -> None:
        with self._lock:
            same_process = member.report.get("instance") == report["instance"]
            if report["number"] >= member.report["number"] if same_process else heard_at >= member.heard_at:
                if member.far and not self._is_linked(report):
                    member.states = {}
                elif report["seats"] != member.report.get("seats") or not member.states:
                    known = member.report["seats"] if member.states else {}
                    member.states = {
                        seat: member.states[seat] if values == known.get(seat) else _decode(values)
                        for seat, values in report["seats"].items()
                    }
                member.report = report
            member.heard_at, member.asked_at = max(member.heard_at, heard_at), max(member.asked_at, asked_at)

    def answer(self, sender: str, arguments: dict[str, Any]) -> dict[str, Any]:
        """Answer a heartbeat, as a witness too for the nodes that the sender cannot reach."""
        now = time.monotonic()
        if sender in self.members:
            self._record(self.members[sender], arguments["report"], now, NEVER)
            self._on_report(self.members[sender])
        relayed = {
            name: [member.report, now - member.asked_at]
            for name in arguments["relay"]
            if (member := self.members.get(name)) and member.is_direct(now)
        }
        return {"report": self.report, "relayed": relayed}

    def beat(self, member: Member, stopping: threading.Event) -> None:
        """Exchange reports with one node, until the service stops."""
        client = wire.Client(member.client.path, self.settings.node)
        while not stopping.is_set():
            member.wake.clear()
            asked_at, wall = time.monotonic(), time.time()
            relay = [
                other.name
                for other in self._near
                if other is not member and not other.is_direct(asked_at, 1.5 * HEARTBEAT_SECONDS)
            ]
            reaches_no_neighbour = len(relay) == len(self._near)
            if member.far and not reaches_no_neighbour:
                relay = []
            try:
                answer = client.call(
                    "heartbeat", {"report": self.report, "relay": relay}, timeout=HEARTBEAT_TIMEOUT_SECONDS
                )[0]
            except (wire.Unavailable, wire.Failed):
                now = time.monotonic()
                if not member.is_direct(now, 2 * HEARTBEAT_TIMEOUT_SECONDS + self.delay_seconds(now)):
                    member.client.abort()
            else:
                member.answered_at = time.monotonic()
                self._record(member, answer["report"], member.answered_at, asked_at)
                self.lost.note_answer(member.name)
                if member.far:
                    self.far_witness.note(asked_at, reaches_no_neighbour and not answer["relayed"])
                else:
                    for name, (report, age) in answer["relayed"].items():
                        self._record(self.members[name], report, asked_at - age, asked_at - age)
                    self.informed_at = wall
                self._on_report(member)
            member.wake.wait(HEARTBEAT_SECONDS)

    def ask_witnesses(self, stopping: threading.Event) -> None:
        """While no mail server answers, find out whether any other node does."""
        witnesses, pause_seconds = list(self.settings.witnesses), WITNESS_PAUSE_SECONDS
        while witnesses and not stopping.wait(pause_seconds):
            asked_at = time.monotonic()
            answered_at = max((member.answered_at for member in self._near), default=NEVER)
            if (pause_seconds := answered_at + 1.5 * HEARTBEAT_SECONDS - asked_at) > 0:
                continue
            pause_seconds = WITNESS_PAUSE_SECONDS
            # The last mail server of a site needs no witness, because no other one can have taken its seats.
            if self.lost.includes_all(self.settings.members) or sockets.answers(witnesses[0], WITNESS_TIMEOUT_SECONDS):
                self._witnessed_at = asked_at
                if asked_at - max(answered_at, self.awake_since) > RECONNECT_SECONDS:
                    self.informed_at = time.time()
            else:
                witnesses.append(witnesses.pop(0))

    def witnessed_at(self) -> float:
        """When this node asked the latest question that another node answered."""
        return max([self._witnessed_at, *(member.asked_at for member in self._near)])

    def is_connected(self, now: float) -> bool:
        """Whether any other node has answered lately, and since this process last was frozen."""
        last = self.witnessed_at()
        alone = not self.settings.witnesses and not self._near
        age_seconds = 0 if alone else now - last if last >= self.awake_since else math.inf
        timeout_seconds = SILENCE_SECONDS + HEARTBEAT_SECONDS
        self._is_connected = age_seconds < timeout_seconds + self.delay_seconds(now)
        # Without the delay: a partition that this node sits out has still kept the heartbeats from it.
        is_recent = age_seconds < timeout_seconds
        if not is_recent and self._disconnected_at is None:
            self._disconnected_at = now
        elif is_recent and self._disconnected_at is not None:
            # After a partition a witness may answer long before the next heartbeat reaches the node that took over.
            retry_seconds = min(now - self._disconnected_at, HEARTBEAT_TIMEOUT_SECONDS + HEARTBEAT_SECONDS)
            # A late answer is no partition. On a slow link every answer is late, and no node would ever be silent.
            if last >= self._disconnected_at:
                self._reconnecting_until = now + retry_seconds
            self._disconnected_at = None
        return self._is_connected

    def heard(self, now: float, delay_seconds: float = 0) -> dict[str, Member]:
        """The nodes of which there is a recent report."""
        since = now - SILENCE_SECONDS - delay_seconds
        return {name: member for name, member in self.members.items() if member.heard_at > since}

    def clocks(self) -> list[float]:
        """The wall clock of this node, and what those of the others show now according to their last reports."""
        with self._lock:
            return [time.time()] + [
                member.report["time"] + time.monotonic() - member.heard_at
                for member in self.members.values()
                if "time" in member.report  # an earlier release does not tell
            ]

    def silent(self, now: float) -> frozenset[str]:
        """The nodes of which nothing was heard, although this one was listening."""
        listening_since = max(self.awake_since, self._reconnecting_until)
        # This node may have been cut off since the last answer. Once that is known, only force promotes it.
        listening_until = self.witnessed_at() if self._is_connected else now
        return frozenset(
            name
            for name, member in self.members.items()
            if listening_until - max(member.heard_at, listening_since) >= SILENCE_SECONDS
        )
