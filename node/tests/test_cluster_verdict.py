"""cluster-verdict, on reports that were recorded on a running cluster."""

import json
import pathlib
import random

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_spare
from ansible_collections.mail.ha.plugins.plugin_utils._health.cluster_input import read_cluster
from ha_mail.monitoring.verdict import changes, conflicts, service
from ha_mail.monitoring.verdict.collect import Observation
from ha_mail.monitoring.verdict.settings import Settings

FIXTURES = pathlib.Path(__file__).resolve().parents[2] / "tests/unit/plugins/module_utils/fixtures/cluster"
GROUPS = {"lb": ["loadbalancers"], "mail": ["mailservers", "databases"], "ops": ["monitors", "backups"]}
VIP1 = 'ha_mail_address_masters{address="vip1"}'


def recorded(case):
    return json.loads((FIXTURES / f"{case}.json").read_bytes())


NODES = {
    host: {"groups": GROUPS[host[:-1]], "address": f"10.77.1.2{host[-1]}", "checks": list(checks)}
    for host, checks in recorded("healthy").items()
}


def cluster_of(results, dead=None):
    reports = {host: {"round": "1", "checks": checks} for host, checks in results.items() if host != dead}
    return read_cluster(reports, "1", NODES, recorded("addresses"))


def start(directory):
    """A new daemon, as a function that runs one round and returns the samples."""
    output = directory / "verdict.prom"
    publisher = service.Publisher(Settings(NODES, [], 0, metrics_file=str(output), state_file=str(directory / "state")))

    def publish(results, now=0, ages=None, dead=None):
        by_check = {host: dict.fromkeys(node["checks"], (ages or {}).get(host, 1)) for host, node in NODES.items()}
        publisher.publish(Observation(cluster_of(results, dead), by_check, {}), now)
        return dict(line.rsplit(" ", 1) for line in output.read_text().splitlines())

    return publish


@pytest.mark.parametrize(("dead", "critical"), [(None, []), ("ops1", []), ("lb1", ["lb2"])])
def test_critical_nodes(dead, critical):
    assert cluster_spare.critical(cluster_of(recorded("healthy"), dead)) == critical


@pytest.mark.parametrize("seed", range(20))
def test_a_failover_never_looks_like_a_split_brain(tmp_path, seed):
    """Each node runs its checks at its own interval, and so sees the move at another time."""
    rng, publish = random.Random(seed), start(tmp_path)
    before, after = rng.sample([recorded("healthy"), recorded("mail3_drained")], 2)
    timers = {host: (rng.uniform(0, 30), rng.uniform(10, 40)) for host in NODES}
    moved = rng.uniform(1, 30)
    for now in range(0, 90, 15):
        ages = {host: (now + phase) % interval for host, (phase, interval) in timers.items()}
        samples = publish({host: (after if now - ages[host] > moved else before)[host] for host in NODES}, now, ages)
        assert {value for name, value in samples.items() if name.startswith("ha_mail_address_masters")} == {"1"}
        assert samples['ha_mail_strength{strength="down"}'] == "0"
    assert samples["ha_mail_healthy"] == str(int(after == recorded("healthy")))


def test_a_real_split_brain_is_published_once_the_checks_were_repeated(tmp_path):
    publish = start(tmp_path)
    cases = ["healthy", "vip1_twice", "vip1_twice", "vip1_twice", "healthy"]
    assert [publish(recorded(case), 15 * step)[VIP1] for step, case in enumerate(cases)] == list("11221")


def test_a_hanging_check_cannot_hide_a_split_brain(tmp_path):
    publish = start(tmp_path)
    publish(recorded("healthy"))
    times = [15, conflicts.MAX_DELAY_SECONDS, conflicts.MAX_DELAY_SECONDS + 1]
    assert [publish(recorded("vip1_twice"), now, {"mail1": now})[VIP1] for now in times] == list("112")


def test_a_dead_node_is_published_at_once(tmp_path):
    publish = start(tmp_path)
    publish(recorded("healthy"))
    assert publish(recorded("vip1_twice"), 15, dead="mail1")['ha_mail_node_answered{node="mail1"}'] == "0"


def test_maintenance_survives_reboots_of_node_and_monitor(tmp_path):
    (tmp_path / "state").write_text("damaged")
    rounds = [("mail3_drained", None), ("healthy", "mail3"), ("healthy", None), ("healthy", "mail3")]
    series = 'ha_mail_node_in_maintenance{node="mail3"}'
    assert [start(tmp_path)(recorded(case), dead=dead)[series] for case, dead in rounds] == list("1100")


@pytest.mark.parametrize(
    ("rounds", "expected"),
    [
        pytest.param([(0, False), (15, True), (3600, True), (3615, True)], "0110", id="new, and never configured"),
        pytest.param([(0, False), (15, True), (30, False)], "010", id="gone again"),
        pytest.param([(0, True), (15, True)], "00", id="deleted from the inventory"),
        pytest.param([(0, None), (15, True)], "00", id="deleted, and no node answers at first"),
    ],
)
def test_an_unknown_holder_joins_for_a_limited_time_and_is_not_silenced(tmp_path, rounds, expected):
    output, found = tmp_path / "verdict.prom", ""
    publisher = service.Publisher(Settings(NODES, [], 0, metrics_file=str(output), state_file=str(tmp_path / "state")))
    for now, holds in rounds:
        cluster = cluster_of({} if holds is None else recorded("healthy"))
        cluster.addresses[-1]["holders"] += ["mail4"] * bool(holds)
        publisher.publish(Observation(cluster, {}, {}), now)
        found += dict(line.rsplit(" ", 1) for line in output.read_text().splitlines())["ha_mail_node_joining"]
        assert 'in_maintenance{node="mail4"}' not in output.read_text()
    assert found == expected


def test_only_changes_are_logged():
    old = {"strength": "degraded", "holders": {"vip1": "lb1"}, "database_leader": "db1", "problems": ["lb1: 9.5 s."]}
    assert not list(changes.changes(old, old | {"problems": ["lb1: 24 s."]}))
    assert list(changes.changes(old, old | {"holders": {"vip1": "lb2"}, "problems": ["lb2: 9.5 s."]})) == [
        "vip1 moved from lb1 to lb2",
        "problem: lb2: 9.5 s.",
        "resolved: lb1: 9.5 s.",
    ]


def test_missing_settings(tmp_path, capsys):
    assert service.main(["status", "--config", str(tmp_path / "none")]) == 2
    assert "Run mail.ha.site" in capsys.readouterr().err
