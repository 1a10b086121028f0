"""The schedule of `make torture`."""

import itertools
from unittest import mock

import pytest

from tests.torture import exceptions, faults, schedule
from tests.torture.lab import LabError

NODES = dict.fromkeys(schedule.ALL_UNITS, ("mail1", "mail2", "mail3")) | {"haproxy": ("lb1", "lb2")}


def rounds(seed, count=40, kinds=schedule.KINDS):
    return list(itertools.islice(schedule.rounds(seed, kinds, NODES), count))


def test_the_seed_decides():
    assert rounds(1) == rounds(1) != rounds(2)


def test_every_kind_is_drawn_and_can_be_injected():
    drawn = {step.fault.kind for steps in rounds(1, 45) for step in steps}
    assert drawn == set(schedule.KINDS)
    drawn = {step.fault.kind for steps in rounds(1, 95, schedule.ALL_KINDS) for step in steps}
    assert drawn == set(schedule.ALL_KINDS) == set(faults.INJECTORS)


def test_monitoring_changes_no_ordinary_round_and_a_remedy_is_alone():
    for seed in range(20):
        mixed = rounds(seed, 72, schedule.ALL_KINDS)
        assert [steps for steps in mixed if steps[0].fault.kind in schedule.KINDS] == rounds(seed)
        assert {len(steps) for steps in mixed for step in steps if step.fault.kind in schedule.REMEDY_KINDS} == {2}


def test_the_first_minute_of_seed_1_has_only_ordinary_rounds():
    first = itertools.takewhile(lambda steps: steps[0].fault.kind in schedule.KINDS, rounds(1, 9, schedule.ALL_KINDS))
    assert sum(step.after_seconds for steps in first for step in steps) > 60


def test_a_fault_of_monitoring_excuses_nothing():
    for kind, windows in (("health-frozen", 0), ("dovecot-hung", 1)):
        assert len(exceptions.Exceptions([{"event": "fault", "kind": kind, "time": 1}]).windows) == windows


def test_kinds_can_be_restricted():
    assert {step.fault.kind for steps in rounds(1, kinds=["link-cut"]) for step in steps} == {"link-cut"}
    assert rounds(1, kinds=[]) == []


def test_each_fault_is_healed_and_no_step_needs_a_node_that_is_down():
    most_at_once = 0
    for steps in itertools.chain.from_iterable(map(rounds, range(50))):
        active = set()
        for step in steps:
            for other in active - {step.fault}:
                if other.kind in schedule.NODE_DOWN and step.fault.node:
                    assert other.node not in (step.fault.node, ""), steps
            (active.add if step.action == "inject" else active.remove)(step.fault)
            most_at_once = max(most_at_once, len(active))
        assert not active
        assert sum(step.fault.kind in schedule.DESTRUCTIVE for step in steps if step.action == "inject") <= 1
    assert most_at_once == 2


def test_a_daemon_of_monitoring_must_come_back(monkeypatch):
    monkeypatch.setattr(faults, "RESTART_SECONDS", 0)
    node, fault = mock.Mock(), schedule.Fault("prober-killed", "ops1", 0)
    injector = faults.INJECTORS[fault.kind](fault, mock.Mock(nodes={"ops1": node}), None)
    injector.inject()
    node.run.return_value = "active\n"
    injector.heal()
    node.run.return_value = "inactive\n"
    with pytest.raises(LabError, match="ha-mail-prober"):
        injector.heal()
