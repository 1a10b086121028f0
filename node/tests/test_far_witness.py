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
from ha_mail.store.replicator.election import Role, State
from ha_mail.store.replicator.seat_store import SeatStore
from ha_mail.store.replicator.service import Service
from ha_mail.store.replicator.settings import Settings

SEATS = {"own": ["a", "b"], "other": ["b", "a"]}
WATCH_SECONDS = 4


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
    state = {"mode": "passive" if is_far else "active", "epoch": 1, "standby": True, "valid_until": 1e18}
    files.replace(f"{root}/{node}.site", json.dumps(state))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    settings = Settings(
        *(node, {seat: ["f"] for seat in SEATS} if is_far else SEATS, port, 2, []),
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


def role(service, seat):
    return service.seats.table.states[seat].role


@pytest.fixture(name="nodes")
def fixture_nodes(monkeypatch):
    monkeypatch.setattr(far_witness, "UNHEARD_SECONDS", 1.5)
    monkeypatch.setattr(
        daemon, "spawn", lambda work, *rest: threading.Thread(target=work, args=rest, daemon=True).start()
    )
    root = tempfile.mkdtemp()  # short enough for the paths of sockets
    copies = {node: Copy(root, node) for node in "abf"}
    copies["a"].open().append("INBOX")
    services = [start(root, node) for node in "abf"]
    until(lambda: all(state.complete_until for state in services[2].seats.table.states.values()))
    yield copies, *services
    for service in services:
        service.stopping.set()
    time.sleep(1.5)
    shutil.rmtree(root, ignore_errors=True)


def refuse_heartbeats(monkeypatch, service, senders):
    answer = service.membership.answer

    def filtered(sender, arguments):
        if sender in senders:
            raise wire.Unavailable("cut")
        return answer(sender, arguments)

    monkeypatch.setattr(service.membership, "answer", filtered)


def test_the_last_node_goes_on_sending_and_promotes_nothing(nodes, monkeypatch):
    copies, a, b, f = nodes
    b.stopping.set()
    refuse_heartbeats(monkeypatch, b, "af")
    give_address(a, "other")
    until(lambda: role(a, "own") is Role.SUSPECT)
    copies["a"].append("INBOX")
    a.primary.enqueue(NAME, "own", compare=True)
    written_at = time.time()
    until(lambda: f.seats.table.states["own"].complete_until > written_at + 1)
    assert sum(name.startswith("u.") for _, _, names in os.walk(copies["f"].root) for name in names) == 2
    assert (role(a, "own"), role(a, "other")) == (Role.PRIMARY, Role.PROMOTING)


def test_a_node_sends_nothing_while_the_other_site_hears_its_neighbour(nodes, monkeypatch):
    _copies, a, b, _f = nodes
    refuse_heartbeats(monkeypatch, a, "b")
    refuse_heartbeats(monkeypatch, b, "a")
    until(lambda: role(a, "own") is Role.SUSPECT)
    deadline = time.monotonic() + WATCH_SECONDS
    while time.monotonic() < deadline:
        assert role(a, "own") is Role.SUSPECT
        time.sleep(0.1)


@pytest.mark.parametrize(
    ("answers", "now", "expected"),
    [
        (dict.fromkeys(range(11), True), 10.5, 10),
        (dict.fromkeys(range(10), True), 10.5, None),
        (dict.fromkeys(range(11), True), 13, None),
        (dict.fromkeys(range(15), True) | {6: False}, 14.5, None),
        (dict.fromkeys((*range(6), *range(9, 16)), True), 15.5, None),
    ],
)
def test_the_silence_has_to_be_long_and_without_a_gap(answers, now, expected):
    witness = far_witness.FarWitness()
    for asked_at, hears_no_neighbour in answers.items():
        witness.note(asked_at, hears_no_neighbour)
    assert witness.witnessed_at(now) == expected
