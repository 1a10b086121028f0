"""The health daemon confirms good results without processes, and leaves everything else to the programs."""

import json
import pathlib
import random
import socket
import subprocess
import sys

import pytest
import yaml

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._health.checks import etcd as etcd_check
from ansible_collections.mail.ha.plugins.module_utils._health.checks import node
from ansible_collections.mail.ha.plugins.module_utils._store import mail_store
from ha_mail import database, etcd, netlink
from ha_mail.monitoring.health import programs, shortcuts
from ha_mail.monitoring.health.shortcuts import Shortcut, Shortcuts

WIRING = pathlib.Path(__file__).resolve().parents[2] / "playbooks/group_vars/all/wiring"


class World:
    """A program that prints the state, and fails if that is negative."""

    def __init__(self, is_output=False):
        self.state, self.now, self.runs, self.reads, self.during_run = 0, 0, 0, 0, None
        self.run = Shortcuts(lambda *_: Shortcut(self.read, is_output), self.spawn, lambda: self.now)

    def read(self):
        self.reads += 1
        if self.state < 0:
            sys.exit("broken")
        return str(self.state)

    def spawn(self, _argv, _environment):
        self.runs += 1
        if self.during_run is not None:
            self.state, self.during_run = self.during_run, None
        return int(self.state < 0), str(self.state), ""


@pytest.mark.parametrize("is_output", [False, True])
@pytest.mark.parametrize("seed", range(5))
def test_the_answer_is_always_that_of_the_program(seed, is_output):
    world, chance = World(is_output), random.Random(seed)
    for _ in range(500):
        world.now += chance.choice([15, 15, 900])
        if chance.random() < 0.3:
            world.state = chance.randrange(-1, 3)
        world.during_run = chance.choice([None, None, 0, 1])
        assert world.run(["a"]) == (int(world.state < 0), str(world.state), "")


@pytest.mark.parametrize("is_output", [False, True])
def test_a_good_program_runs_only_first_and_after_an_hour(is_output):
    world = World(is_output)
    for world.now in range(0, shortcuts.MAX_AGE_SECONDS // 2, 15):
        world.run(asking.bounded(["a"], 5))
    assert world.runs == 1
    world.now = shortcuts.MAX_AGE_SECONDS
    world.run(["a"])
    assert world.runs == 2


def test_a_failing_daemon_is_not_asked_twice():
    world = World()
    world.state = -1
    for _ in range(5):
        world.run(["a"])
    assert (world.reads, world.runs) == (1, 5)


@pytest.fixture
def started(monkeypatch):
    """The programs that the checks really start."""
    argvs = []

    def spawn(argv, environment):
        argvs.append(argv)
        return asking.spawn(argv, environment)

    monkeypatch.setattr(asking, "substitute", Shortcuts(programs.Programs({}).find, spawn))
    return argvs


def problems(*argv):
    command = {"name": "a", "argv": list(argv), "expected": None, "remedy": "", "environment": {}}
    return node.answer({"commands": [command], "timeout": 20})["problems"]


def test_the_command_of_a_site_always_runs(started):
    assert [problems("sh", "-c", "exit 0") for _ in range(3)] == [[]] * 3
    assert len(started) == 3


def test_a_skipped_command_runs_once_it_is_installed(started, tmp_path):
    argv = ["sh", "-c", f"[ ! -e {tmp_path}/a ] || exec false 2>&1"]
    assert (problems(*argv), problems(*argv), len(started)) == ([], [], 1)
    (tmp_path / "a").touch()
    assert "exit code 1" in problems(*argv)[0]


def test_free_space_is_that_of_stat(started):
    argv = ["stat", "--file-system", f"--format={mail_store.STAT_FORMAT}", "/"]
    real, own = ([int(word) for word in asking.run(argv)[1].split()] for _ in range(2))
    assert (own, len(started)) == (pytest.approx(real, rel=0.05), 1)


ROLES = """archive backup base certificates clamav directory dovecot haproxy host_firewall importer ldap mta_sts
    password_page postgresql queue_journal rspamd site_agent unbound valkey"""


@pytest.mark.parametrize("role", ROLES.split())
def test_the_commands_of_the_wiring_have_shortcuts(role):
    entries = yaml.safe_load((WIRING / f"{role}.yml").read_text())[f"__{role}_registers"]
    argvs = [command["argv"] for entry in entries for command in entry.get("commands", [])]
    literal = [argv for argv in argvs if isinstance(argv, list)]
    assert literal and all(programs.Programs({}).find(argv, {}) for argv in literal)


def test_etcd_is_judged_from_its_gateway_until_it_has_an_alarm(monkeypatch):
    url, member = "https://a:2379", str(2**64 - 1)
    answers = {
        "cluster/member/list": {"members": [{"ID": member, "name": "a", "clientURLs": [url]}]},
        "maintenance/alarm": {},
        "maintenance/status": {"header": {"member_id": member}, "leader": member, "raftTerm": "2", "dbSize": "4096"},
        "kv/range": {},
    }
    monkeypatch.setattr(etcd.Client, "request", lambda _self, path, _body: answers[path])
    find, runs = programs.Programs({}).find, []
    run = Shortcuts(find, lambda argv, _: runs.append(argv) or (0, json.dumps([] if "endpoint" in argv else {}), ""))
    options = {name: spec.get("default") for name, spec in etcd_check.ARGUMENTS.items()}
    monkeypatch.setattr(asking, "substitute", run)

    def check():
        runs.clear()
        return etcd_check.answer({**options, "url": url, "members": {"a": url}})

    _, _, result = check(), check(), check()
    assert (result["problems"], result["leader"], result["term"], runs) == ([], "a", 2, [])
    answers["maintenance/alarm"] = {"alarms": [{"alarm": "NOSPACE"}]}
    answers["maintenance/status"]["errors"] = ["alarm:NOSPACE"]
    assert check()["problems"]
    assert len(runs) == 3


def test_an_etcd_that_accepts_no_new_connection_is_left_to_etcdctl(monkeypatch):
    connected, is_accepting = [], True

    def request(client, _path, _body):
        if client not in connected and not is_accepting:
            raise etcd.EtcdError("too many open files")
        connected.append(client)
        return {}

    monkeypatch.setattr(etcd.Client, "request", request)
    run = Shortcuts(programs.Programs({}).find, lambda *_: (int(not is_accepting), "[]", ""))
    argv = ["etcdctl", "--command-timeout=2s", "--write-out=json", "endpoint", "health"]
    environment = {"ETCDCTL_ENDPOINTS": "https://a:2379", "ETCDCTL_CERT": "/tls/node.crt"}
    assert [run(argv, environment)[0] for _ in range(3)] == [0] * 3
    is_accepting = False
    assert run(argv, environment)[0] == 1


def test_a_passing_failure_of_the_firewall_check_is_not_kept(monkeypatch):
    monkeypatch.setattr(programs, "_firewall", lambda: "unchanged")
    outputs = ["pending: the table in the kernel is not what was loaded\n", "active\n", "active\n"]
    run = Shortcuts(programs.Programs({}).find, lambda *_: (0, outputs.pop(0), ""))
    answers = [run([f"{programs.LIBRARY}host-firewall", "status"])[1] for _ in range(5)]
    assert answers[1:] == ["active\n"] * 4


def test_another_result_of_a_query_is_noticed(monkeypatch):
    count = 0
    monkeypatch.setattr(database.Session, "rows", lambda *_: [(count,)])
    run = Shortcuts(programs.Programs({}).find, lambda *_: (0, str(count), ""))
    argv = ["psql", "--no-psqlrc", "--quiet", "--tuples-only", "--dbname=port=1 user=mail_reader ", "--command=SELECT"]
    assert run(argv)[1] == "0"
    count = 1
    assert run(argv)[1] == "1"


def test_traffic_is_no_change_of_addresses():
    before = netlink.addresses()
    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()):
        assert netlink.addresses() == before


def test_changes_of_addresses_and_rules_are_seen():
    unshare = ["unshare", "--map-root-user", "--net"]
    if asking.spawn(["env", *unshare, "sh", "-c", "ip address && nft list ruleset"])[0]:
        pytest.skip("needs a network namespace, ip and nft")
    script = f"""
import subprocess, sys
sys.path[:0] = {sys.path!r}
from ha_mail.netlink import addresses, ruleset_generation
for read, change in ((addresses, "ip address add 192.0.2.1/32 dev lo"), (ruleset_generation, "nft add table inet a")):
    before = read()
    assert read() == before
    subprocess.run(change.split(), check=True)
    assert read() != before
"""
    subprocess.run([*unshare, sys.executable, "-c", script], check=True)
