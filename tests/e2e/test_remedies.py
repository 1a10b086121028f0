"""Frozen daemons are repaired without a person, unless they are frozen everywhere. Takes about nine minutes.

Runs on the control host of a healthy lab (LAB) with monitoring and accounts, while no playbook holds the cluster lock.
"""

import functools
import json
import time
import uuid

import pytest

from tests.support import nodes, waiting
from tests.support.lab import BALANCERS, MAILSERVERS
from tests.support.lab.cluster import fail_back
from tests.support.mail import sendmail

STATE = "/var/lib/ha-mail-health"
USERS = ["anna@alpha.test", "ben@alpha.test"]
REPAIR_SECONDS = 120
OUTAGE_SECONDS = 60  # all checks run once, and the remedies read their results
# Without Dovecot alone, the tunnel would deliver to the seats on other nodes.
DELIVERY_UNITS = ("ha-mail-lmtp-tunnel", "dovecot")

on = functools.partial(nodes.on, timeout=60, strip=True)
wait_for = functools.partial(waiting.wait_for, interval=3)


def journal(node, since):
    return on(node, "journalctl", "--unit=ha-mail-health", "--output=cat", f"--since=@{int(since)}")


def acts(node, since, flushes=False):
    records = map(json.loads, on(node, "cat", f"{STATE}/remedies.jsonl", check=False).splitlines())
    return [act for act in records if act["time"] > since and (act["remedy"] == "flush_queue") == flushes]


def invocation(node, unit):
    return on(node, "systemctl", "show", "--value", "--property=InvocationID", unit)


def members(node):
    return json.loads(on(node, "patronictl", "-c", "/etc/patroni/config.yml", "list", "--format=json"))


def send(subject):
    sendmail("mail1", "-f", USERS[0], *USERS, message=f"Subject: {subject}\n\nx\n", timeout=60)


def assert_delivered(subject, copies, seconds):
    def counts():
        query = ["mailbox", "INBOX", "subject", subject]
        return [len(on("mail2", "doveadm", "search", "-u", user, *query, check=False).splitlines()) for user in USERS]

    wait_for(lambda: counts() == [copies] * len(USERS), seconds, counts)


def deferred_file(subject):
    return on("mail1", "grep", "-rl", subject, "/var/spool/postfix/deferred", check=False)


def queue():
    return on("mail1", "postqueue", "-p")


def reset_limits():
    for node in MAILSERVERS + BALANCERS:
        on(node, "sh", "-c", f"! rm {STATE}/remedies.json || systemctl restart ha-mail-health")


@pytest.fixture(scope="module", autouse=True)
def fixture_fresh_limits():
    reset_limits()
    yield
    reset_limits()


@pytest.fixture(name="freeze")
def fixture_freeze():
    frozen = []

    def freeze(node, unit):
        frozen.append((node, unit))
        since = time.time()
        on(node, "systemctl", "kill", "--signal=STOP", unit)
        return node, unit, since, invocation(node, unit)

    yield freeze
    for node, unit in frozen:
        on(node, "systemctl", "kill", "--signal=CONT", unit, check=False)


@pytest.fixture(name="reporting_node")
def fixture_reporting_node():
    def switch(old, new):
        on("lb1", "sed", "-i", f'/"mode":/s/"{old}"/"{new}"/', "/etc/ha-mail/node-monitor.json")
        on("lb1", "systemctl", "restart", "ha-mail-health")

    try:
        switch("act", "report")
        yield "lb1"
    finally:
        switch("report", "act")


@pytest.fixture(name="deferred_mail", scope="module")
def fixture_deferred_mail():
    """The subject and time of a message on mail1, which cannot deliver. Tests that use it come last."""
    reset_limits()
    try:
        on("mail1", "systemctl", "stop", *DELIVERY_UNITS)
        subject, sent = uuid.uuid4().hex, time.time()
        send(subject)
        wait_for(lambda: deferred_file(subject), 20, queue)
        # Runs all checks now. The next regular check of Dovecot may be minutes away.
        on("mail1", "systemctl", "restart", "ha-mail-health")
        yield subject, sent
    finally:
        on("mail1", "systemctl", "start", *DELIVERY_UNITS)
        on("mail1", "postqueue", "-f")


def assert_repaired(node, unit, since, old_invocation):
    assert_recorded(node, unit, since, "repaired")
    assert invocation(node, unit) != old_invocation


def assert_recorded(node, unit, since, outcome):
    (act,) = wait_for(lambda: acts(node, since), REPAIR_SECONDS + 20, lambda: journal(node, since))
    print(f"{unit} on {node}: {act['outcome']} after {act['time'] - since:.0f} s")
    assert (act["remedy"], act["outcome"]) == (f"restart_{unit}", outcome), journal(node, since)
    assert 60 <= act["time"] - since <= REPAIR_SECONDS
    assert " T " in on(node, "cat", act["evidence"].rpartition(" ")[2])
    counter = f'ha_mail_remedies_total{{remedy="restart_{unit}",outcome="{outcome}"}} 1'
    wait_for(lambda: counter in on(node, "cat", "/run/ha-mail-metrics/remedies.prom"), 10, lambda: counter)


def test_a_hang_on_all_nodes_restarts_nothing(freeze):
    frozen = [freeze(node, "postfix") for node in MAILSERVERS]
    since = frozen[0][2]
    wait_for(
        lambda: all("postfix is not known to work on" in journal(node, since) for node in MAILSERVERS),
        REPAIR_SECONDS,
        lambda: [journal(node, since) for node in MAILSERVERS],
    )
    time.sleep(20)  # longer than the last probe and the evidence that precede a restart
    for node, unit, _, old_invocation in frozen:
        assert not acts(node, since)
        assert invocation(node, unit) == old_invocation


def test_dovecot_and_haproxy_are_repaired_and_mail_is_kept(freeze):
    subject = uuid.uuid4().hex
    send(subject)
    assert_delivered(subject, 1, 60)
    frozen = [freeze("mail1", "dovecot"), freeze("lb1", "haproxy")]
    send(subject)
    for fault in frozen:
        assert_repaired(*fault)
    assert_delivered(subject, 2, 180)
    fail_back()


def test_the_database_leader_and_postfix_are_repaired(freeze):
    (leader,) = (member["Member"] for member in members("mail1") if member["Role"] == "Leader")
    other = next(node for node in MAILSERVERS if node != leader)
    for fault in [freeze(leader, "patroni"), freeze(other, "postfix")]:
        assert_repaired(*fault)

    def states():
        return {member["Member"]: member["State"] for member in members(other)}

    wait_for(lambda: states().get(leader) == "streaming", 120, states)


@pytest.mark.usefixtures("deferred_mail")  # it ages meanwhile, for the next test
def test_the_mode_report_records_a_hang_and_restarts_nothing(reporting_node, freeze):
    node, unit, since, old_invocation = freeze(reporting_node, "haproxy")
    assert_recorded(node, unit, since, "reported")
    assert invocation(node, unit) == old_invocation
    pid = on(node, "systemctl", "show", "--value", "--property=MainPID", unit)
    assert "T (stopped)" in on(node, "cat", f"/proc/{pid}/status")


def test_deferred_mail_is_flushed_after_an_outage(deferred_mail):
    subject, sent = deferred_mail
    time.sleep(max(0, sent + OUTAGE_SECONDS - time.time()))

    def postpone():
        """A queue file's time is its next attempt. As after a long outage, only a flush then delivers it soon."""
        script = 'touch -c -d "30 minutes" "$0" && find "$0" -newermt "20 minutes"'
        return (path := deferred_file(subject)) and on("mail1", "sh", "-c", script, path, check=False)

    wait_for(postpone, 20, queue)
    assert not acts("mail1", sent, flushes=True)
    on("mail1", "systemctl", "start", *DELIVERY_UNITS)
    (act,) = wait_for(lambda: acts("mail1", sent, flushes=True), 140, lambda: (journal("mail1", sent), queue()))
    print(f"flush_queue on mail1: {act['outcome']} after {act['time'] - sent:.0f} s")
    assert act["outcome"] == "repaired", journal("mail1", sent)
    assert_delivered(subject, 1, 30)
