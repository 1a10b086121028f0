"""What mail.ha.recover_quorum refuses, which survivor it starts from, and what it announces."""

import random
from typing import Any

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._operations.quorum_plan import plan

NOW = 1799413400.0
LOST = ["mail1", "mail2"]


def survivor(revision: int = 321, lsn: int = 5000, timeline: int = 4, **etcd: Any) -> dict[str, Any]:
    keys = {"voters": [], "revision": revision, "leader": "mail2", "synchronous": ["mail1"], "leader_lsn": 5000}
    return {
        "member": True,
        "record": {"recoveries": [], "missing": []},
        "reaches": [],
        "etcd": keys | etcd,
        "postgresql": {"writable": False, "timeline": timeline, "lsn": lsn, "complete_until": 1799413357},
    }


@pytest.mark.parametrize(
    ("report", "answering", "refusal"),
    [
        (survivor(), ["mail1"], "Found mail1 running"),
        (survivor() | {"reaches": ["mail2"]}, [], "Found mail2 running"),
        ({"unreachable": True}, [], "-e lost=mail1,mail2,mail3"),
        (survivor() | {"member": False}, [], "unreachable, empty or fenced"),
        (survivor(voters=["mail1", "mail3"]), [], "has a quorum"),
        (survivor() | {"etcd": {"voters": [], "error": "no wal"}}, [], "of etcd, expected one (mail3: no wal)"),
        (survivor() | {"postgresql": {"error": "no socket"}}, [], "of PostgreSQL, expected one (mail3: no socket)"),
    ],
)
def test_refusals(report: dict[str, Any], answering: list[str], refusal: str) -> None:
    result = plan({"mail3": report}, LOST, answering, NOW)
    assert list(result) == ["refusals"]
    assert refusal in result["refusals"][0]


def test_a_lagging_replica_is_announced() -> None:
    text = plan({"mail3": survivor(lsn=4000)}, LOST, [], NOW)["text"]
    assert "NOT a synchronous replica" in text
    assert "every change until 2027-01-08 13:02:37 UTC" in text
    assert "LOST: at least 1000 bytes" in text


def test_a_former_leader_promises_no_more() -> None:
    text = plan({"mail3": survivor(leader="mail3")}, LOST, [], NOW)["text"]
    assert "last recorded as the leader" in text and "MAY BE LOST: all later changes" in text
    assert "every change until" not in text


def test_an_outdated_leader_in_the_only_etcd_data_has_to_be_stopped_first() -> None:
    lost = ["db1", "db2", "db3"]
    reports = {"db4": survivor(leader="db4"), "db5": survivor(timeline=5) | {"etcd": {"voters": [], "error": "no wal"}}}
    (refusal,) = plan(reports, lost, [], NOW)["refusals"]
    assert "Stop Patroni on db4" in refusal
    reports["db4"]["postgresql"] = {"error": "no socket"}
    assert plan(reports, lost, [], NOW)["leader"] == "db5"


@pytest.mark.parametrize("seed", range(50))
def test_repeated_runs_end_with_one_cluster_and_one_record(seed: int) -> None:
    """Two survivors of five, and runs that are killed after any number of steps."""
    rng = random.Random(seed)
    lost = ["db1", "db2", "db3"]
    reports = {name: survivor(rng.randrange(9), rng.randrange(9), rng.randrange(1, 3)) for name in ("db4", "db5")}
    newest = max(one["etcd"]["revision"] for one in reports.values())
    furthest = max((one["postgresql"]["timeline"], one["postgresql"]["lsn"]) for one in reports.values())
    reports["lb1"] = {"member": True, "record": {"recoveries": [], "missing": []}, "reaches": []}
    forced = []
    for run, steps in enumerate([rng.randrange(6), rng.randrange(6), 9]):
        result = plan(reports, lost, [], NOW + run)
        chosen = reports[result["leader"]]["postgresql"]
        assert (chosen["timeline"], chosen["lsn"]) == furthest
        work = [("record", name) for name in rng.sample(sorted(reports), 3)]
        work += [("force", result["forced"])] * bool(result["forced"]) + [
            ("join", name) for name in result["rejoining"]
        ]
        for step, name in work[:steps]:
            if step == "record":
                reports[name]["record"] = result["record"]
            elif step == "force":
                assert reports[name]["etcd"]["revision"] == newest
                forced.append(name)
                reports[name]["etcd"]["voters"] = [name]
            else:
                assert name not in forced
                for member in (name, *forced):
                    reports[member]["etcd"]["voters"] = ["db4", "db5"]
    assert len(forced) == 1
    assert reports["db4"]["etcd"]["voters"] == reports["db5"]["etcd"]["voters"] == ["db4", "db5"]
    assert all(one["record"] == result["record"] for one in reports.values())
    assert len(result["record"]["recoveries"]) == 1 and result["record"]["missing"] == lost


def test_a_node_that_is_lost_again_needs_a_new_recovery() -> None:
    first = plan({"mail3": survivor()}, LOST, [], NOW)["record"]
    again = plan({"mail3": survivor() | {"record": first | {"missing": ["mail2"]}}}, LOST, [], NOW + 900)["record"]
    assert len({recovery["id"] for recovery in again["recoveries"]}) == 2
    assert again["missing"] == LOST
