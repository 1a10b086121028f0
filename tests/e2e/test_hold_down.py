"""A node that pauses for 2 s loses its addresses once, and gets them back after the hold-down. Default settings."""

import concurrent.futures
import itertools
import json
import re
import time

import pytest

from tests.support import nodes
from tests.support.lab import BALANCERS, MAILSERVERS
from tests.support.lab.cluster import REJOIN_SECONDS, check_health, fail_back
from tests.support.lab.replication import all_same, seats
from tests.support.nodes import on
from tests.support.waiting import wait_for
from tests.torture.lab import Lab
from tests.torture.stalls import Stalls

HOLD_DOWN_SECONDS = 60
ADDRESSES, MAINTENANCE = "/usr/local/lib/ha-mail/vrrp-addresses", "/usr/local/lib/ha-mail/maintenance"
WAIT_FOR_RESET = """
import select, socket, sys, time
peers = {socket.create_connection((address, 993)): address for address in sys.argv[1:]}
select.select(peers, [], [], 8)
time.sleep(1)
print(*(peers[peer] for peer in select.select(peers, [], [], 0)[0]))
"""


def status(node):
    return {entry["name"]: entry for entry in json.loads(on(node, ADDRESSES, "status", check=False))}


def held_by(node):
    return {name for name, entry in status(node).items() if entry["state"] == "MASTER"}


def takeovers(since):
    """(time, address, node), in order."""
    found = []
    for node in (*BALANCERS, *MAILSERVERS):
        log = on(node, "journalctl", "--identifier=vrrp-notify", "--output=cat", f"--since=@{int(since)}")
        found += [(float(at), name, node) for name, at in re.findall(r"(\S+) MASTER priority \d+ at (\S+)", log)]
    return sorted(entry for entry in found if entry[0] >= since)


@pytest.fixture(name="pause")
def fixture_pause(tmp_path):
    lab = Lab(tmp_path)
    fail_back()
    yield lambda name: Stalls.of_node(lab.nodes[name], [(2, 0)]).finish()
    fail_back()
    wait_for(all_same, REJOIN_SECONDS, "all copies are in sync")


def test_addresses_move_once_and_fail_back_one_at_a_time(pause):
    before, began = {node: held_by(node) for node in ("lb1", "mail2")}, time.time()
    for node in before:
        pause(node)
    wait_for(lambda: "mail2 is held down" in (result := check_health()).stdout and not result.returncode, 50, "health")
    wait_for(lambda: all(held_by(node) == names for node, names in before.items()), 2 * HOLD_DOWN_SECONDS, "failback")
    moves = takeovers(began)
    for node, names in before.items():
        for name in names:
            away, back = [move for move in moves if move[1] == name]
            assert away[2] != node == back[2] and back[0] - away[0] >= HOLD_DOWN_SECONDS, moves
    returns = [at for at, name, node in moves if node == "mail2" and name in before["mail2"]]
    assert all(later - earlier > 1 for earlier, later in itertools.pairwise(returns)), moves


def test_a_node_that_is_held_down_takes_over_from_one_that_pauses_and_keeps_the_address(pause):
    everything = held_by("lb1") | held_by("lb2")
    pause("lb1")
    wait_for(lambda: any("hold_down" in entry for entry in status("lb1").values()), 30, "lb1 is held down")
    assert held_by("lb2") == everything
    began = time.time()
    pause("lb2")
    wait_for(lambda: any("hold_down" in entry for entry in status("lb2").values()), 30, "lb2 is held down")
    assert held_by("lb1") == everything
    assert sorted(move[1:] for move in takeovers(began)) == [(name, "lb1") for name in sorted(everything)]


def test_a_third_node_learns_at_once_that_its_connection_to_a_seat_has_ended(pause):
    """Without TCP keepalive, which would hide the absence of a reset."""
    name = next(name for name, holders in seats().items() if holders == ["mail2", "mail3"])
    addresses = status("mail2")[name]["address"], status("mail3")[min(held_by("mail3"))]["address"]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(on, "mail1", "python3", "-c", WAIT_FOR_RESET, *addresses)
        wait_for(lambda: "python3" in on("mail1", "ss", "-Htnp", "dst", addresses[1]), 10, "mail1 has connected")
        pause("mail2")
        assert waiting.result().split() == [addresses[0]]


def test_leaving_maintenance_does_not_wait(pause):
    names = held_by("mail2")
    pause("mail2")
    wait_for(lambda: sum("hold_down" in entry for entry in status("mail2").values()) == len(names), 40, "held down")
    try:
        on("mail2", MAINTENANCE, "enter", "drain")
        refusal = nodes.run("mail2", ADDRESSES, "failback", code=1)
        assert "this node is in maintenance" in refusal.stderr
        wait_for(lambda: not any("hold_down" in entry for entry in status("mail2").values()), 5, "no hold-down")
    finally:
        on("mail2", MAINTENANCE, "exit")
    wait_for(lambda: held_by("mail2") == names, HOLD_DOWN_SECONDS / 2, "the seats are back")
