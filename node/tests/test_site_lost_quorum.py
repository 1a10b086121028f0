"""A site that has lost most of its nodes, with and without the other site, on the simulated sites."""

import contextlib
import random

import pytest
from site_simulation import Killed, Node, World

from ha_mail import Problem
from ha_mail.site import Mode
from ha_mail.sites import lost_quorum, membership, removal
from ha_mail.sites.settings import Site

NODES = {name: dict.fromkeys((f"{name}1", f"{name}2", f"{name}3"), "") for name in "ab"}
SITES = {name: Site(name, nodes, nodes, {"seat01": "10.0.0.201"}, ["192.0.2.1"]) for name, nodes in NODES.items()}
# Longer than a ticket and than the wait before a takeover.
LONG_SECONDS = 70


@pytest.fixture(name="world", params=["no witness", "witness lost too", "witness keeps its quorum"])
def fixture_world(request, tmp_path, monkeypatch):
    world, status = World(tmp_path, monkeypatch, request.param != "no witness", SITES, majorities=True), Node.status
    world.loses_witness = request.param == "witness lost too"
    monkeypatch.setattr(Node, "status", lambda node: status(node) | {"protocol": removal.PROTOCOL})
    for module in (removal, lost_quorum):
        monkeypatch.setattr(module, "Nodes", lambda settings: world.api(world.nodes[settings.node]))
    world.run(10)
    return world


def lose_nodes(world, own):
    for number in (1, 2):
        world.nodes[f"{own}{number}"].power_off()


def lose_all_but(world, survivor, reboots=False):
    for node in world.nodes.values():
        if node.name != survivor or reboots:
            node.power_off()
    world.witness_runs = not world.loses_witness
    if reboots:
        world.nodes[survivor].boot()
    world.run(LONG_SECONDS)


def step(world, survivor, name):
    lines, own = [], survivor[0]
    changed = lost_quorum.run(world.nodes[survivor].settings, name, [f"{own}1", f"{own}2"], lines.append)
    return " ".join(lines), changed


def recover(world, survivor):
    """As recover-quorum.yml. Returns whether a step changed something."""
    world.majorities = False  # etcd is forced
    _text, opened = step(world, survivor, lost_quorum.OPEN)
    world.run(10)
    assert world.nodes[survivor].serves(), "the seats are restored before the removal, and need an open site"
    return step(world, survivor, lost_quorum.REMOVE)[1] or opened


def stays_open_alone(world, survivor):
    for _second in range(LONG_SECONDS):
        world.run(1)
        assert world.open_sites() == {survivor[0]}
    assert world.primary(survivor[0]) is world.nodes[survivor] and world.nodes[survivor].permission.record.alone


@pytest.mark.parametrize("reboots", [False, True])
@pytest.mark.parametrize("survivor", ["a3", "b3"])
def test_the_survivor_serves_alone_and_the_other_site_returns_closed(world, survivor, reboots):
    lose_all_but(world, survivor, reboots)
    text, changed = step(world, survivor, lost_quorum.PREVIEW)
    assert not changed and ("was NOT the active site" in text) == (survivor == "b3")
    assert ("Account changes after" in text) == (survivor == "b3") and ("off for 15 minutes" in text) == world.witness
    assert recover(world, survivor)
    stays_open_alone(world, survivor)
    assert not recover(world, survivor) and "given up already" in step(world, survivor, lost_quorum.PREVIEW)[0]
    other = world.nodes[survivor].settings.other
    world.nodes[survivor].boot()
    world.witness_runs = True
    world.power(other.name, True)
    world.run(3)
    stays_open_alone(world, survivor)
    assert {world.nodes[name].permission.state.mode for name in other.nodes} == {Mode.CLOSED}


def test_a_survivor_that_has_heard_of_a_switch_announces_that_and_opens_above_it(world):
    lose_nodes(world, "a")
    world.switch("b", confirmed=True)
    world.run(10)
    lose_all_but(world, "a3")
    assert "whole time in which b has served" in step(world, "a3", lost_quorum.PREVIEW)[0]
    recover(world, "a3")
    stays_open_alone(world, "a3")
    assert world.nodes["a3"].permission.record.epoch > world.nodes["b1"].permission.record.epoch


@pytest.mark.parametrize("name", [lost_quorum.PREVIEW, lost_quorum.OPEN])
def test_a_site_that_runs_and_a_silent_survivor_are_refused(world, name):
    lose_nodes(world, "a")
    before = world.nodes["a3"].permission.record
    with pytest.raises(Problem, match="Found b1, b2, b3 of b running"):
        step(world, "a3", name)
    lose_all_but(world, "a3")
    world.nodes["a3"].frozen = True
    with pytest.raises(Problem, match="no site agent on a3"):
        step(world, "a3", name)
    assert world.nodes["a3"].permission.record == before


@pytest.mark.parametrize("seed", range(8))
def test_a_killed_recovery_is_completed_by_the_next(world, seed):
    rng = random.Random(seed)
    survivor = rng.choice(["a3", "b3"])
    lose_all_but(world, survivor, reboots=rng.random() < 0.5)
    for _kill in range(2):
        world.requests_left = rng.randrange(30)
        with contextlib.suppress(Killed):
            recover(world, survivor)
        world.requests_left = None
    recover(world, survivor)
    stays_open_alone(world, survivor)


def test_after_a_switch_the_reinstalled_site_becomes_the_standby(world):
    world.etcd["b"].put("/service/ha-mail/initialize", "1")
    lose_nodes(world, "a")
    world.run(LONG_SECONDS)
    world.switch("b", confirmed=True)
    assert world.open_sites() == {"b"}
    world.power("a", False)
    world.etcd["a"].keys.clear()
    for node in world.members("a"):
        (node.directory / "record").unlink()
        (node.directory / "closed").unlink(missing_ok=True)
        (node.data / "global/pg_control").unlink()
    world.power("a", True)
    membership.initialize(world.nodes["a1"].settings, None, "")
    world.run(20)
    assert "is the standby of b" in world.rejoin("a")[-1]
    world.run(5)
    assert "nothing is lost" in world.switch("a")[0] and world.open_sites() == {"a"}
