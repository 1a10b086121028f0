"""The grey failures of `make torture`: their rounds, their exceptions, and where a bit flips."""

import itertools
import os
import random
from unittest import mock

import pytest

from tests.torture import flips, messages, report, run, schedule, seats, verdict
from tests.torture.lab import LabError

NODES = dict.fromkeys(schedule.ALL_UNITS, ("mail1", "mail2", "mail3")) | {"lb": ("lb1", "lb2")}


def rounds(seed, count, kinds=schedule.GREY_KINDS):
    return list(itertools.islice(schedule.rounds(seed, kinds, NODES), count))


def test_grey_rounds_change_no_ordinary_one():
    for seed in range(10):
        mixed = rounds(seed, 40, schedule.KINDS + schedule.GREY_KINDS)
        assert [steps for steps in mixed if steps[0].fault.kind in schedule.KINDS] == rounds(seed, 25, schedule.KINDS)
        assert [steps for steps in mixed if steps[0].fault.kind in schedule.GREY_KINDS] == rounds(seed, 15)


def test_a_round_has_at_most_one_flip_and_one_stall_of_a_node():
    pairs = set()
    for steps in itertools.chain.from_iterable(rounds(seed, 30) for seed in range(50)):
        faults = [step.fault for step in steps if step.action == "inject"]
        assert sorted(map(str, faults)) == sorted(str(step.fault) for step in steps if step.action == "heal")
        assert len({fault.node for fault in faults}) == len(faults)
        assert all(fault.node.startswith("lb") == (fault.kind in schedule.BALANCER_KINDS) for fault in faults)
        pairs.add(frozenset(fault.kind for fault in faults))
    assert {pair for pair in pairs if "two-promotions" in pair} == {frozenset({"two-promotions"})}
    assert not any(len(pair & set(schedule.FLIP_KINDS)) > 1 for pair in pairs)
    assert pairs >= set(map(frozenset, itertools.product(schedule.STALL_KINDS, schedule.FLIP_KINDS)))


def operation(name, at, tokens=("anna-1",), outcome="ok", **details):
    found = [{"token": token, "uid": 1, "uidvalidity": 7, "flags": []} for token in tokens]
    return {"owner": "anna", "op": name, "begin": at, "end": at + 0.1, "outcome": outcome, "messages": found, **details}


STALE = operation("read", 150, (), folder="INBOX")
REFUSED = operation("create", 150, (), "refused", folder="x", error="NO")
KEPT = [{"token": "anna-1", "uid": 1, "uidvalidity": 7, "flags": []}]


def findings(history, kind, moves=(), inbox=KEPT, **details):
    events = [
        {"event": "fault", "kind": kind, "time": 100, "done": 101, "owners": ["anna"], **details},
        {"event": "redundant", "time": 200},
        {"event": "moves", "moves": list(moves), "hold_down": None},
    ]
    view = {"folders": {"INBOX": inbox}, "subscribed": [], "scripts": {}, "active": None}
    checks = verdict.judge([operation("append", 1, to="INBOX"), *history], {"anna": {"client": view}}, events)
    return {finding.kind for check in checks for finding in check.findings}


def move(at, handover):
    return {"seat": "s", "from": "a", "to": "b", "time": at, "closed": at - 2, "handover": handover}


def damage(served, owner="anna"):
    return {"owner": owner, "seat": "s", "node": "a" if served else "b", "served": served}


@pytest.mark.parametrize("kind", schedule.STALL_KINDS)
def test_a_stall_excuses_a_stale_read_only_with_an_unplanned_move(kind):
    assert findings([STALE], kind) == findings([STALE], kind, [move(110, handover=True)]) == {"lost"}
    assert findings([STALE], kind, [move(210, handover=False)]) == {"lost"}
    assert findings([STALE], kind, [move(110, handover=False)]) == findings([REFUSED], kind) == set()


@pytest.mark.parametrize("kind", ["lb-paused", "lb-paused-repeatedly", "message-flipped"])
def test_these_excuse_nothing(kind):
    assert findings([STALE, REFUSED], kind, damage=damage(served=True)) == {"lost", "refused"}


@pytest.mark.parametrize("kind", ["index-flipped", "log-flipped"])
def test_a_damaged_index_excuses_only_what_its_user_gets_from_it_meanwhile(kind):
    both = [STALE, REFUSED]
    assert findings(both, kind, damage=damage(served=True)) == set()
    assert findings(both, kind, [move(110, handover=True)], damage=damage(served=False)) == set()
    assert findings(both, kind, damage=damage(served=False)) == {"lost", "refused"}
    assert findings(both, kind, damage=damage(served=True, owner="ben")) == {"lost", "refused"}
    assert findings([operation("read", 250, (), folder="INBOX")], kind, damage=damage(served=True)) == {"lost"}


@pytest.mark.parametrize("kind", schedule.GREY_KINDS)
def test_no_grey_failure_excuses_a_lost_message_or_a_reused_uid(kind):
    details = {"moves": [move(110, handover=False)], "damage": damage(served=True)}
    assert findings([], kind, inbox=[], **details) == {"lost"}
    assert "uid-reused" in findings([operation("read", 150, ["anna-2"], folder="INBOX")], kind, **details)


def test_a_later_failback_excuses_a_refusal_only_while_the_seat_is_closed():
    refused = REFUSED | {"begin": 299, "end": 299.1}
    assert findings([refused], "node-paused", [move(300, handover=True)]) == set()
    assert findings([refused], "node-paused", [move(310, handover=True)]) == {"refused"}


def test_flapping_fails_the_run_and_the_moves_are_summed_up():
    ended = {"event": "moves", "time": 9, "moves": [move(5, True)], "seats": {"s": ["a", "b"]}, "hold_down": 60}
    checks = verdict.judge([], {}, [ended])
    assert [check.name for check in checks if check.findings] == [verdict.FLAPPING]
    assert "Seat moves: 1 (0 unplanned), at most 1 of one seat." in report.render(checks, [], [ended], "")


@pytest.mark.parametrize(
    ("primaries", "target", "expected"),
    [("ab", "a", {False}), ("bb", "a", {True}), ("bb", "b", {False, True}), ("ba", "a", {False, True})],
)
def test_seats_fail_back_before_a_fault_would_hit_an_idle_node(monkeypatch, primaries, target, expected):
    monkeypatch.setattr(seats, "primaries", lambda _lab: dict(zip("st", primaries, strict=True)))
    torture = run.Run(mock.Mock(seats={"s": ["a", "b"], "t": ["b", "a"]}), 1, [], 1)
    torture.accounts = mock.Mock(current=[mock.Mock(seat="s"), mock.Mock(seat="t")])
    steps = [schedule.Step(0, "inject", schedule.Fault("power-cut", target, 0))]
    assert {torture.needs_failback(steps) for _round in range(30)} == expected


def copies(directory, ours, theirs):
    paths = directory / "ours", directory / "theirs"
    for path, content in zip(paths, (ours, theirs), strict=True):
        path.write_bytes(content)
    return paths


def test_one_bit_of_the_body_flips_and_the_message_keeps_its_token_and_time(tmp_path, monkeypatch):
    monkeypatch.setattr(flips, "MIN_AGE_SECONDS", 0)
    for seed in range(200):
        content = messages.compose(f"anna-{seed}")
        content = content.replace(b"\r\n", b"\n") if seed % 2 else content
        path, other = copies(tmp_path, content, content)
        os.utime(path, (5, 5))
        assert flips.flip(path, other, "message", path.stat().st_dev, random.Random(seed))
        after = path.read_bytes()
        assert (int.from_bytes(content) ^ int.from_bytes(after)).bit_count() == 1
        assert (messages.token_in(after), messages.is_intact(after), path.stat().st_mtime) == (f"anna-{seed}", False, 5)


def test_what_only_one_copy_has_or_another_disk_is_not_touched(tmp_path, monkeypatch):
    monkeypatch.setattr(flips, "MIN_AGE_SECONDS", 0)
    content, device = messages.compose("anna-1"), tmp_path.stat().st_dev
    path, other = copies(tmp_path, content, b"")
    assert flips.flip(path, other, "message", device, random.Random(1)) is None
    assert flips.flip(path, tmp_path / "missing", "log", device, random.Random(1)) is None
    with pytest.raises(LabError, match="not on the lab's own mail disk"):
        flips.flip(path, other, "index", device + 1, random.Random(1))
    assert path.read_bytes() == content
    assert flips.offsets("log", b"shared tail", b"shared") == range(6)
