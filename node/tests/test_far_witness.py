"""The last node of the active site. Three real replicators: a and b at that site, and f at the passive one."""

import json
import os
import shutil
import socket
import tempfile
import threading
import time

import pytest
from replicator_copies import NAME, Copy
from test_replicator_service import until

from ha_mail import daemon, files
from ha_mail.store.replicator import disk, far_witness, wire
from ha_mail.store.replicator.election import BEHIND, Role, State
from ha_mail.store.replicator.seat_store import SeatStore
from ha_mail.store.replicator.service import Service
from ha_mail.store.replicator.settings import Settings

SEATS = {"own": ["a", "b"], "other": ["b", "a"]}
# Longer than the gap that the witness tolerates, or a single stall of this process would count as silence.
UNHEARD_SECONDS = 4
WATCH_SECONDS = UNHEARD_SECONDS + 2


def give_address(service, seat):
    disk.write(f"{service.settings.vrrp}/{seat}", f"MASTER 254 {time.time():.6f}\n".encode(), durable=False)


def start(root, node):
    is_far = node == "f"
    paths = {name: f"{root}/{node}.{name}" for name in ("run", "state", "vrrp", "copies", "tunnels")}
    for path in paths.values():
        os.mkdir(path)
    for peer in set("abf") - {node}:
        os.symlink(f"{root}/{peer}.run/socket", f"{paths['tunnels']}/{peer}")
    disk.write(f"{root}/{node}/.copy", node.encode())
    site = {"mode": "passive" if is_far else "active", "epoch": 1, "standby": True, "valid_until": 1e18}
    files.replace(f"{root}/{node}.site", json.dumps(site))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    # Only b reaches a node that is no mail server, so only b can take a seat over. Its own port stands in for that.
    witnesses = [("127.0.0.1", port)] if node == "b" else []
    settings = Settings(
        *(node, {seat: ["f"] for seat in SEATS} if is_far else SEATS, port, 2, witnesses),
        members=[] if is_far else sorted(set("ab") - {node}),
        far=["a", "b"] if is_far else ["f"],
        site_state=f"{root}/{node}.site",
        mark=f"{root}/{node}/.copy",
        **paths,
    )
    if not is_far:
        SeatStore(settings, node).save({seat: State(filled=True) for seat in SEATS})
    service = Service(settings, lambda: {NAME: "own"})
    for seat, holders in SEATS.items():
        if holders[0] == node:
            give_address(service, seat)
    service.start()
    return service


def state(service, seat="own"):
    return service.seats.table.states[seat]


def role(service, seat):
    return state(service, seat).role


@pytest.fixture(name="nodes")
def fixture_nodes(monkeypatch):
    monkeypatch.setattr(far_witness, "UNHEARD_SECONDS", UNHEARD_SECONDS)
    monkeypatch.setattr(
        daemon, "spawn", lambda work, *rest: threading.Thread(target=work, args=rest, daemon=True).start()
    )
    root = tempfile.mkdtemp()  # short enough for the paths of sockets
    copies = {node: Copy(root, node) for node in "abf"}
    copies["a"].open().append("INBOX")
    services = [start(root, node) for node in "abf"]
    until(lambda: all(state(services[2], seat).complete_until for seat in SEATS))
    yield copies, *services
    for service in services:
        service.stopping.set()
    time.sleep(1.5)
    shutil.rmtree(root, ignore_errors=True)


def cut(monkeypatch, services, *pairs):
    """Refuse the heartbeats between some pairs of nodes, for as long as they are in the returned set."""
    cuts = set(pairs)
    for service in services:

        def filtered(sender, arguments, node=service.settings.node, answer=service.membership.answer):
            if {sender + node, node + sender} & cuts:
                raise wire.Unavailable("cut")
            return answer(sender, arguments)

        monkeypatch.setattr(service.membership, "answer", filtered)
    return cuts


def write(copies, service):
    copies[service.settings.node].append("INBOX")
    service.primary.enqueue(NAME, "own", compare=True)
    return time.time()


def count_messages(copy):
    return sum(name.startswith("u.") for name in os.listdir(copy.home.folder("INBOX")))


def watch(condition):
    deadline = time.monotonic() + WATCH_SECONDS
    while time.monotonic() < deadline:
        assert condition()
        time.sleep(0.1)


def test_the_last_node_goes_on_sending_and_promotes_nothing(nodes, monkeypatch):
    copies, a, b, f = nodes
    died_at = time.time()
    b.stopping.set()
    cut(monkeypatch, (a, b, f), "ab", "bf")
    until(lambda: not a.seats.connected and "b" not in a.membership.heard(time.monotonic()))
    give_address(a, "other")
    until(lambda: role(a, "other") is Role.PROMOTING)
    written_at = write(copies, a)
    until(lambda: state(f).complete_until > written_at + 1)
    assert count_messages(copies["f"]) == 2
    assert role(a, "other") is Role.PROMOTING
    # For what b may have acknowledged before it died.
    until(lambda: any(one["seat"] == "own" and one["since"] < died_at < one["until"] for one in f.replays.requests))


def test_a_node_sends_nothing_while_the_other_site_hears_its_neighbour(nodes, monkeypatch):
    copies, a, b, f = nodes
    cut(monkeypatch, (a, b, f), "ab")
    until(lambda: role(a, "own") is Role.SUSPECT and not a.seats.connected)
    written_at = write(copies, a)
    watch(lambda: count_messages(copies["f"]) == 1 and state(f).complete_until < written_at)


def test_the_other_site_returns_to_a_neighbour_that_has_taken_over_unheard(nodes, monkeypatch):
    copies, a, b, f = nodes
    until(lambda: state(b).complete_until)
    cuts = cut(monkeypatch, (a, b, f), "ab", "af", "bf")
    until(lambda: role(a, "own") is Role.SUSPECT)
    give_address(b, "own")
    until(lambda: role(b, "own") is Role.PRIMARY)
    cuts.remove("af")
    written_at = write(copies, a)
    until(lambda: state(f).complete_until > written_at)
    assert state(a).epoch < state(b).epoch
    assert state(a).weight == BEHIND
    cuts.remove("bf")
    until(lambda: b.primary.links["f"].is_in_sync("own"))
    # What only a had accepted comes back from the other site's quarantine.
    until(lambda: count_messages(copies["b"]) == 2)
    cuts.clear()
    until(lambda: role(a, "own") is Role.REPLICA and b.primary.links["a"].is_in_sync("own"))
    until(lambda: [count_messages(copy) for copy in copies.values()] == [2, 2, 2])


@pytest.mark.parametrize(
    ("answers", "now", "expected"),
    [
        (dict.fromkeys(range(11), True), 10.5, True),
        (dict.fromkeys(range(10), True), 10.5, False),
        (dict.fromkeys(range(11), True), 13, False),
        (dict.fromkeys(range(15), True) | {6: False}, 14.5, False),
        (dict.fromkeys((*range(6), *range(9, 16)), True), 15.5, False),
    ],
)
def test_the_silence_has_to_be_long_and_without_a_gap(answers, now, expected):
    witness = far_witness.FarWitness()
    for asked_at, hears_no_neighbour in answers.items():
        witness.note(asked_at, hears_no_neighbour)
    assert witness.is_alone(now) is expected
