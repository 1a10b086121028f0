"""The remedies of five simulated machines, whose health checks are recordings from the lab."""

import json
import pathlib
import random
import threading

import pytest

from ha_mail.monitoring.remedies.probes import FAILING, HUNG, OK
from ha_mail.monitoring.remedies.service import Remedies

FIXTURES = pathlib.Path(__file__).parents[2] / "tests/unit/plugins/module_utils/fixtures"
RECORDING = next(FIXTURES.glob("cluster*/healthy.json")).read_text()
MAIL = ["mail1", "mail2", "mail3"]
GROUPS = dict.fromkeys(MAIL, ("mailservers", "databases")) | dict.fromkeys(["lb1", "lb2"], ("loadbalancers",))
SERVICES = [("mail1", "dovecot"), ("mail1", "postfix"), ("mail1", "patroni"), ("lb1", "haproxy")]
OPTIONAL = ["rspamd", "valkey", "valkey_proxy"]
SERVICES += [("mail1", service) for service in OPTIONAL]


class Node:
    """Stands in for Machine."""

    def __init__(self, cluster, name, folder):
        folder.mkdir()
        self.cluster, self.name, self.state_directory, self.metrics_file = cluster, name, folder, folder / "metrics"
        self.results = json.loads(RECORDING)[name]
        if name in MAIL:
            self.results["patroni"]["leader"] = "mail2"
            self.results["patroni"]["this"]["primary"] = name == "mail2"
        self.faults, self.run_id, self.latency, self.skew = {}, "run", 0, 0
        self.maintenance = self.lock = self.disk_hung = self.silent = self.incurable = False
        self.rejoins_at = 0
        self.start()

    def start(self, mode="act"):
        peers = [{"name": name, "groups": groups} for name, groups in {**GROUPS, "ops1": ["monitors"]}.items()]
        settings = {"node": self.name, "mode": mode, "groups": GROUPS[self.name], "peers": peers}
        self.remedies = Remedies(settings, self.cluster.fetch, lambda: self.results, self)

    def monotonic(self):
        return self.cluster.now

    def wall_time(self):
        return 1.8e9 + self.cluster.now + self.skew

    def sleep(self, seconds):
        self.cluster.now += seconds

    def optional_services(self):
        return OPTIONAL

    def probe(self, service, timeout):
        return HUNG if timeout < self.latency else self.faults.get(service, OK)

    def database_has_rejoined(self, _timeout):
        return self.cluster.now >= self.rejoins_at

    def invocation(self, _service):
        return self.run_id

    def in_maintenance(self):
        return self.maintenance

    def locked(self):
        return self.lock

    def waits_for_disk(self, _service):
        return self.disk_hung

    def evidence(self, service):
        return f"processes of {service}"

    def act(self, what):
        assert list(self.state_directory.glob("evidence/*"))
        assert json.loads((self.state_directory / "remedies.json").read_text())["pending"]
        self.cluster.acts.append((self.name, what))
        self.cluster.acting.add(self.name)
        self.cluster.most_at_once = max(self.cluster.most_at_once, len(self.cluster.acting))
        for _ in range(10):
            self.cluster.switch()
        self.cluster.acting.remove(self.name)

    def kill(self, service):
        self.act(service)
        if not self.incurable:
            self.faults.pop(service, None)

    def flush(self):
        self.act("flush")

    def drain(self):
        self.act("drain")
        self.maintenance = True

    def outcomes(self):
        lines = (self.state_directory / "remedies.jsonl").read_text().splitlines()
        return [json.loads(line)["outcome"] for line in lines]


class Cluster(dict):
    def __init__(self, folder):
        self.now, self.acts, self.acting, self.most_at_once = 0, [], set(), 0
        self.switch = self.lost = lambda: False
        super().__init__({name: Node(self, name, folder / name) for name in GROUPS})

    def fetch(self, name):
        self.switch()
        state = None if self[name].silent or self.lost() else json.loads(json.dumps(self[name].remedies.state()))
        self.switch()
        return state

    def run(self, seconds):
        end = self.now + seconds
        while self.now < end:
            self.now += 5
            for node in self.values():
                node.remedies.step()
        return self.acts

    def hang(self, name, service, times=1):
        for _ in range(times):
            self[name].faults[service] = HUNG
            self.run(80)
        return self.acts


@pytest.fixture(name="cluster")
def fixture_cluster(tmp_path, monkeypatch):
    monkeypatch.setattr("os.fsync", lambda _: None)
    monkeypatch.setattr("ha_mail.monitoring.remedies.service.ThreadPoolExecutor.map", staticmethod(map))
    return Cluster(tmp_path)


@pytest.mark.parametrize(("name", "service"), SERVICES)
def test_a_hang_is_repaired_after_a_minute(cluster, name, service):
    cluster[name].faults[service] = HUNG
    assert not cluster.run(60)
    assert cluster.run(5) == [(name, service)]
    assert cluster[name].outcomes() == ["repaired"]
    assert f'total{{remedy="restart_{service}",outcome="repaired"}} 1\n' in cluster[name].metrics_file.read_text()


@pytest.mark.parametrize("service", [service for _, service in SERVICES])
def test_a_check_that_fails_on_all_nodes_restarts_nothing(cluster, service):
    for node in cluster.values():
        node.faults[service] = HUNG
    assert not cluster.run(600)


@pytest.mark.parametrize(
    ("name", "attribute", "value"),
    [
        ("mail1", "maintenance", True),
        ("mail1", "lock", True),
        ("mail1", "disk_hung", True),
        ("mail1", "run_id", ""),
        ("mail1", "results", {}),
        ("mail3", "lock", True),
        ("mail3", "silent", True),
        ("mail3", "faults", {"dovecot": FAILING}),
    ],
)
def test_a_guard_withholds_the_restart_while_it_applies(cluster, monkeypatch, name, attribute, value):
    with monkeypatch.context() as patch:
        patch.setattr(cluster[name], attribute, value)
        assert not cluster.hang("mail1", "dovecot", 2)
    assert cluster.run(70) == [("mail1", "dovecot")]


@pytest.mark.parametrize(("attribute", "value"), [("lock", True), ("maintenance", True), ("run_id", "")])
def test_guards_are_checked_again_after_the_evidence(cluster, attribute, value):
    cluster["mail1"].evidence = lambda _: setattr(cluster["mail1"], attribute, value) or ""
    assert not cluster.hang("mail1", "postfix")


def test_refusal_slowness_and_a_paused_machine_are_no_hang(cluster):
    cluster["mail1"].faults["dovecot"], cluster["lb1"].latency = FAILING, 8
    cluster.run(200)
    cluster["mail3"].faults["postfix"] = HUNG
    cluster.run(5)
    cluster.now += 600
    assert not cluster.run(30)


@pytest.mark.parametrize("service", OPTIONAL)
def test_an_optional_service_that_keeps_hanging_alerts_but_drains_nothing(cluster, service):
    assert cluster.hang("mail1", service, 4) == [("mail1", service)] * 2
    assert f'exhausted{{remedy="restart_{service}"}} 1' in cluster["mail1"].metrics_file.read_text()


def test_a_load_balancer_needs_half_of_the_lock_nodes(cluster):
    cluster["mail1"].silent = cluster["mail2"].silent = True
    assert not cluster.hang("lb1", "haproxy")
    cluster["mail2"].silent = False
    assert cluster.run(5)


@pytest.mark.parametrize("change", [{"paused": True}, {"leader": "mail1"}, {"failed": True}])
def test_patroni_needs_another_leader(cluster, change):
    cluster["mail2"].results["patroni"].update(change)
    assert not cluster.hang("mail1", "patroni")
    assert "leader" in cluster["mail1"].remedies.state()["withheld"]["restart_patroni"]


@pytest.mark.parametrize(("rejoins_at", "outcome"), [(130, "repaired"), (1e6, "failed")])
def test_patroni_is_repaired_only_when_postgresql_has_rejoined(cluster, rejoins_at, outcome):
    cluster["mail1"].rejoins_at = rejoins_at
    cluster.hang("mail1", "patroni")
    assert cluster.now >= 130
    assert len(cluster.run(300)) == 1, "a second kill could interrupt pg_rewind"
    assert cluster["mail1"].outcomes() == [outcome]


@pytest.mark.parametrize("skew", [0, -1e6])
def test_the_limit_outlasts_the_daemon_and_ends_after_an_hour(cluster, skew):
    node = cluster["mail1"]
    node.incurable = True
    cluster.hang("mail1", "patroni", 3)
    node.skew = skew
    node.start()
    cluster.run(3000)
    assert node.outcomes() == ["failed", "failed"]
    assert 'exhausted{remedy="restart_patroni"} 1' in node.metrics_file.read_text()
    node.incurable = False
    assert len(cluster.run(700)) == 3
    assert 'exhausted{remedy="restart_patroni"} 0' in node.metrics_file.read_text()


@pytest.mark.parametrize("text", ["", "[]", '{"attempts": 1}'])
def test_a_damaged_history_counts_as_used_up(cluster, text):
    (cluster["lb1"].state_directory / "remedies.json").write_text(text)
    cluster["lb1"].start()
    assert not cluster.hang("lb1", "haproxy")
    assert cluster.run(3600) == [("lb1", "haproxy")]


def test_nothing_is_done_that_cannot_be_counted(cluster):
    (cluster["lb1"].state_directory / "remedies.json.new").mkdir()
    with pytest.raises(IsADirectoryError):
        cluster.hang("lb1", "haproxy")
    assert not cluster.acts
    assert not cluster["lb1"].remedies.state()["claim"]


def test_the_claim_outlasts_a_crash(cluster):
    node = cluster["lb1"]
    node.kill = lambda _: 1 / 0
    with pytest.raises(ZeroDivisionError):
        cluster.hang("lb1", "haproxy")
    node.start()
    assert node.remedies.state()["claim"]
    cluster.run(5)
    assert (node.remedies.state()["claim"], node.outcomes()) == (False, ["failed"])


def test_modes_report_and_none_change_nothing(cluster):
    for mode in ("none", "report"):
        cluster["lb1"].start(mode)
        assert not cluster.hang("lb1", "haproxy", 5)
    assert cluster["lb1"].outcomes() == ["reported", "reported"]
    cluster["lb1"].start("act")
    assert cluster.run(70) == [("lb1", "haproxy")]


@pytest.mark.parametrize(("name", "service"), [("mail1", "dovecot"), ("lb1", "haproxy")])
def test_the_third_hang_drains(cluster, name, service):
    assert cluster.hang(name, service, 5) == [(name, service), (name, service), (name, "drain")]
    assert "ha_mail_remedy_drained 1" in cluster[name].metrics_file.read_text()
    cluster[name].maintenance, cluster[name].faults = False, {}
    cluster.run(5)
    assert "ha_mail_remedy_drained 0" in cluster[name].metrics_file.read_text()


BEHIND = {"peers": {}, "seats": {"seat1": {"peer": "mail1", "copy": "behind"}}}


@pytest.mark.parametrize(
    ("reason", "spoil"),
    [
        ("in service", lambda nodes: setattr(nodes["mail2"], "maintenance", True)),
        ("in service", lambda nodes: setattr(nodes["lb2"], "silent", True)),
        ("postfix is not", lambda nodes: nodes["mail2"].faults.update(postfix=FAILING)),
        ("deliver", lambda nodes: nodes["mail2"].results["mail_store"].update(copies=None)),
        ("behind", lambda nodes: nodes["mail2"].results["mail_store"].update(copies=BEHIND)),
        ("another server", lambda nodes: nodes["lb1"].results["haproxy"].update(servers=[])),
        ("can hold", lambda nodes: [nodes[name].results.pop("vrrp") for name in MAIL[1:]]),
        ("VRRP state", lambda nodes: nodes["mail1"].results.pop("vrrp")),
        ("mailboxes is unknown", lambda nodes: nodes["mail1"].results.pop("mail_store")),
    ],
)
def test_a_drain_needs_positive_evidence(cluster, reason, spoil):
    cluster.hang("mail1", "dovecot", 2)
    spoil(cluster)
    assert len(cluster.hang("mail1", "dovecot")) == 2
    assert reason in cluster["mail1"].remedies.state()["withheld"]["drain"]


@pytest.mark.parametrize("kind", ["own", "undelivered"])
def test_the_queue_is_flushed_once_after_an_outage(cluster, kind):
    queue = cluster["mail1"].results["postfix_queue"]
    queue["own"] = {"recipients": 0}
    queue[kind] = {"recipients": 3, "oldest": 900}
    queue["queues"]["deferred"]["messages"] = 3
    assert not cluster.run(200)
    cluster["mail2"].results["mail_store"]["writable"] = False
    assert not cluster.run(200)
    cluster["mail2"].results["mail_store"]["writable"] = True
    assert not cluster.run(15)
    assert cluster.run(600) == [("mail1", "flush")]


def test_a_withheld_flush_stays_visible_between_checks_of_the_queue(cluster):
    queue = cluster["mail1"].results["postfix_queue"]
    queue["own"] = {"recipients": 3, "oldest": 900}
    queue["queues"]["deferred"]["messages"] = 3
    cluster["mail2"].lock = cluster["mail2"].silent = True
    cluster.run(30)
    cluster["mail2"].silent = False
    cluster.run(60)
    for _ in range(4):
        assert not cluster.run(5)
        assert "lock" in cluster["mail1"].remedies.state()["withheld"]["flush_queue"]
    queue["own"] = queue["undelivered"] = {"recipients": 0}
    cluster.run(15)
    assert not cluster["mail1"].remedies.state()["withheld"]


def test_a_drained_node_that_still_hangs_stays_exhausted_after_a_restart_of_the_daemon(cluster):
    cluster.hang("mail1", "postfix", 3)
    cluster.now += 4000
    cluster["mail1"].start()
    assert len(cluster.run(80)) == 3
    assert 'exhausted{remedy="restart_postfix"} 1' in cluster["mail1"].metrics_file.read_text()


def interleave(cluster, names, rng):
    """Run three steps of each node, and let ``rng`` choose which one continues at each request, response and act."""
    turns, back, errors = {name: threading.Semaphore(0) for name in names}, threading.Semaphore(0), []

    def switch():
        back.release()
        turns[threading.current_thread().name].acquire()

    def work(name):
        turns[name].acquire()
        try:
            for _ in range(3):
                cluster[name].remedies.step()
        except Exception as error:
            errors.append(error)
        del turns[name]
        back.release()

    cluster.switch = switch
    for name in names:
        threading.Thread(target=work, args=[name], name=name, daemon=True).start()
    while turns:
        turns[rng.choice(list(turns))].release()
        assert back.acquire(timeout=30)
    cluster.switch = cluster.lost = lambda: False
    assert not errors


@pytest.mark.parametrize("seed", range(100))
def test_one_node_acts_at_a_time_and_each_gets_its_turn(cluster, seed):
    rng = random.Random(seed)
    hangs = {"mail1": "dovecot", "mail2": "postfix", "mail3": "patroni"}
    # If answers are lost, exclusion is promised only between nodes that share a group.
    if seed % 2:
        cluster.lost = lambda: rng.random() < 0.1
    else:
        hangs["lb1"] = "haproxy"
    for name, service in hangs.items():
        cluster[name].faults[service] = HUNG
    cluster.run(60)
    cluster.now += 5
    interleave(cluster, hangs, rng)
    assert sorted(cluster.run(10)) == sorted(hangs.items())
    assert cluster.most_at_once == 1


def test_a_hung_patroni_is_restarted_beside_a_standby_leader(cluster):
    cluster["mail2"].results["patroni"]["this"].update(primary=False, standby_leader=True)
    cluster["mail1"].faults["patroni"] = HUNG
    assert [node for node, _action in cluster.run(300)] == ["mail1"]


def test_a_passive_site_flushes_its_queue_when_the_active_one_is_back(cluster):
    queue, seat = cluster["mail1"].results["postfix_queue"], {"primary": ""}
    queue["own"] = {"recipients": 3, "oldest": 900}
    queue["queues"]["deferred"]["messages"] = 3
    cluster["mail1"].results["mail_store"]["copies"] = {"site": "passive", "peers": {}, "seats": {"seat01": seat}}
    assert not cluster.run(200)
    seat["primary"] = "far1"
    assert cluster.run(600) == [("mail1", "flush")]
