"""The schedule of `make torture`."""

import collections
import hashlib
import itertools
from unittest import mock

import pytest

from tests.torture import exceptions, faults, grey_faults, schedule, site_faults
from tests.torture.lab import LabError

NODES = dict.fromkeys(schedule.ALL_UNITS, ("mail1", "mail2", "mail3")) | dict.fromkeys(
    ("haproxy", "lb"), ("lb1", "lb2")
)
ONE_SITE = [kind for kind in schedule.ALL_KINDS if kind not in schedule.SITE_KINDS + schedule.QUORUM_KINDS]
DEFAULT_LAB = [kind for kind in ONE_SITE if kind not in schedule.ARCHIVE_KINDS + schedule.IMPORT_KINDS]


def rounds(seed, count=40, kinds=schedule.KINDS):
    return list(itertools.islice(schedule.rounds(seed, kinds, NODES), count))


def test_the_seed_decides():
    assert rounds(1) == rounds(1) != rounds(2)


def test_every_kind_is_drawn_and_can_be_injected():
    drawn = {step.fault.kind for steps in rounds(1, 45) for step in steps}
    assert drawn == set(schedule.KINDS)
    drawn = {step.fault.kind for steps in rounds(1, 185, ONE_SITE) for step in steps}
    assert drawn == set(ONE_SITE) == set(faults.INJECTORS | grey_faults.GREY_INJECTORS)
    drawn = {step.fault.kind for steps in rounds(1, 116, [*ONE_SITE, *schedule.SITE_KINDS]) for step in steps}
    assert drawn >= set(schedule.SITE_KINDS) == set(site_faults.SITE_INJECTORS)


def test_a_seed_keeps_its_schedule_on_a_single_site():
    """Seeds are quoted in issues and in tests/parts.yml."""
    later = schedule.CHECKER_KINDS + schedule.LMTP_KINDS + schedule.GREY_KINDS
    later += schedule.GUARD_KINDS + schedule.RELAY_KINDS + schedule.HELP_DESK_KINDS
    kinds = [kind for kind in DEFAULT_LAB if kind not in later]
    schedules = repr([rounds(seed, 60, kinds) for seed in range(5)])
    assert hashlib.sha256(schedules.encode()).hexdigest()[:16] == "292002d61599893f"


def test_a_site_fault_is_alone_and_changes_no_other_round():
    for seed in range(20):
        mixed = rounds(seed, 68, [*ONE_SITE, *schedule.SITE_KINDS])
        of_sites = [steps for steps in mixed if any(step.fault.kind in schedule.SITE_KINDS for step in steps)]
        assert {tuple(step.action for step in steps) for steps in of_sites} == {("inject", "heal")}
        assert [steps for steps in mixed if steps not in of_sites] == rounds(seed, 60, ONE_SITE)


def test_a_repeated_kind_is_dealt_that_often_before_any_comes_again():
    kinds = ["site-switch"] * 3 + ["site-frozen"]
    for seed in range(5):
        dealt = collections.Counter(steps[0].fault.kind for steps in rounds(seed, 4, kinds))
        assert dealt == {"site-switch": 3, "site-frozen": 1}


def test_monitoring_changes_no_ordinary_round_and_a_remedy_is_alone():
    for seed in range(20):
        mixed = rounds(seed, 152, ONE_SITE)
        assert [steps for steps in mixed if steps[0].fault.kind in schedule.KINDS] == rounds(seed)
        assert {len(steps) for steps in mixed for step in steps if step.fault.kind in schedule.REMEDY_KINDS} == {2}


def test_the_first_minute_of_seed_1_has_only_ordinary_rounds():
    first = itertools.takewhile(lambda steps: steps[0].fault.kind in schedule.KINDS, rounds(1, 9, DEFAULT_LAB))
    assert sum(step.after_seconds for steps in first for step in steps) > 60


def test_a_fault_of_monitoring_excuses_nothing():
    for kind, windows in (("health-frozen", 0), ("checker-frozen", 0), ("dovecot-hung", 1)):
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
