"""The decisions of patroni-fence, against an etcd in memory. tests/e2e/test_leader_fence.py has the real daemons."""

import contextlib
import json
import random
import signal
import socket
import threading

import pytest

from ha_mail import Problem
from ha_mail.cluster.leader_fence import probes, settings
from ha_mail.cluster.leader_fence.cluster import Cluster
from ha_mail.cluster.leader_fence.resignation import Resignation
from ha_mail.cluster.leader_fence.voter import Voter
from ha_mail.etcd import EtcdError, decode, encode

PREFIX = "/service/test/"
MEMBERS = {name: settings.Member(name, f"192.0.2.{number}", name) for number, name in enumerate("abc", 1)}


def configuration(name):
    return settings.Settings(name, MEMBERS, "test", [], 5432, 8008, "", "", 3, 10)


class Etcd:
    """Member a leads, b and c are its standbys. `around` may fail or delay a request, or run others first."""

    def __init__(self):
        self.now, self.revision, self.keys, self.leases = 0.0, 0, {}, {}
        self.around, self.on_deposal = lambda _path, apply: apply(), lambda: None
        self.leases["of a"] = 1000
        self.put("leader", "a", "of a")
        self.put("sync", {"leader": "a", "sync_standby": "b,c", "quorum": 1})
        self.put("config", {"synchronous_mode": "quorum"})
        for name in MEMBERS:
            self.put(f"members/{name}", {"timeline": 1})

    def put(self, name, value, lease=None):
        self.revision += 1
        self.keys[name] = (value if isinstance(value, str) else json.dumps(value), self.revision, lease)

    def expire(self):
        self.keys = {name: key for name, key in self.keys.items() if not key[2] or self.leases[key[2]] > self.now}

    def request(self, path, body, **_options):
        return self.around(path, lambda: self.apply(path, body))

    def apply(self, path, body):
        self.expire()
        name = decode(body.get("key", "")).removeprefix(PREFIX)
        if path == "kv/range":
            return {
                "kvs": [
                    {
                        "key": encode(PREFIX + name),
                        "value": encode(value),
                        "mod_revision": str(revision),
                        "lease": lease or "",
                    }
                    for name, (value, revision, lease) in self.keys.items()
                ]
            }
        if path == "lease/grant":
            self.leases[str(len(self.leases) + 1)] = self.now + body["TTL"]
            return {"ID": str(len(self.leases))}
        if path == "lease/revoke":
            self.leases[body["ID"]] = self.now
            self.expire()
        elif path == "kv/put":
            self.put(name, decode(body["value"]), body.get("lease"))
        elif path == "kv/deleterange":
            return {"deleted": str(int(bool(self.keys.pop(name, None))))}
        elif all(
            self.keys.get(decode(item["key"]).removeprefix(PREFIX), ("", 0))[1] == item["mod_revision"]
            for item in body["compare"]
        ):
            self.on_deposal()
            for operation in body["success"]:
                self.apply("kv/put", operation["request_put"])
            return {"succeeded": True}
        return {}


class Replica:
    """A voter and its node's packet filter."""

    def __init__(self, etcd, name):
        self.etcd, self.name, self.fenced_until, self.fails = etcd, name, 0.0, False
        self.cluster = Cluster(etcd, "test")
        self.restart()
        self.silence.record(True)

    def restart(self):
        self.silence = probes.Silence(lambda: self.etcd.now)
        self.voter = Voter(configuration(self.name), self.cluster, self, self.silence, lambda: self.etcd.now)

    def fence(self, _address, seconds):
        if self.fails:
            raise Problem("nft failed")
        self.fenced_until = self.etcd.now + seconds

    def lift(self):
        self.fenced_until = 0.0

    @property
    def is_fenced(self):
        return self.fenced_until > self.etcd.now

    def step(self):
        with contextlib.suppress(EtcdError, Problem):
            self.voter.step(self.cluster.read())


def run(etcd, replicas, seconds, hearing=()):
    for _ in range(int(seconds * 4)):
        for replica in replicas:
            replica.silence.record(replica in hearing)
            replica.step()
        etcd.now += 0.25


@pytest.fixture(name="etcd")
def fixture_etcd():
    return Etcd()


@pytest.fixture(name="replicas")
def fixture_replicas(etcd):
    return [Replica(etcd, name) for name in "bc"]


def test_both_standbys_depose_a_silent_leader_and_outdate_its_view_of_the_standbys(etcd, replicas):
    sync = etcd.keys["sync"]
    run(etcd, replicas, 3)
    assert etcd.keys["leader"][0] != "(deposed)" and not any(replica.is_fenced for replica in replicas)
    run(etcd, replicas, 0.5)
    assert "leader" not in etcd.keys
    assert etcd.keys["sync"][0] == sync[0] and etcd.keys["sync"][1] > sync[1]


def test_a_fence_stays_until_the_replica_follows_the_new_leader(etcd, replicas):
    run(etcd, replicas, 4)
    etcd.put("leader", "b")
    etcd.put("members/b", {"timeline": 2})
    run(etcd, replicas, 20, hearing=replicas)
    assert [replica.is_fenced for replica in replicas] == [False, True]
    etcd.put("members/c", {"timeline": 2})
    run(etcd, replicas, 0.25, hearing=replicas)
    assert not replicas[1].is_fenced


def test_a_lone_vote_is_withdrawn(etcd, replicas):
    run(etcd, replicas, 5, hearing=replicas[1:])
    assert replicas[0].is_fenced
    run(etcd, replicas, 4, hearing=replicas[1:])
    assert etcd.keys["leader"][0] == "a" and not replicas[0].is_fenced and "ha-mail/votes/b" not in etcd.keys


@pytest.mark.parametrize("delay", [1, 3, 5, 7, 9])
def test_a_replica_that_lost_the_leader_earlier_still_gets_the_other_vote(etcd, replicas, delay):
    run(etcd, replicas, delay, hearing=replicas[1:])
    run(etcd, replicas, 8)
    assert "leader" not in etcd.keys


NO_FAILOVER = [
    ("config", {"synchronous_mode": "quorum", "pause": True}),
    ("config", {"synchronous_mode": "quorum", "standby_cluster": {"host": "far"}}),
    ("config", {"synchronous_mode": False}),
    ("config", "[not json"),
    ("sync", {"leader": "a", "sync_standby": None}),
    ("sync", {"leader": "b", "sync_standby": "a,c"}),
]


@pytest.mark.parametrize(("key", "value"), [*NO_FAILOVER, ("ha-mail/cooldown", "c"), ("leader", "unknown")])
def test_nothing_is_fenced(etcd, replicas, key, value):
    etcd.put(key, value, "of a")
    run(etcd, replicas, 5)
    assert etcd.keys["leader"][0] != "(deposed)" and not any(replica.is_fenced for replica in replicas)


def test_no_vote_without_a_fence(etcd, replicas):
    replicas[0].fails = True
    run(etcd, replicas, 20)
    assert etcd.keys["leader"][0] == "a"


def test_a_leader_that_was_never_heard_may_still_be_booting(etcd, replicas):
    for replica in replicas:
        replica.restart()
    run(etcd, replicas, 20)
    assert etcd.keys["leader"][0] == "a"


def test_a_failed_vote_is_repeated_at_once(etcd, replicas):
    failures = [EtcdError("timeout")]

    def around(path, apply):
        if path == "kv/put" and failures:
            raise failures.pop()
        return apply()

    etcd.around = around
    run(etcd, replicas, 4)
    assert not failures and "leader" not in etcd.keys


def test_a_vote_that_outlived_its_fence_during_an_outage_of_etcd_does_not_count(etcd, replicas):
    run(etcd, replicas, 4, hearing=replicas[1:])
    etcd.now += 50
    etcd.leases = dict.fromkeys(etcd.leases, etcd.now + 8)
    run(etcd, replicas[1:], 4)
    assert {"ha-mail/votes/b", "ha-mail/votes/c", "leader"} <= etcd.keys.keys() and not replicas[0].is_fenced


@pytest.mark.parametrize("key", ["leader", "sync", "config", "ha-mail/votes/c", "ha-mail/cooldown"])
def test_a_change_after_the_read_stops_the_deposal(etcd, key):
    cluster = Cluster(etcd, "test")
    view = cluster.read()
    etcd.put(key, "changed")
    assert not cluster.depose(view) and cluster.read().leader != "(deposed)"


def test_only_a_deposed_leader_loses_its_lease(etcd, replicas):
    run(etcd, replicas, 30, hearing=replicas[1:])
    assert etcd.leases["of a"] > etcd.now
    run(etcd, replicas, 8)
    assert etcd.leases["of a"] <= etcd.now


def test_any_member_finishes_a_deposal(etcd):
    cluster = Cluster(etcd, "test")
    assert cluster.depose(cluster.read()) and cluster.read().leader == "(deposed)"
    Replica(etcd, "a").step()
    assert "leader" not in etcd.keys and etcd.leases["of a"] <= etcd.now


def test_the_cooldown_can_be_ended(etcd, replicas):
    run(etcd, replicas, 4)
    assert [replicas[0].cluster.rearm(), replicas[0].cluster.rearm()] == [True, False]


def simulate(seed):
    """Return whether the leader was deposed."""
    rng, etcd = random.Random(seed), Etcd()
    replicas, busy, delayed, deposals = [Replica(etcd, name) for name in "bc"], set(), [], []

    def step(replica):
        if replica not in busy:
            busy.add(replica)
            replica.step()
            busy.remove(replica)

    def around(_path, apply):
        # Time passes, and the other replica acts, between any two requests.
        for _ in range(rng.choice([0, 0, 0, 4])):
            etcd.now += 0.25
            step(rng.choice(replicas))
        chance = rng.random()
        if chance < 0.1:
            delayed.append(apply)
        elif chance < 0.9:
            return apply()
        else:
            apply()
        raise EtcdError("timeout")

    def on_deposal():
        assert not json.loads(etcd.keys["config"][0]).get("pause"), seed
        deposals.append(etcd.now)

    etcd.around, etcd.on_deposal = around, on_deposal
    while etcd.now < 60 and not (deposals and etcd.now > deposals[0] + 15):
        replica, chance = rng.choice(replicas), rng.random()
        if chance < 0.02:
            replica.restart()
        elif chance < 0.08:
            replica.silence.record(True)
        elif chance < 0.1:
            etcd.put("config", {"synchronous_mode": "quorum", "pause": rng.random() < 0.3})
        elif chance < 0.2 and delayed:
            delayed.pop(rng.randrange(len(delayed)))()
        step(replica)
        etcd.now += 0.1
        if deposals and etcd.now < deposals[0] + 15:
            assert all(replica.is_fenced for replica in replicas), seed
    return bool(deposals)


def test_all_standbys_are_fenced_throughout_an_election_whatever_happens_to_requests():
    assert sum(simulate(seed) for seed in range(300)) > 100


class Leader:
    """A resignation, and the signals that it sends."""

    def __init__(self, etcd):
        self.etcd, self.signals, self.cluster = etcd, [], Cluster(etcd, "test")
        self.disk, self.patroni = (probes.Silence(lambda: etcd.now) for _ in range(2))
        self.resignation = Resignation(configuration("a"), self.cluster, self, self.disk, self.patroni)

    def send(self, program, number):
        self.signals.append((program, number))
        return 1

    def run(self, seconds, disk=True, patroni=True):
        for _ in range(seconds):
            self.disk.record(disk)
            self.patroni.record(patroni)
            self.resignation.resume_if_disk_works()
            with contextlib.suppress(EtcdError):
                self.resignation.step(self.cluster.read())
            self.etcd.now += 1
        signals, self.signals = self.signals, []
        return signals


def test_patroni_is_suspended_while_the_disk_hangs(etcd):
    leader = Leader(etcd)
    assert leader.run(60) == leader.run(9, disk=False) == []
    assert leader.run(5, disk=False) == [("patroni", signal.SIGSTOP), ("postgres", signal.SIGKILL)]
    etcd.put("leader", "b")
    assert leader.run(60, disk=False, patroni=False) == []
    assert leader.run(5) == [("patroni", signal.SIGCONT)]


def test_postgresql_is_killed_if_patroni_hangs(etcd):
    assert Leader(etcd).run(15, patroni=False) == [("postgres", signal.SIGKILL)]


@pytest.mark.parametrize(("key", "value"), [*NO_FAILOVER, ("leader", "b")])
def test_no_resignation_without_a_successor(etcd, key, value):
    etcd.put(key, value)
    assert Leader(etcd).run(60, disk=False, patroni=False) == []


def test_no_resignation_if_etcd_cannot_write_either(etcd):
    def around(path, apply):
        if path != "kv/range":
            raise EtcdError("timeout")
        return apply()

    etcd.around = around
    assert Leader(etcd).run(60, disk=False) == []


def test_a_pause_of_the_machine_is_no_silence(monkeypatch):
    times = iter([0, 0.25, 60, 60.25])
    monkeypatch.setattr(probes.time, "monotonic", lambda: next(times, 61))
    clock = probes.RunningClock()
    assert [clock.now() for _ in range(3)] == [0.25, 0.75, 1.0]


def test_a_kernel_that_accepts_for_a_frozen_server_is_no_answer():
    member = settings.Member("a", "127.0.0.1", "a")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]

        def serve_once():
            listener.accept()[0].close()

        threading.Thread(target=serve_once, daemon=True).start()
        assert probes.postgresql_answers(member, port, 30)
        assert not probes.postgresql_answers(member, port, 0.1)
        assert not probes.patroni_answers(member, port, "/patroni", 0.1)
    assert not probes.postgresql_answers(member, port, 0.1)


@pytest.mark.parametrize("text", ["", "[]", '{"name": "a"}'])
def test_bad_settings_name_the_remedy(tmp_path, text):
    (tmp_path / "settings").write_text(text)
    with pytest.raises(Problem, match="--tags postgresql"):
        settings.load(str(tmp_path / "settings"))
