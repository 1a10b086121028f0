"""Which stored placement counts, and which runs may change it or convert a site."""

import json
import os

import pytest

from ansible_collections.mail.ha.plugins.module_utils._store import seat_placement
from ansible_collections.mail.ha.plugins.plugin_utils._store.placement_plan import plan, unsynced

NODES = ["a", "b", "c"]
SEATS = {"s1": ["a", "b"], "s2": ["b", "c"]}
MOVED = {**SEATS, "s1": ["a", "c"]}
ROLES = ["dovecot", "replicator", "queue_journal", "keepalived"]
SILENT = {"unreachable": True, "msg": "timed out"}
FRESH = {"placement": {}, "written": 0.0, "applied": {}, "dsync": False, "converting": False}


def report(seats=None, serial=1, **other):
    return {
        **FRESH,
        "placement": {"serial": serial, "mailservers": NODES, "seats": seats or SEATS},
        "applied": {"seats": seats or SEATS, "further": {}},
        **other,
    }


OLD = report(serial=0, dsync=True)


def planned(reports, seats=None, mailservers=None, hosts=None, roles=None):
    return plan(
        dict(zip(NODES, reports, strict=True)), seats or SEATS, mailservers or NODES, hosts or NODES, roles or ROLES
    )


def test_a_node_without_the_file_or_with_a_damaged_one_has_the_placement_of_its_replicator(tmp_path):
    assert seat_placement.read(str(tmp_path)) == FRESH
    folder = tmp_path / "etc/ha-mail"
    folder.mkdir(parents=True)
    (folder / "replicator.json").write_text(json.dumps({"seats": SEATS}), encoding="utf-8")
    os.utime(folder / "replicator.json", (5, 5))
    for damaged in ("", "[]", '{"seats": 3}', '{"seats": {}}'):
        (folder / "placement.json").write_text(damaged, encoding="utf-8")
        found = seat_placement.read(str(tmp_path))
        assert (found["placement"]["seats"], found["placement"]["serial"], found["written"]) == (SEATS, 0, 5)


def test_the_higher_serial_wins_against_a_majority_and_against_clocks():
    reports = {"a": report(written=9), "b": report(MOVED, 2, written=1), "c": report(written=9), "d": SILENT}
    assert seat_placement.newest(reports)["seats"] == MOVED
    assert seat_placement.newest({"a": report(MOVED, 0, written=2), "b": report(serial=0, written=1)})["seats"] == MOVED


def test_the_serial_grows_only_with_a_change():
    assert planned([report()] * 3)["placement"] == report()["placement"]
    assert planned([report()] * 3, MOVED)["placement"]["serial"] == 2
    assert planned([FRESH] * 3)["placement"] == planned([OLD] * 3)["placement"] == report()["placement"]


@pytest.mark.parametrize(
    "reports, run, sentence",
    [
        ([FRESH, FRESH, SILENT], {}, "no answer from c and no stored placement"),
        ([report()] * 3, {"seats": MOVED, "hosts": ["a"]}, "s1 would change, but this run leaves out b, c."),
        ([report()] * 3, {"seats": MOVED, "roles": ["keepalived"]}, "leaves out role replicator."),
        ([report(), SILENT, report()], {"seats": MOVED}, "b gave no answer"),
        ([report()] * 3, {"seats": {**SEATS, "s1": ["c"]}}, "expected the primary or the replica to stay"),
        ([report()] * 3, {"mailservers": ["a", "b"]}, "names c in the holders of s2"),
        ([OLD] * 3, {"seats": MOVED}, "still have to be converted"),
        ([FRESH, OLD, OLD], {"hosts": ["a"]}, "this run leaves out b, c. Expected all mailservers to be converted"),
        ([OLD] * 3, {"roles": ["dovecot"]}, "leaves out role queue_journal, role replicator."),
        ([OLD, OLD, SILENT], {}, "c gave no answer"),
    ],
)
def test_refused(reports, run, sentence):
    assert sentence in " ".join(planned(reports, **run)["refusals"])


@pytest.mark.parametrize(
    "reports, run, dsync, converting",
    [
        ([FRESH] * 3, {"hosts": ["a"]}, [], []),
        ([FRESH, SILENT, report()], {"hosts": ["a"]}, [], []),
        ([OLD] * 3, {}, NODES, NODES),
        ([OLD] * 3, {"roles": ["keepalived"], "hosts": ["a"]}, [], []),
        ([report(converting=True), {**OLD, "converting": True}, SILENT], {}, ["b"], ["a", "b"]),
        ([report(), report(), OLD], {"hosts": ["c"]}, ["c"], ["c"]),
    ],
)
def test_allowed(reports, run, dsync, converting):
    found = planned(reports, **run)
    assert (found["refusals"], found["dsync"], found["converting"]) == ([], dsync, converting)


def node(lost=(), problem="", **state):
    seat = {"peer": "b", "serving": True, "copy": "the same", **state}
    return {"lost": lost, "problem": problem, "status": {"seats": {"s1": seat}}}


@pytest.mark.parametrize(
    "nodes, sentence",
    [
        ({"a": node()}, ""),
        ({"a": node(lost=["b"], degraded=True)}, ""),
        ({"a": node(), "c": node(problem="3 mailboxes wait.")}, "c: 3 mailboxes wait."),
        ({"a": {**node(), "status": {}}}, "a: its replicator does not answer."),
        ({"a": node(lost=["b"], serving=False)}, "a does not serve s1, whose peer b is not in the inventory."),
        ({"a": node(lost=["x"], degraded=True)}, "a: s1 is not in sync with b."),
        ({"a": node(copy="new")}, "a would keep s1, but has no complete copy of it."),
        ({"b": node()}, "a would keep s1, but has no complete copy of it."),
    ],
)
def test_holders_change_only_on_evidence(nodes, sentence):
    found = " ".join(unsynced({"s1": {"old": ["a", "b"], "new": ["a", "c"]}}, nodes))
    assert sentence in found and bool(found) == bool(sentence)


def test_the_gate_expects_the_stored_holders_of_seats_and_the_given_ones_of_vips():
    addresses = [{"name": "vip1", "holders": ["lb1", "lb2"]}, {"name": "s1", "holders": ["c", "b"]}]
    judged = seat_placement.with_stored_holders(addresses, {"lb1": {}, "a": report()})
    assert [entry["holders"] for entry in judged] == [["lb1", "lb2"], ["a", "b"]]
    assert seat_placement.with_stored_holders(addresses, {"a": {}}) == addresses
