"""What a member of the witness etcd does, and refuses, in each state of the three."""

import json
import pathlib
import shutil

import pytest

from ansible_collections.mail.ha.plugins.module_utils._operations import witness, witness_host
from ansible_collections.mail.ha.plugins.module_utils._operations.witness import Action, Entry, Plan, State, View

A, B, W, A2, W2 = (witness.Member(name, name, f"https://{name}:2480") for name in ("a", "b", "w", "a2", "w2"))
IDS = {A: 1, B: 2, W: 3, A2: 4, W2: 5}


def working(*members, quorum=True, cluster=7, learner=None):
    listed = (Entry(IDS[one], one.name, one.peer_url, True, one == learner) for one in members or (A, B, W))
    return View(cluster, tuple(listed), quorum)


def founder(token, members=(A, B, W)):
    """What a member shows that was started with founding_settings()."""
    pairs = witness.founding_settings(members[0], members, token)["ETCD_INITIAL_CLUSTER"].split(",")
    listed = (Entry(IDS[one], *pair.split("="), False, False) for one, pair in zip(members, pairs, strict=True))
    return View(int(token, 16), tuple(listed), False)


def state(own=None, b=None, w=None, *, has_data=False, me=A, third=W, serving=()):
    return State(me, has_data or own is not None, {me: own, B: b, third: w}, serving)


ALL, STALLED, WITHOUT_A = working(), working(quorum=False), working(B, W)
LEARNING = working(learner=A)
PLANS = {
    "the first member waits as a founder": (state(), Plan(Action.FOUND)),
    "and is left alone": (state(founder("aa")), Plan()),
    "unless its members have changed": (state(founder("aa"), third=W2), Plan(Action.FOUND)),
    "the second takes its token": (state(w=founder("bb")), Plan(Action.FOUND, "bb")),
    "but not that of other members": (state(w=founder("bb", (A2, B, W))), Plan(Action.FOUND)),
    "of two founders one gives way": (state(founder("aa"), w=founder("bb")), Plan(Action.FOUND, "bb")),
    "a followed founder keeps its log": (state(founder("bb"), w=founder("bb")), Plan()),
    "a rebuilt member replaces its entry": (state(b=ALL, w=ALL), Plan(Action.JOIN, entry_id=1)),
    "also if it waited as a founder": (state(founder("aa"), ALL, ALL), Plan(Action.JOIN, entry_id=1)),
    "a join goes on after the removal": (state(b=WITHOUT_A, w=WITHOUT_A), Plan(Action.JOIN)),
    "and after the first start": (state(LEARNING, LEARNING, LEARNING), Plan(Action.PROMOTE, entry_id=1)),
    "a successor replaces its predecessor": (state(b=ALL, w=ALL, me=A2), Plan(Action.JOIN, entry_id=1)),
    "a removed member joins again": (state(b=WITHOUT_A, w=WITHOUT_A, has_data=True), Plan(Action.JOIN)),
    "a survivor is joined": (state(b=working(B)), Plan(Action.JOIN)),
    "a member that does not start keeps its data": (state(b=ALL, w=ALL, has_data=True), Plan()),
    "so does one without a quorum": (state(STALLED, w=founder("bb")), Plan()),
    "a working member is left alone": (state(ALL, ALL, ALL), Plan()),
}
REFUSALS = {
    "no quorum": (state(b=STALLED), "the cluster exists on b"),
    "two lost disks": (state(b=STALLED, w=founder("bb")), "the cluster exists on b"),
    "a former member serves": (state(w=founder("bb"), serving=["a0"]), "the cluster exists on a0"),
    "two founders are electing": (state(b=founder("bb"), w=founder("bb")), "have not elected"),
    "a member does not admit this host": (state(w=ALL, me=A2), "b shows no quorum to this host"),
    "two new members": (state(b=ALL, me=A2, third=W2), "one member at a time"),
    "a new and a rebuilt member": (state(b=ALL, third=W2), "one member at a time"),
    "two clusters": (state(working(cluster=8, quorum=False), ALL, ALL), "data of cluster 8"),
}


@pytest.mark.parametrize("case", PLANS)
def test_plan(case):
    found, expected = PLANS[case]
    assert witness.plan(found) == expected


@pytest.mark.parametrize("case", REFUSALS)
def test_refusal(case):
    found, words = REFUSALS[case]
    plan = witness.plan(found)
    assert plan.action is Action.NONE and words in plan.refusal


def test_a_restart_never_costs_the_quorum():
    assert witness.may_restart(state(ALL, ALL, ALL))
    assert witness.may_restart(state(STALLED))
    assert not witness.may_restart(state(ALL, ALL))
    assert not witness.may_restart(state(ALL, ALL, founder("bb")))


def test_a_former_member_stays_until_it_is_replaced():
    def stays(others):
        return bool(witness.reasons_to_stay(State(A, True, {A2: None, B: others, W: others, A: None})))

    assert stays(ALL) and stays(None) and stays(working(A2, B, W, quorum=False))
    assert not stays(working(A2, B, W))


def test_problems():
    assert witness.problems(state(ALL, ALL, ALL)) == []
    assert "does not answer" in witness.problems(state(has_data=True))[0]
    assert "no quorum" in witness.problems(state(STALLED))[0]
    missing, stranger = witness.problems(state(ALL, ALL, third=W2))
    assert "no working member on w2" in missing and "https://w:2480 is still a member" in stranger


def test_both_forms_of_the_member_list():
    peer = {"id": 13084178457612345281, "peerURLs": [A.peer_url], "name": "a", "clientURLs": ["https://a:2479"]}
    gateway = {"ID": "13084178457612345281", "peerURLs": [B.peer_url], "isLearner": True}
    assert witness.entries([peer, gateway]) == (
        Entry(13084178457612345281, "a", A.peer_url, worked=True, learner=False),
        Entry(13084178457612345281, "", B.peer_url, worked=False, learner=True),
    )


def test_a_joining_member_names_only_those_that_are_listed():
    assert witness.joining_settings([A, B, W], working(A, B).entries) == {
        "ETCD_INITIAL_CLUSTER": "a=https://a:2480,b=https://b:2480"
    }


def test_a_promotion_is_repeated_until_the_learner_has_caught_up(monkeypatch, tmp_path):
    refusals = ["can only promote a learner member which is in sync with leader", "can only promote a learner member"]

    class Cluster:
        def view(self, _member):
            return LEARNING if refusals else ALL

        def membership(self, _address, _verb, _body):
            raise witness_host.ClusterError(json.dumps({"code": 9, "message": f"etcdserver: {refusals.pop(0)}"}))

    monkeypatch.setattr(witness_host.time, "sleep", lambda _seconds: None)
    host = witness_host.Host(A, [A, B, W], {}, Cluster(), "unit", tmp_path, pathlib.Path(), check_mode=False)
    assert host.converge(restart=False) == []
    assert host.done == ["promote"] and refusals == []


class Machine:
    """Member A with a log, as its systemd and as the cluster: B and W have removed it, and admit it again."""

    def __init__(self, folder, monkeypatch):
        self.log = folder / "member/wal/0.wal"
        self.log.parent.mkdir(parents=True)
        self.log.touch()
        self.others, self.own, self.failing = WITHOUT_A, None, ""
        self.host = witness_host.Host(A, [A, B, W], {}, self, "unit", folder, folder / "first-start", check_mode=False)
        monkeypatch.setattr(witness_host.asking, "run", self.systemctl)
        monkeypatch.setattr(witness_host.time, "sleep", lambda _seconds: None)

    def systemctl(self, command):
        if command[1] == "start":
            self.own = self.others
        return int(command[1] == self.failing), "", "refused"

    def view(self, member):
        return self.own if member == A else self.others

    def membership(self, _address, _verb, _body):
        self.others = ALL


def test_a_removed_member_loses_its_log_and_joins_again(monkeypatch, tmp_path):
    machine = Machine(tmp_path, monkeypatch)
    assert machine.host.converge(restart=False) == []
    assert machine.host.done == [Action.JOIN.value] and not list(tmp_path.iterdir())


def test_the_log_stays_in_check_mode(monkeypatch, tmp_path):
    machine = Machine(tmp_path, monkeypatch)
    machine.host.check_mode = True
    machine.host.converge(restart=False)
    assert machine.host.done == [Action.JOIN.value] and machine.log.exists()


def test_the_log_stays_if_etcd_does_not_stop(monkeypatch, tmp_path):
    machine = Machine(tmp_path, monkeypatch)
    machine.failing = "stop"
    with pytest.raises(witness_host.UnitError):
        machine.host.converge(restart=False)
    assert machine.log.exists()


def test_the_log_stays_if_a_second_observation_does_not_confirm_the_removal(monkeypatch, tmp_path):
    machine = Machine(tmp_path, monkeypatch)
    monkeypatch.setattr(witness_host.time, "sleep", lambda _seconds: setattr(machine, "others", ALL))
    machine.host.converge(restart=False)
    assert not machine.host.done and machine.log.exists()


@pytest.mark.parametrize(("listed", "removed"), [(ALL, [{"ID": str(IDS[A])}]), (WITHOUT_A, [])])
def test_a_member_without_a_log_removes_only_its_own_entry(monkeypatch, tmp_path, listed, removed):
    machine, asked = Machine(tmp_path, monkeypatch), []
    shutil.rmtree(tmp_path / "member")
    machine.others, admit = listed, machine.membership
    machine.membership = lambda *request: asked.append(request[1:]) or admit(*request)
    assert machine.host.converge(restart=False) == []
    assert [body for verb, body in asked if verb == "remove"] == removed
