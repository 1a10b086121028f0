"""deleted-limit of role dovecot: which entries it removes, and when it must remove none."""

import json
import os
import pathlib
import subprocess

import jinja2
import pytest

from ha_mail import Problem

MB = 1 << 20
CONFIG = {
    "folder": "Recently deleted",
    "limit_mb": 0,
    "fallback_limit_mb": 5,
    "replicated": True,
    "seats": {"seat01": "192.0.2.201", "seat02": "192.0.2.202"},
}
ANNA = "anna@example.org"


class Node:
    """What the commands of a node answer about one account of seat01, whose quota is 1000 bytes."""

    def __init__(self, program):
        self.entries, self.sweeps = {}, []
        self.addresses, self.serving, self.paused = {"192.0.2.201"}, True, False
        self.program, self.limiter = program, program.Limiter(CONFIG)
        self.limiter.started_at = 0

    def accounts(self, _column, _value):
        return [self.program.Account(ANNA, 1000, "seat01", self.paused)]

    def run(self, *command, **_options):
        missing = self.entries is None and command[0] == "doveadm"
        return subprocess.CompletedProcess(command, 68 if missing else 0, "" if missing else self.output(command), "")

    def output(self, command):
        if command[0] == "ip":
            return "2: eth0" if command[-1] in self.addresses else ""
        if command[1] == "status":
            return json.dumps({"seats": {"seat01": {"serving": self.serving}}})
        assert command[:3] == ("doveadm", "-o", "doveadm_port=0")
        if "status" in command:
            return json.dumps([{"guid": "g", "vsize": sum(size for size, _ in self.entries.values())}])
        if "fetch" in command:
            return json.dumps(
                [
                    {"uid": uid, "size.virtual": size, "date.saved.unixtime": moment}
                    for uid, (size, moment) in self.entries.items()
                ]
            )
        if "savedbefore" in command:
            self.sweeps.append(command[-1])
            return ""
        assert command[5:-1] == ("expunge", "-u", ANNA, "--", "mailbox-guid", "g", "uid")
        last = int(command[-1].removeprefix("1:"))
        self.entries = {uid: entry for uid, entry in self.entries.items() if uid > last}
        return ""

    def fill_disk(self, since):
        with open(self.program.DISK_FULL, "w", encoding="ascii"):
            os.utime(self.program.DISK_FULL, (since, since))


@pytest.fixture(name="program")
def fixture_program(load, tmp_path):
    program = load("node/ha_mail/dovecot/deleted_limit.py")
    program.DISK_FULL, program.EVENTS = str(tmp_path / "disk-full"), str(tmp_path / "events")
    return program


@pytest.fixture(name="node")
def fixture_node(program, monkeypatch):
    node = Node(program)
    monkeypatch.setattr(program.commands, "run", node.run)
    monkeypatch.setattr(program, "accounts", node.accounts)
    return node


@pytest.mark.parametrize(
    "limit_mb, quota, expected", [(0, 1000, 1000), (0, 0, 5 * MB), (2, 1000, 2 * MB), (2, 0, 2 * MB)]
)
def test_the_limit_is_the_setting_or_the_quota_or_the_fallback(program, limit_mb, quota, expected):
    assert program.limit_bytes(CONFIG | {"limit_mb": limit_mb}, quota) == expected


@pytest.mark.parametrize(
    "sizes, left",
    [
        ([500, 500], [1, 2]),
        ([500, 500, 1], [2, 3]),
        ([1, 1, 600, 600], [4]),
        ([1001], []),
        ([], []),
    ],
)
def test_the_oldest_entries_go_and_no_more_than_necessary(node, sizes, left):
    node.entries = {uid: (size, 0) for uid, size in enumerate(sizes, 1)}
    node.limiter.trim(ANNA)
    assert list(node.entries) == left


def test_an_account_without_the_folder_is_not_tried_again(node):
    node.entries, node.limiter.pending = None, {ANNA: 0}
    node.limiter.trim_due()
    assert not node.limiter.pending


def test_a_node_without_the_address_removes_nothing(node):
    node.entries, node.addresses = {1: (2000, 0)}, set()
    node.limiter.trim(ANNA)
    assert list(node.entries) == [1]


@pytest.mark.parametrize("obstacle, value", [("serving", False), ("paused", True)])
def test_a_mailbox_that_is_not_served_is_trimmed_later(node, obstacle, value):
    node.entries = {1: (2000, 0)}
    setattr(node, obstacle, value)
    with pytest.raises(Problem):
        node.limiter.trim(ANNA)
    node.limiter.pending[ANNA] = 0
    node.limiter.trim_due()
    setattr(node, obstacle, not value)
    node.limiter.trim_due()
    assert list(node.entries) == [1], "not before its time"
    node.limiter.not_before.clear()
    node.limiter.trim_due()
    assert not node.entries and not node.limiter.pending


def test_on_a_full_disk_each_deletion_frees_its_size_once(node):
    node.fill_disk(since=100)
    node.entries = {1: (100, 10), 2: (100, 20), 3: (100, 30), 4: (100, 100)}
    for _ in range(2):
        node.limiter.trim(ANNA)
        assert list(node.entries) == [2, 3, 4]
    node.entries[5] = (150, 110)
    node.limiter.trim(ANNA)
    assert list(node.entries) == [4, 5]


def test_the_sweep_takes_the_oldest_first_from_served_seats_while_the_disk_is_full(node):
    def steps(count):
        for _ in range(count):
            node.limiter.sweep_step()
        return node.sweeps

    assert not steps(10)
    node.fill_disk(since=100)
    assert steps(2) == ["7d"]
    os.unlink(node.program.DISK_FULL)
    assert steps(10) == ["7d"]
    node.fill_disk(since=200)
    assert steps(20) == ["7d", "7d", "3d", "1d"]


def test_events_are_read_once_in_whole_lines_and_the_file_stays_small(program):
    def line(user):
        return json.dumps({"fields": {"user": user}}).encode() + b"\n"

    events = program.EventFile(program.EVENTS)
    with open(program.EVENTS, "ab", buffering=0) as file:
        file.write(line("a") * 60000 + b"garbage\n" + line("b")[:9])
        assert events.new_users() == {"a"}
        file.write(line("b")[9:])
        assert events.new_users() == {"b"}
        assert not events.new_users() and os.stat(program.EVENTS).st_size == 0
        file.write(line("c"))
        assert events.new_users() == {"c"}


@pytest.mark.parametrize("days, left, sweeps", [(0, [1], []), (14, [], ["7d", "3d", "1d"])])
def test_without_retention_a_folder_of_that_name_is_the_users_own(program, node, days, left, sweeps):
    template = pathlib.Path(__file__).parents[2] / "roles/dovecot/templates/deleted-limit.json.j2"
    environment = jinja2.Environment()
    environment.filters |= {"to_nice_json": json.dumps, "items2dict": lambda *_, **__: CONFIG["seats"]}
    limiter = program.Limiter(
        json.loads(
            environment.from_string(template.read_text(encoding="utf-8")).render(
                dovecot_deleted_days=days,
                dovecot_deleted_folder="Recently deleted",
                dovecot_deleted_limit_mb=0,
                dovecot_deleted_fallback_limit_mb=5,
                dovecot_replicator_port=10103,
                dovecot_seats=[],
            )
        )
    )
    node.entries = {1: (2000, 0)}
    node.fill_disk(since=100)
    for _ in range(10):
        limiter.sweep_step()
    limiter.trim(ANNA)
    assert (list(node.entries), node.sweeps) == (left, sweeps)


def test_a_restart_on_a_full_disk_does_not_count_a_deletion_again(program, node):
    node.fill_disk(since=100)
    node.entries = {1: (100, 10), 2: (100, 20), 3: (100, 100)}
    node.limiter.trim(ANNA)
    program.Limiter(CONFIG).trim(ANNA)
    assert list(node.entries) == [2, 3]


@pytest.mark.parametrize(("mode", "left"), [("active", 1), ("passive", 2), ("closed", 2)])
def test_only_the_active_site_trims(node, monkeypatch, mode, left):
    site = node.program.site
    monkeypatch.setattr(site, "read", lambda: site.State(site.Mode(mode), valid_until=site.now() + 20))
    node.entries = {1: (600, 10), 2: (600, 20)}
    node.limiter.trim(ANNA)
    assert len(node.entries) == left
