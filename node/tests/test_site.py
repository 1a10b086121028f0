"""The site protocol, the list of account changes, and the update of the clients' name."""

import contextlib
import dataclasses
import itertools
import json
import random

import pytest
from site_simulation import Killed, World

from ha_mail import Problem
from ha_mail.etcd import EtcdError
from ha_mail.site import Mode
from ha_mail.sites import differences, dns, membership, switch
from ha_mail.sites.store import JOINED, RECORD


@pytest.fixture(params=[False, True], ids=["manual", "witness"])
def world(request, tmp_path, monkeypatch):
    return World(tmp_path, monkeypatch, request.param)


@pytest.fixture
def manual(tmp_path, monkeypatch):
    return World(tmp_path, monkeypatch, witness=False)


@pytest.fixture
def witnessed(tmp_path, monkeypatch):
    return World(tmp_path, monkeypatch, witness=True)


def modes(world):
    return {name: node.permission.state.mode for name, node in world.nodes.items()}


def test_a_planned_switch_leaves_the_old_site_closed_after_a_boot(world):
    world.switch("b")
    world.power("a", on=True)
    world.run(60)
    assert modes(world) == {"a1": Mode.FORMER, "a2": Mode.FORMER, "b1": Mode.ACTIVE}
    with pytest.raises(Problem, match="a is not ready"):
        world.switch("a")


@pytest.mark.parametrize(("killed_after", "then"), list(itertools.product(range(14), "ab")))
def test_a_killed_switch_can_be_repeated_or_cancelled(world, killed_after, then):
    with contextlib.suppress(Killed):
        world.switch("b", killed_after=killed_after)
    world.run(40)
    then = "b" if world.open_sites() == {"b"} else then
    world.switch(then, at="a1")
    world.run(30)
    assert world.open_sites() == {then}


def test_a_planned_switch_whose_copies_do_not_arrive_is_cancelled(world):
    world.drains = False
    with pytest.raises(Problem, match="did not get the mailboxes of seat01"):
        world.switch("b")
    world.run(5)
    assert world.open_sites() == {"a"}


@pytest.mark.parametrize(("target", "message"), [("c", "expected b or a"), ("b", "no answer from a1, a2")])
def test_a_refusal_changes_nothing(manual, target, message):
    manual.cut("a", "b")
    before, lines = dict(manual.etcd["b"].keys), []
    with pytest.raises(Problem) as refusal:
        switch.Switch(manual.nodes["b1"].settings, target, switch.Options(), lines.append).run()
    assert message in " ".join([*lines, str(refusal.value)])
    assert manual.etcd["b"].keys == before


def test_a_cut_line_changes_no_mode(world):
    world.cut("a", "b")
    world.run(200)
    assert modes(world) == {"a1": Mode.ACTIVE, "a2": Mode.ACTIVE, "b1": Mode.PASSIVE}


def test_a_site_that_returns_without_the_line_stays_closed(manual):
    manual.power("a", on=False)
    manual.switch("b", confirmed=True)
    manual.cut("a", "b")
    manual.power("a", on=True)
    manual.run(100)
    assert manual.open_sites() == {"b"}


def test_a_node_that_boots_is_confirmed_by_its_neighbour_and_a_restart_needs_nobody(manual):
    manual.power("b", on=False)
    manual.nodes["a1"].boot()
    manual.run(3)
    for name in ("a1", "a2"):
        manual.nodes[name].restart()
    manual.run(60)
    assert modes(manual)["a1"] is modes(manual)["a2"] is Mode.ACTIVE


def test_a_lone_site_that_boots_opens_only_by_force(manual):
    manual.power("b", on=False)
    manual.power("a", on=True)
    manual.run(30)
    with pytest.raises(Problem, match="may have taken over"):
        manual.switch("a", at="a1")
    manual.switch("a", at="a1", force=True)
    manual.power("b", on=True)
    manual.run(30)
    assert modes(manual) == {"a1": Mode.ACTIVE, "a2": Mode.ACTIVE, "b1": Mode.PASSIVE}


def test_the_passive_site_takes_over_once_and_never_gives_back(witnessed):
    witnessed.cut("a", "b")
    witnessed.cut("a", "witness")
    witnessed.run(35)
    assert witnessed.open_sites() == {"b"}
    witnessed.cuts.clear()
    witnessed.power("b", on=False)
    witnessed.run(100)
    assert not witnessed.open_sites()


def test_stale_copies_prevent_the_takeover(witnessed):
    witnessed.replicates = False
    witnessed.run(70)
    witnessed.power("a", on=False)
    witnessed.run(60)
    assert not witnessed.open_sites()
    assert "lagged by more than 60 s" in witnessed.nodes["b1"].permission.blocked


@pytest.mark.parametrize("seed", range(25))
def test_two_sites_are_never_open_under_random_faults(world, seed):
    """World.run checks that after every step. A confirmation is given only where it is true."""
    rng = random.Random(seed)
    for _round in range(25):
        node, fault = rng.choice(list(world.nodes.values())), rng.randrange(8)
        if fault == 0:
            world.cuts ^= {frozenset(rng.sample(["a", "b", "witness"], 2))}
        elif fault == 1:
            node.power_off() if node.up else node.boot()
        elif fault == 2:
            node.frozen = not node.frozen
        elif fault == 3:
            node.restart()
        elif fault == 4:
            world.cuts.clear()
            record = node.permission.record
            if all(one.up and one.permission.record == record for one in world.nodes.values()) and world.open_sites():
                world.make_standby(dataclasses.replace(record, standby=True)) if not record.standby else None
        elif node.up:
            target = rng.choice("ab")
            truthful = world.witness or not world.is_up("b" if target == "a" else "a")
            with contextlib.suppress(Problem, EtcdError, Killed):
                world.switch(target, node.name, rng.choice([None, rng.randrange(12)]), confirmed=truthful)
        world.run(rng.choice([1, 5, 25, 40]))


def bare(world, place):
    world.etcd[place].keys.clear()
    node = world.nodes[f"{place}1"]
    (node.directory / "record").unlink()
    other = world.etcd["b" if place == "a" else "a"]
    other.put("/service/ha-mail/initialize", "7")
    other.put("/service/ha-mail/config", json.dumps({"ttl": 20, "pause": True, "slots": {"backup_ops1": {}}}))
    return dataclasses.replace(node.settings, ports={"postgresql": 5432})


def test_a_bare_site_becomes_a_standby_cluster_before_patroni_starts(manual):
    membership.initialize(bare(manual, "b"), None, first_site="b")
    config = json.loads(manual.etcd["b"].keys["/service/ha-mail/config"][0])
    assert config.pop("standby_cluster")["host"] == "a1.nodes.test,a2.nodes.test"
    assert config == {"ttl": 20, "slots": {}}
    assert JOINED in manual.etcd["b"].keys


@pytest.mark.parametrize("trouble", ["cut", "active", "own directory", "remembered"])
def test_a_bare_site_never_starts_with_a_directory_of_its_own(manual, trouble):
    place = "a" if trouble in ("active", "remembered") else "b"
    settings = bare(manual, place)
    if trouble == "remembered":
        (manual.nodes["a1"].directory / "record").write_text(manual.etcd["b"].keys[RECORD][0])
    if trouble == "cut":
        manual.cut("a", "b")
    if trouble == "own directory":
        manual.etcd[place].put("/service/ha-mail/initialize", "8")
    with pytest.raises(Problem, match="Nothing was changed"):
        membership.initialize(settings, None, first_site="")
    assert RECORD not in manual.etcd[place].keys


def test_only_the_changes_of_the_former_site_are_listed():
    def directory(**quotas):
        return {
            "accounts": [{"address": name, "quota_bytes": quota} for name, quota in quotas.items()],
            "mailboxes": [{"name": name} for name in quotas],
        }

    base = directory(same=1, changed=1, removed=1, changed_there=1, removed_there=1, both=1)
    former = directory(same=1, changed=2, changed_there=1, removed_there=1, both=2, added=1, clash=1)
    active = directory(same=1, changed=1, removed=1, changed_there=2, both=2, added_there=1, clash=2)
    assert differences.describe(base, former, active) == [
        "account added was added",
        "account changed was changed: quota_bytes is 2",
        "account clash was added; the active site has another one",
        "account removed was removed",
    ]
    assert differences.own_mailboxes(base, former) == ["added", "clash"]


def test_a_failed_command_for_dns_is_reported_and_repeated(manual, tmp_path):
    node, output = manual.nodes["a1"], tmp_path / "moved"
    command = f'echo "$SITE $NAME $ADDRESSES" >>{output}; [ $(wc -l <{output}) -gt 1 ]'
    name = dns.Name(dataclasses.replace(node.settings, dns={"command": command}), node.store("a"))
    with pytest.raises(Problem, match="exit code 1"):
        name.step(1)
    for _again in range(2):
        name.step(1)
    assert output.read_text() == "a mail.test 192.0.2.0\n" * 2


def test_the_name_is_published_again_only_when_its_settings_change(manual, tmp_path):
    node, output = manual.nodes["a1"], tmp_path / "moved"
    for ttl in (300, 300, 60):
        settings = dataclasses.replace(node.settings, dns={"command": f"echo moved >>{output}", "ttl": ttl})
        dns.Name(settings, node.store("a")).step(1)
    assert output.read_text() == "moved\n" * 2


def test_any_failed_line_fails_a_command_for_dns(manual):
    node = manual.nodes["a1"]
    with pytest.raises(Problem, match="exit code 1"):
        dns.Name(dataclasses.replace(node.settings, dns={"command": "false\ntrue"}), node.store("a")).step(1)


def test_an_update_has_defaults_for_empty_settings_and_refuses_an_alias(manual):
    given = {"server": "192.0.2.53", "key_name": "k", "key_secret": "c2VjcmV0", "ttl": None, "port": None}
    lines = dns.update_script(dataclasses.replace(manual.nodes["a1"].settings, dns=given)).splitlines()
    for line in ("server 192.0.2.53 53", "prereq nxrrset mail.test. CNAME", "update add mail.test. 60 A 192.0.2.0"):
        assert line in lines
