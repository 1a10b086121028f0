"""A primary whose loop is late: the real Seats, Membership and Link, stepped without threads on a simulated clock."""

# ruff: noqa: F811  (the fixtures are imported)

import os
import time

import pytest
from replicator_copies import NAME
from replicator_fixtures import pair, quick  # noqa: F401 - fixtures

from ha_mail.store.replicator import disk, election, membership
from ha_mail.store.replicator.election import Inputs, Role, State, View
from ha_mail.store.replicator.mailbox import sync_token
from ha_mail.store.replicator.service import Service
from ha_mail.store.replicator.settings import Settings


class Node:
    """The primary a, whose replica b answers every heartbeat."""

    def __init__(self, root, copies, monkeypatch):
        (self.a, b), self.now, self.weights = copies, float(int(time.time())), set()
        monkeypatch.setattr(time, "time", lambda: self.now)
        monkeypatch.setattr(time, "monotonic", lambda: self.now)
        paths = {name: f"{root}/{name}" for name in ("run", "state", "vrrp", "copies", "tunnels")}
        for path in paths.values():
            os.mkdir(path)
        disk.write(f"{self.a.root}/.copy", b"a")
        disk.write(f"{root}/vrrp/s1", b"MASTER 254 1.0")
        settings = Settings("a", {"s1": ["a", "b"]}, 0, 4, [], ["b"], mark=f"{self.a.root}/.copy", **paths)
        self.service = Service(settings, lambda: {NAME: "s1"})
        self.table, self.link = self.service.primary.table, self.service.primary.links["b"]
        self.table.states = {"s1": State(Role.PRIMARY, (1, "a"), True, True, self.now, "f", master_since=1.0)}
        self.link.member.client.call = lambda *_arguments: ([sync_token(b.home, "a")], [])

    def heartbeat(self):
        seats = {"s1": membership.encode(State(epoch=(1, "a"), filled=True))}
        self.link.member.answered_at = self.now
        report = {"instance": "b", "number": 1, "copies": {}, "seats": seats}
        self.service.membership._record(self.link.member, report, self.now, self.now)

    def run(self, *steps):
        """A number is the time until the next tick; a function is called."""
        remaining = list(steps)

        def wait(_seconds):
            if (catch_up := self.link.catch_ups.get("s1")) and not catch_up.listed:
                self.link._sweep_seat("s1", catch_up)
            self.weights.add(self.table.states["s1"].weight)
            while remaining and callable(remaining[0]):
                remaining.pop(0)()
            if not remaining:
                self.service.stopping.set()
                return
            self.now += remaining.pop(0) - 0.1
            self.heartbeat()
            self.now += 0.1

        self.heartbeat()
        self.table.wake.wait = wait
        self.service.seats.run(self.service.stopping)
        return [(job.compare, job.swept) for job in self.link.queue.jobs()]

    def write(self):
        self.a.append("INBOX")
        self.service.primary.changed(NAME, "s1", wait=False)


@pytest.fixture
def node(tmp_path, pair, monkeypatch):
    return Node(tmp_path, pair, monkeypatch)


@pytest.mark.parametrize("seconds", [1.1, 2.5])
def test_a_late_tick_keeps_the_weight_and_the_catch_up_and_a_write_stays_a_delta(node, seconds):
    before = []
    jobs = node.run(0.4, 0.4, lambda: before.append(node.link.catch_ups["s1"]), node.write, seconds, 0.4, 0.4)
    assert jobs == [(False, False)] and node.weights == {election.READY}
    assert node.link.catch_ups["s1"] is before[0] and node.link.is_in_sync("s1")


def test_a_change_that_the_hook_could_not_report_is_found_before_the_replica_counts_as_in_sync(node):
    assert node.run(0.4, 0.4, lambda: node.a.append("INBOX"), 4.5, 0.4, 0.4) == [(False, True)]
    assert node.table.states["s1"].role is Role.PRIMARY and not node.link.is_in_sync("s1")


def test_a_replica_that_has_changed_too_is_compared(node, pair):
    assert node.run(0.4, 0.4, lambda: [copy.append("INBOX") for copy in pair], 4.5, 0.4, 0.4) == [(True, True)]


def test_a_late_node_waits_longer_for_others_for_a_while(node):
    nodes = node.service.membership
    node.heartbeat()
    nodes.note_delay(node.now, 0.9)
    assert nodes.is_connected(node.now + 2) and node.link.is_up(node.now + 2.5)
    node.now += membership.DELAY_MEMORY_SECONDS
    node.heartbeat()
    assert not nodes.is_connected(node.now + 2) and not node.link.is_up(node.now + 2.5)


def test_a_primary_whose_monotonic_clock_stood_still_asks_for_the_deliveries_of_the_whole_pause():
    state = State(Role.PRIMARY, (1, "a"), own=True, filled=True, complete_until=1000, master_since=1)
    before_pause = {"b": View(State(epoch=(1, "a"), filled=True))}
    resumed = Inputs("a", ("a", "b"), 50, 1600, before_pause, master_since=1, informed_at=1000)
    assert election.step(state, resumed).complete_until == 1000


@pytest.mark.parametrize("late_seconds", [0, 2])
def test_a_replica_that_was_late_is_not_promoted_when_a_witness_answers_first_after_a_partition(node, late_seconds):
    nodes, seats, began = node.service.membership, node.service.seats, node.now
    node.table.states = {"s1": State(Role.REPLICA, (1, "b"), filled=True, floor="f")}
    nodes.note_delay(node.now, late_seconds)
    node.heartbeat()
    # It gets the address after 1.5 s. The partition ends after 2.5 s, and the next heartbeat is still to come.
    for tick in range(1, 60):
        node.now = began + tick / 20
        seats._vrrp = {"s1": ("MASTER", 1.0) if tick >= 30 else ("BACKUP", 0.0)}
        if tick >= 50:
            nodes._witnessed_at = node.now
        seats._tick(node.now)
    assert node.table.states["s1"].role is Role.PROMOTING


@pytest.mark.parametrize("behind_seconds", [0, 60, -60])
def test_a_request_covers_the_last_deliveries_by_the_clock_of_either_node(node, behind_seconds):
    nodes, seats, began, their_time = node.service.membership, node.service.seats, node.now, node.now + behind_seconds
    node.table.states = {"s1": State(Role.REPLICA, (1, "b"), filled=True, complete_until=their_time, floor="f")}
    seats._publish()
    nodes._record(node.link.member, nodes.report | {"instance": "b", "time": their_time}, began, began)
    for tick in range(1, 60):
        node.now = nodes._witnessed_at = began + tick / 20
        seats._vrrp = {"s1": ("MASTER", 1.0) if tick >= 30 else ("BACKUP", 0.0)}
        seats._tick(node.now)
    (request,) = node.service.replays.requests
    assert request["since"] < min(began, their_time) and request["until"] > max(began, their_time)
    assert request["until"] - request["since"] < 2 * abs(behind_seconds) + 25
