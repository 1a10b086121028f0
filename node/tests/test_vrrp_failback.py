"""The hold-down and the claims of two nodes, with keepalived simulated from its files, on a simulated clock."""

import contextlib
import itertools
import json
import random
import socket
import threading
import types

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health import vrrp
from ha_mail import Problem, sockets
from ha_mail.cluster import hold_down, vrrp_addresses, vrrp_failback, vrrp_results
from ha_mail.cluster.vrrp_failback import Failback, Instance, Settings

SEATS, TICK = ("s1", "s2", "s3"), 0.25


class Site:
    """Node a is preferred for every seat. A handover takes one second."""

    def __init__(self, root, monkeypatch):
        self.root, self.patch, self.now = root, monkeypatch, 1000.0
        self.away, self.isolated, self.moves, self.electing_until = set(), set(), [], 0
        self.masters = {"a": set(SEATS), "b": set()}
        self.waiting_since, self.checkers = {}, {}
        clock = types.SimpleNamespace(monotonic=lambda: self.now, time=lambda: self.now + 1e9)
        monkeypatch.setattr(vrrp_failback, "time", clock)
        monkeypatch.setattr(vrrp_failback, "read_settings", lambda: self.checkers[self.node].settings)
        monkeypatch.setattr(sockets, "ask_all", self.ask_all)
        for node in "ab":
            for directory in ("vrrp", "copies", "checks"):
                (root / node / directory).mkdir(parents=True)
            for seat in SEATS:
                self.write(node, f"copies/{seat}", "0")
                self.notify(node, seat, seat in self.masters[node])
            self.start(node)
        self.run(5)

    def enter(self, node):
        self.node = node
        self.patch.setattr(vrrp_failback, "RUN", f"{self.root}/{node}")
        self.patch.setattr(vrrp_failback, "STORED", f"{self.root}/{node}/stored.json")
        self.patch.setattr(vrrp_results, "DIRECTORY", f"{self.root}/{node}/checks")

    def start(self, node):
        self.enter(node)
        instances = [Instance(seat, node == "a", ["dovecot"], True, "b" if node == "a" else "") for seat in SEATS]
        self.checkers[node] = Failback(Settings(60, instances, ["w", "b" if node == "a" else "a"], 9199))

    def ask_all(self, addresses, _question, _seconds):
        reached = [] if self.node in self.isolated else [one for one in addresses if one[0] not in self.isolated]
        return {address: b"" if address[0] in self.away else b"{}" for address in reached}

    def write(self, node, name, text):
        (self.root / node / name).write_text(text + "\n")

    def read(self, node, name):
        with contextlib.suppress(FileNotFoundError):
            return int((self.root / node / name).read_text().split()[0])
        return 0

    def notify(self, node, seat, is_master):
        (self.masters[node].add if is_master else self.masters[node].discard)(seat)
        self.write(node, f"checks/claim.{seat}", str(int(is_master)))
        self.write(node, f"vrrp/{seat}", f"{'MASTER' if is_master else 'BACKUP'} 1 {self.now}")

    def priority(self, node, seat):
        base, claim = (252, 2) if node == "a" else (204, 49)
        weights = self.read(node, "vrrp-weight") + self.read(node, f"copies/{seat}")
        weights += claim * self.read(node, f"checks/claim.{seat}") - 150 * self.read(node, "checks/dovecot")
        return max(1, base + weights)

    def vrrp(self, node, other, seat):
        hears = seat in self.masters[other] and not self.away | self.isolated
        theirs, ours = self.priority(other, seat) if hears else 0, self.priority(node, seat)
        if seat in self.masters[node] and (theirs, other) > (ours, node):
            self.notify(node, seat, False)
        if seat in self.masters[node] or theirs >= ours:
            self.waiting_since.pop((node, seat), None)
        elif self.now - self.waiting_since.setdefault((node, seat), self.now) >= 1:
            self.notify(node, seat, True)
            self.moves.append((self.now, seat, node))
            self.electing_until = self.now + 1

    def run(self, seconds):
        for _tick in range(round(seconds / TICK)):
            self.now += TICK
            for node, other in ("ab", "ba"):
                if node not in self.away:
                    for seat in SEATS:
                        self.vrrp(node, other, seat)
                    self.write(node, "copies/.electing", str(int(self.now < self.electing_until)))
                    self.enter(node)
                    self.checkers[node].tick()
        return {node: sorted(seats) for node, seats in self.masters.items() if seats and node not in self.away}

    def pause(self, node, seconds, is_noticed=True):
        self.away.add(node)
        self.run(seconds)
        self.away.discard(node)
        if is_noticed:
            self.checkers[node].state = hold_down.after_pause(self.checkers[node].state)

    def seconds_until_failback(self):
        began = self.now
        while self.run(1) != ON_A:
            assert self.now - began < 2000
        return self.now - began


ON_A, ON_B = {"a": list(SEATS)}, {"b": list(SEATS)}


@pytest.fixture
def site(tmp_path, monkeypatch):
    monkeypatch.setattr("os.fsync", lambda _descriptor: None)
    return Site(tmp_path, monkeypatch)


@pytest.mark.parametrize("is_noticed", [True, False])
def test_after_a_pause_the_seats_stay_for_the_hold_down_and_fail_back_one_at_a_time(site, is_noticed):
    site.pause("a", 2, is_noticed)
    assert site.run(59) == ON_B and len(site.moves) == 3
    assert site.run(12) == ON_A and len(site.moves) == 6
    assert all(later[0] - earlier[0] >= 2 for earlier, later in itertools.pairwise(site.moves[3:]))
    assert site.run(5) == ON_A and [site.priority("a", seat) for seat in SEATS] == [252] * 3


def test_a_node_that_keeps_stalling_gets_nothing_back(site):
    for _pause in range(8):
        site.pause("a", 2)
        site.run(18)
    assert len(site.moves) == 3


def test_each_relapse_doubles_the_hold_down_and_a_calm_time_forgets_them():
    state, waits, wall = hold_down.State(), [], 1e9
    for calm_seconds in (0, 100, 100, 100, 100, 100, hold_down.FORGET_SECONDS):
        wall += calm_seconds
        for masters in ("12", "2", ""):
            addresses = {name: hold_down.Address(name in masters, True, True) for name in "12"}
            state = hold_down.step(state, addresses, 0, wall, base_seconds=60, is_planned=False)
        waits.append(state.hold_seconds(60))
    assert waits == [60, 120, 240, 480, 960, 960, 60]


def test_a_boot_is_a_relapse_and_a_restart_of_the_checker_is_none(site):
    site.pause("a", 2)
    site.run(30)
    site.start("a")
    assert 30 < site.seconds_until_failback() < 42
    site.pause("a", 2)
    for seat in SEATS:
        site.notify("a", seat, False)
    (site.root / "a/checks/hold-down.json").unlink()
    site.start("a")
    assert 120 < site.seconds_until_failback() < 132


@pytest.mark.parametrize(("name", "bad"), [("checks/dovecot", "1 - no answer"), ("copies/s2", "-253")])
def test_the_time_counts_only_while_the_node_is_healthy_and_in_sync(site, name, bad):
    site.pause("a", 2)
    site.run(50)
    site.write("a", name, bad)
    site.run(1)
    site.write("a", name, "0")
    assert 60 < site.seconds_until_failback() < 72


@pytest.mark.parametrize("fault", ["pause", "check", "maintenance"])
def test_a_node_that_is_held_down_takes_over_at_once_and_keeps_the_seats(site, fault):
    site.pause("a", 2)
    site.run(10)
    if fault == "pause":
        site.pause("b", 20)
    else:
        site.write("b", *{"check": ("checks/dovecot", "1 - no answer"), "maintenance": ("vrrp-weight", "-250")}[fault])
    began = site.now - 20 * (fault == "pause")
    assert site.run(20) == ON_A
    assert [(at - began < 2, node) for at, _seat, node in site.moves[3:]] == [(True, "a")] * 3


def test_leaving_maintenance_does_not_wait_even_after_a_failure(site):
    site.pause("a", 2)
    site.write("a", "vrrp-weight", "-250")
    assert site.run(100) == ON_B
    site.write("a", "vrrp-weight", "0")
    assert site.seconds_until_failback() < 10


def test_an_isolated_backup_displaces_no_master(site):
    site.isolated.add("b")
    site.run(3)
    site.isolated.clear()
    assert site.run(1) == ON_A and not site.checkers["a"].state.is_held


def test_a_preferred_node_whose_link_flaps_stays_held_down(site):
    site.pause("a", 2)
    for _flap in range(4):
        site.run(17)
        site.isolated.add("a")
        site.run(3)
        site.isolated.clear()
        assert site.run(1) == ON_B and site.checkers["a"].state.is_held


def test_a_request_ends_the_hold_down_and_the_status_tells_how_long_it_takes(site):
    site.pause("a", 2)
    site.run(20)
    site.enter("a")
    assert vrrp_failback.remaining_seconds() == dict.fromkeys(SEATS, 41)
    site.write("a", f"checks/{vrrp_failback.REQUEST}", "")
    assert site.seconds_until_failback() < 10


def test_the_command_names_what_keeps_an_address_away(site, monkeypatch):
    site.write("a", "checks/dovecot", "1 - no answer")
    site.run(3)
    site.enter("a")
    monkeypatch.setattr(vrrp_addresses, "FAILBACK_TIMEOUT_SECONDS", 0)
    with pytest.raises(Problem, match="s1: the check dovecot has failed: no answer"):
        vrrp_addresses.failback()


@pytest.mark.parametrize("seed", range(3))
def test_after_any_faults_the_seats_end_on_the_preferred_node(site, seed):
    chance = random.Random(seed)
    for _fault in range(12):
        node = chance.choice("ab")
        name, bad = chance.choice(
            [("checks/dovecot", "1 - x"), ("vrrp-weight", "-250"), ("copies/s1", "-253"), ("", "")]
        )
        if name:
            site.write(node, name, bad)
            site.run(chance.uniform(0, 4))
            site.write(node, name, "0")
        else:
            site.pause(node, chance.uniform(0.5, 4), chance.random() < 0.5)
        site.run(chance.uniform(0, 5))
    site.seconds_until_failback()
    moves = len(site.moves)
    assert site.run(10) == ON_A and len(site.moves) == moves


def test_the_health_check_reads_a_hold_down():
    reports = {"a": {"instances": [{"name": "s1", "hold_down": 41}, {"name": "s2"}]}, "b": {"problems": []}}
    assert vrrp.held_down(json.loads(json.dumps(reports))) == {"s1": ("a", 41)}


def test_one_round_tells_a_running_node_from_a_frozen_and_an_absent_one():
    def answer():
        with running.accept()[0] as client:
            client.sendall(client.recv(100).upper())

    with socket.create_server(("127.0.0.1", 0)) as absent:
        closed = absent.getsockname()
    with socket.create_server(("127.0.0.1", 0)) as running, socket.create_server(("127.0.0.1", 0)) as frozen:
        threading.Thread(target=answer).start()
        addresses = [running.getsockname(), frozen.getsockname(), closed]
        assert sockets.ask_all(addresses, b"x", 1) == {addresses[0]: b"X", addresses[1]: b""}
