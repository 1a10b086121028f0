"""Directory writes return soon after the loss of the database leader, and no confirmed row is lost.

Runs on the control host of a lab (LAB) with three databases; RUNS=5 repeats kill, cut and freeze. Each node has a
client on its local socket, so that a former leader is still asked to commit while it is partitioned.
"""

import contextlib
import functools
import json
import os
import subprocess
import threading
import time
import uuid

import pytest

from tests.support import waiting
from tests.support.lab import LAB, MAILSERVERS
from tests.support.lab.cluster import wait_for_health
from tests.torture.lab import Node

RUNS = int(os.environ.get("RUNS", "1"))
AIM_SECONDS, RESIGN_SECONDS, TTL_SECONDS = 10, 10, 20
DATA, IMAGE = "/var/lib/postgresql/17", "/var/lib/postgresql/fence-test.img"
WRITER = """
import sys, time, uuid, psycopg2
while True:
    try:
        database = psycopg2.connect("host=/run/postgresql user=postgres target_session_attrs=read-write")
        database.autocommit = True
        while True:
            row = uuid.uuid4().hex
            database.cursor().execute("INSERT INTO fence_test VALUES (%s)", [row])
            if not database.notices:
                print(time.monotonic(), row, flush=True)
            time.sleep(0.05)
    except psycopg2.Error:
        time.sleep(0.25)
"""

wait_for = functools.partial(waiting.wait_for, interval=0.5)


def sql(node, statement):
    return node.run("/usr/lib/postgresql/17/bin/psql", "-U", "postgres", "-Atc", statement)


def fence_log(nodes, since):
    command = ["journalctl", "--unit=ha-mail-patroni-fence", f"--since=@{since}", "--output=cat"]
    return "".join(node.run(*command) for node in nodes)


def is_fencing(node):
    return "ha_mail_leader_fence" in node.run("nft", "list", "tables")


def wait_for_cluster(nodes):
    """Return the leader and the replicas, once both are synchronous and no fence is left."""
    members = []

    def is_complete():
        members[:] = json.loads(nodes[0].run("patronictl", "list", "--format=json", check=False) or "[]")
        return (
            sorted((member["Role"], member["State"]) for member in members)
            == [("Leader", "running"), *[("Quorum Standby", "streaming")] * 2]
            and len({member["TL"] for member in members}) == 1
            and all(node.run("cat", "/run/ha-mail-patroni-fence/status", check=False) == "healthy\n" for node in nodes)
            and not any(is_fencing(node) for node in nodes)
        )

    wait_for(is_complete, 240, "one leader, two synchronous replicas and no fence")
    leader = next(member["Member"] for member in members if member["Role"] == "Leader")
    return sorted(nodes, key=lambda node: node.name != leader)


def rearm(node):
    node.run("/usr/local/lib/ha-mail/patroni-fence", "rearm")


@pytest.fixture(name="nodes", scope="module")
def fixture_nodes():
    nodes = [Node(LAB, name) for name in MAILSERVERS]
    sql(wait_for_cluster(nodes)[0], "CREATE TABLE IF NOT EXISTS fence_test (id text)")
    yield nodes
    leader = wait_for_cluster(nodes)[0]
    sql(leader, "DROP TABLE fence_test")
    rearm(leader)
    wait_for_health(300, timeout=None, interval=0.5)


@contextlib.contextmanager
def writers(nodes):
    """Yield a growing list of (time, node, row) of confirmed commits."""
    confirmed, marker = [], f"fence-test-{uuid.uuid4().hex}"

    def collect(node):
        command = [*node.enter(), "timeout", "600", "python3", "-c", WRITER, marker]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
            for line in process.stdout:
                moment, row = line.split()
                confirmed.append((float(moment), node, row))

    threads = [threading.Thread(target=collect, args=[node], daemon=True) for node in nodes]
    for thread in threads:
        thread.start()
    try:
        wait_for(lambda: len(confirmed) > 20, 60, "commits before the fault")
        yield confirmed
    finally:
        for node in nodes:
            node.run("pkill", "--full", marker, check=False)
        for thread in threads:
            thread.join(30)


def fail_over(nodes, fault, armed=True):
    """Break the leader. Return the longest time without a commit, and what the replicas logged."""
    leader, *replicas = wait_for_cluster(nodes)
    if armed:
        rearm(leader)
    since = int(time.time())
    with writers(nodes) as confirmed:
        with fault(leader, replicas):
            wait_for(lambda: sum(node is not leader for _, node, _ in confirmed) > 40, 90, "commits at a new leader")
            # A frozen leader may report a commit after the thaw that a replica had confirmed before the freeze.
            during_fault = list(confirmed)
        new_leader = wait_for_cluster(nodes)[0]
    stored = set(sql(new_leader, "SELECT id FROM fence_test").split())
    assert [row for _, _, row in confirmed if row not in stored] == []
    last = max(moment for moment, node, _ in during_fault if node is leader)
    first = min(moment for moment, node, _ in confirmed if node is not leader)
    assert first > last, "the former leader confirmed a commit after the new one"
    print(f"\n{fault.__name__}: no commit for {first - last:.1f} s; all {len(confirmed)} confirmed rows are there")
    return first - last, fence_log(replicas, since)


@contextlib.contextmanager
def dropping(node, chains):
    node.run("nft", "-f", "-", stdin=f"table netdev fence_test {{\n{chains}\n}}\n")
    try:
        yield
    finally:
        node.run("nft", "delete", "table", "netdev", "fence_test")


def chain(node, hook, match=""):
    return f"chain {hook}_filter {{ type filter hook {hook} device {node.interface} priority -400; {match} drop; }}"


@contextlib.contextmanager
def killed(leader, _replicas):
    leader.kill()
    try:
        yield
    finally:
        leader.start()


def cut(leader, _replicas):
    return dropping(leader, chain(leader, "ingress") + "\n" + chain(leader, "egress"))


@contextlib.contextmanager
def frozen(leader, _replicas):
    leader.freeze(True)
    try:
        yield
    finally:
        leader.freeze(False)


@contextlib.contextmanager
def signalled(leader, *which):
    leader.run("systemctl", "kill", "--signal=STOP", *which, "patroni")
    try:
        yield
    finally:
        leader.run("systemctl", "kill", "--signal=CONT", "patroni")


def patroni_frozen(leader, _replicas):
    return signalled(leader, "--kill-whom=main")


@contextlib.contextmanager
def wrongly_suspected(leader, _replicas):
    """The leader goes on committing, but accepts no new connection; nothing on its node stops it."""
    leader.run("systemctl", "stop", "ha-mail-patroni-fence")
    try:
        with (
            dropping(leader, chain(leader, "ingress", "tcp dport { 5432, 8008 } tcp flags syn")),
            signalled(leader, "--kill-whom=main"),
        ):
            yield
    finally:
        leader.run("systemctl", "start", "ha-mail-patroni-fence")


@contextlib.contextmanager
def disk_hung(leader, _replicas):
    device = leader.run("findmnt", "--noheadings", "--output=SOURCE", "--mountpoint", DATA).strip()
    assert leader.run("losetup", "--noheadings", "--output=BACK-FILE", device).strip().endswith(IMAGE)
    leader.run("fsfreeze", "--freeze", DATA)
    try:
        yield
    finally:
        leader.run("fsfreeze", "--unfreeze", DATA)


@contextlib.contextmanager
def on_an_image(node):
    """The database of a replica moves to a file system of its own, and back."""
    move = f"truncate -s 4G {IMAGE}; mkfs.ext4 -q {IMAGE}; mv {DATA} {DATA}.old; mkdir {DATA}; "
    move += f"mount -o loop {IMAGE} {DATA}; rmdir {DATA}/lost+found; cp -a {DATA}.old/. {DATA}; rm -r {DATA}.old"
    back = f"cp -a {DATA} {DATA}.new; umount {DATA}; rmdir {DATA}; mv {DATA}.new {DATA}; rm {IMAGE}"
    node.run("sh", "-ec", f"systemctl stop patroni; {move}; systemctl start patroni")
    try:
        yield
    finally:
        node.run("sh", "-ec", f"systemctl stop patroni; {back}; systemctl start patroni")


@pytest.mark.parametrize("fault", [killed, cut, frozen] * RUNS + [wrongly_suspected], ids=lambda fault: fault.__name__)
def test_a_silent_leader_is_replaced(nodes, fault):
    seconds, log = fail_over(nodes, fault)
    assert "with the votes of" in log and seconds < AIM_SECONDS, log


def test_a_deposed_leader_that_returns_within_its_lease_does_not_promote_itself(nodes):
    @contextlib.contextmanager
    def cut_until_demoted(leader, replicas):
        since = int(time.time())
        with cut(leader, replicas):
            yield
            assert f"members/{leader.name}" not in etcd_keys(replicas[0]), "its lease was not revoked"
            wait_for(lambda: "demoted self" in patroni_log(leader, since), 30, "the leader demotes itself")
        wait_for_cluster(nodes)
        assert "promoted self" not in patroni_log(leader, since)

    fail_over(nodes, cut_until_demoted)


def patroni_log(node, since):
    return node.run("journalctl", "--unit=patroni", f"--since=@{since}", "--output=cat")


def test_a_leader_whose_patroni_hangs_gives_up(nodes):
    seconds, log = fail_over(nodes, patroni_frozen)
    assert "with the votes of" in log and seconds < AIM_SECONDS, log


def test_a_second_loss_soon_after_waits_for_the_lease(nodes):
    if "ha-mail/cooldown" not in etcd_keys(nodes[0]):
        fail_over(nodes, cut)
    seconds, log = fail_over(nodes, cut, armed=False)
    assert "its lease has to expire" in log and "fenced" not in log and seconds > TTL_SECONDS - 2, log


def etcd_keys(node):
    return node.run("sh", "-c", "set -a; . /etc/ha-mail/etcd.env; etcdctl get --prefix --keys-only /service/")


def test_a_leader_whose_disk_hangs_gives_up(nodes):
    leader, candidate, _ = wait_for_cluster(nodes)
    with on_an_image(candidate):
        wait_for_cluster(nodes)
        leader.run("patronictl", "switchover", "--force", "--candidate", candidate.name)
        seconds, log = fail_over(nodes, disk_hung)
    assert "with the votes of" in log and seconds < RESIGN_SECONDS + AIM_SECONDS, log


def test_one_replica_alone_deposes_no_leader(nodes):
    leader, replica, _ = wait_for_cluster(nodes)
    rearm(leader)
    since = int(time.time())
    with writers(nodes) as confirmed, dropping(replica, chain(replica, "ingress", "tcp sport { 5432, 8008 }")):
        wait_for(lambda: "it is still the leader" in fence_log([replica], since), 30, "the vote is withdrawn")
    assert {node for _, node, _ in confirmed} == {leader} == {wait_for_cluster(nodes)[0]}


def test_a_restart_and_a_slow_shutdown_are_no_failures(nodes):
    leader, replica, _ = wait_for_cluster(nodes)
    rearm(leader)
    since = int(time.time())
    leader.run("patronictl", "restart", "--force", "ha-mail", leader.name)
    assert wait_for_cluster(nodes)[0] is leader
    checkpointer = leader.run("pgrep", "--full", "^postgres: .*checkpointer").strip()
    leader.run("kill", "-STOP", checkpointer)
    try:
        leader.run("systemctl", "stop", "--no-block", "patroni")
        time.sleep(RESIGN_SECONDS + 4)
    finally:
        leader.run("kill", "-CONT", checkpointer, check=False)
        leader.run("systemctl", "stop", "patroni")
        leader.run("systemctl", "start", "patroni")
    log = fence_log([leader, replica], since)
    assert "fenced" not in log and "giving up" not in log


def test_nothing_is_fenced_while_patroni_is_paused(nodes):
    leader, *replicas = wait_for_cluster(nodes)
    rearm(leader)
    since = int(time.time())
    leader.run("patronictl", "pause", "--wait")
    try:
        with signalled(leader):
            time.sleep(RESIGN_SECONDS + 3)
    finally:
        replicas[0].run("patronictl", "resume")
    log = fence_log(nodes, since)
    assert "fenced" not in log and "giving up" not in log
    assert wait_for_cluster(nodes)[0] is leader
