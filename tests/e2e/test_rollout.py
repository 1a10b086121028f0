"""Staged rollouts on a healthy lab (LAB) with mail_internet: a bad setting stops at one node, under the ledger."""

import contextlib
import json
import os
import signal
import subprocess
import time

import pytest

from tests.support import ROOT, nodes, playbooks
from tests.support.lab import MAILSERVERS
from tests.support.lab.operations import playbook, wait_until_healthy
from tests.support.waiting import wait_for

AFFECTED_SECONDS = 60
FILES = {
    "postfix": "/etc/postfix/main.cf",
    "dovecot": "/etc/dovecot/dovecot.conf",
    "rspamd": "/etc/ha-mail/rspamd/rspamd.conf",
    "haproxy": "/etc/haproxy/haproxy.cfg",
    "host_firewall": "/run/ha-mail-firewall.loaded",
}
DIRECTORIES = (
    "/etc/postfix /etc/dovecot /etc/ha-mail/rspamd /etc/haproxy /etc/ha-mail/host-firewall /etc/systemd/system"
)
WITHOUT_PROXIED_PORTS = (
    "{{ mail_service_catalogue | rejectattr('name', 'eq', 'mail behind the balancers') | list"
    " | mail.ha.firewall_rules(inventory_hostname, groups, hostvars, mail_admin_networks) }}"
)
# Each passes its daemon's checker. Role: variables, a line of the diff, and the probe that must fail.
BAD = {
    "postfix": (
        {"postfix_extra_settings": {"smtpd_data_restrictions": ["defer"]}},
        "+smtpd_data_restrictions = defer",
        "message through smtp",
    ),
    "dovecot": (
        {"dovecot_extra_settings": {"protocol imap": {"imap_max_line_length": 20}}},
        "imap_max_line_length = ",
        "message through smtp",
    ),
    "rspamd": (
        {"rspamd_extra_settings": {"regexp": {"SITE_TYPO": {"re": "Subject=/lottery|/iH", "score": 400}}}},
        "SITE_TYPO",
        "its spam score has risen",
    ),
    # Without a unit, these are milliseconds.
    "haproxy": ({"haproxy_imap_timeout": "1"}, "+    timeout client 1", "login to imaps of HAProxy"),
    "host_firewall": ({"host_firewall_rules": WITHOUT_PROXIED_PORTS}, "mail behind the balancers", "port 10993 from"),
}
GOOD = {"postfix_extra_settings": {"smtp_destination_rate_delay": "1s"}}
WATCH = """
import os, select, sys, time
last = os.stat(sys.argv[1]).st_mtime_ns
print("ready", flush=True)
while not select.select([sys.stdin], [], [], 0.2)[0]:
    if last != (last := os.stat(sys.argv[1]).st_mtime_ns):
        print(time.time(), flush=True)
        time.sleep(2)  # until the file is complete
        last = os.stat(sys.argv[1]).st_mtime_ns
"""


def site(variables=None, *options, check=True):
    return playbooks.run("playbooks/site.yml", *options, variables=variables, check=check)


def state():
    script = f"find {DIRECTORIES} -type f -printf '%m %u:%g ' -exec sha256sum {{}} ';' | sort; nft -s list table inet ha_mail_host"
    return {node: nodes.shell(node, script).stdout for node in MAILSERVERS}


@contextlib.contextmanager
def replacements(path):
    """For each node, the times at which the file was replaced during the block."""
    times, watchers = {}, {}
    for node in MAILSERVERS:
        command = nodes.exec_command(nodes.container(node), "python3", "-c", WATCH, path, has_input=True)
        watchers[node] = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert watchers[node].stdout.readline() == "ready\n"
    try:
        yield times
    finally:
        times.update({node: [*map(float, watcher.communicate("\n")[0].split())] for node, watcher in watchers.items()})


@pytest.fixture(scope="class")
def under_the_ledger():
    """A bad setting may refuse mail on one node for a moment, so only the verdict about acknowledged mail counts."""
    nodes.run("outside", "rm", "-rf", "/var/lib/ha-mail-ledger/rollout")
    playbook("ledger-start", "-e", "ledger_name=rollout")
    try:
        yield
    finally:
        playbook("ledger-stop", "-e", "ledger_name=rollout")
        site()
    playbook("ledger-report", "-e", "ledger_name=rollout")
    report = json.loads((ROOT / ".cache/ledger/rollout/report.json").read_text())
    gaps = {probe: row["longest_gap"]["seconds"] for probe, row in report["probes"].items()}
    print(f"\n{report['messages']}, longest gaps {gaps}")
    assert report["verdict"]["ok"] and report["messages"]["accepted"] > 30
    wait_until_healthy()


@pytest.mark.usefixtures("under_the_ledger")
class TestUnderTheLedger:
    @pytest.mark.parametrize("role", BAD)
    def test_a_bad_setting_stops_at_one_node_which_gets_its_files_back(self, role):
        variables, line, probe = BAD[role]
        before = state()
        with replacements(FILES[role]) as times:
            result = site(variables, f"--tags={role}", check=False)
        assert result.returncode, result.describe()
        for text in (line, probe, "mail1 now passes its check", "was not applied to mail2, mail3"):
            assert text in result.output, result.describe()
        assert state() == before
        assert {node: len(found) for node, found in times.items()} == {"mail1": 2, "mail2": 0, "mail3": 0}
        print(f"\n{role}: in effect for {times['mail1'][1] - times['mail1'][0]:.0f} s")
        assert times["mail1"][1] - times["mail1"][0] < AFFECTED_SECONDS


def test_a_good_change_reaches_the_other_nodes_after_the_first_and_leaves_no_saved_files():
    try:
        with replacements(FILES["postfix"]) as times:
            site(GOOD)
        assert times["mail1"][0] + 1 < min(times["mail2"] + times["mail3"])
        for node in MAILSERVERS:
            assert nodes.on(node, "postconf", "-h", "smtp_destination_rate_delay", strip=True) == "1s"
            assert not nodes.on(node, "find", "/var/lib/ha-mail-deploy", "-name", "*.previous")
    finally:
        site({"mail_rollout": "parallel"})


def test_each_load_balancer_passes_its_whole_check_also_without_the_vip():
    try:
        output = site({"haproxy_imap_timeout": "36m"}, "--tags=haproxy").output
    finally:
        site({"mail_rollout": "parallel"}, "--tags=haproxy")
    assert "Role haproxy goes to mail1, then to mail2, mail3" in output
    assert "fails these checks" not in output


def test_check_mode_says_what_is_staged_and_what_is_not():
    output = site({**GOOD, "replicator_sync_timeout": 4}, "--check", "--tags=postfix,replicator").output
    assert "rolled back if it stops carrying mail: postfix" in output
    assert "or the role carries no mail): replicator" in output


def test_the_next_run_undoes_an_interrupted_rollout_before_it_changes_another_node():
    before, variables = state(), BAD["postfix"][0]
    run = playbooks.start("playbooks/site.yml", "--tags=postfix", variables=variables, output=subprocess.DEVNULL)
    try:
        is_changed = ("grep", "-c", "^smtpd_data_restrictions = defer", FILES["postfix"])
        wait_for(lambda: nodes.run("mail1", *is_changed, check=False).returncode == 0, 300, "the change on mail1")
    finally:
        os.killpg(run.pid, signal.SIGKILL)
        run.wait()
    nodes.run("mail1", "systemctl", "reload", "postfix")
    time.sleep(1)
    with replacements(FILES["postfix"]) as times:
        result = site({**variables, "mail_lock_force": True}, "--tags=postfix", check=False)
    assert result.returncode and not times["mail2"] + times["mail3"], result.describe()
    assert state() == before


def test_a_site_that_is_down_is_repaired_in_parallel():
    try:
        site({**BAD["postfix"][0], "mail_rollout": "parallel"}, "--tags=postfix")
    finally:
        output = site(None, "--tags=postfix").output
    assert "so postfix goes to all at once, as a repair" in output
    playbook("check-service")


@pytest.mark.parametrize(
    ("role", "expected"),
    [("postfix", "Role postfix failed on mail2"), ("dovecot", "The upgrade failed on mail2")],
    ids=["while-drained", "with-its-seats"],
)
def test_an_upgrade_puts_the_files_back_and_leaves_the_node_out_of_service(role, expected):
    before = state()
    variables = {**BAD[role][0], "node": "mail2", "configure": True, "reboot": "never"}
    try:
        result = playbooks.run("playbooks/upgrade-node.yml", variables=variables, check=False, timeout=1800)
        assert result.returncode and expected in result.output, result.describe()
        assert state() == before
        assert "drain" in nodes.on("mail2", "cat", "/etc/ha-mail/maintenance")
    finally:
        playbook("upgrade-node", "-e", "node=mail2", "-e", "configure=true", "-e", "reboot=never")
