"""A third mailserver has a further copy of each mailbox: it follows who serves, and outlives the disks of both holders.

Runs on the control host of a lab (LAB) that is up, with accounts, and leaves it without further copies.
"""

import contextlib
import json
import pathlib
import subprocess
import time

import pytest
import yaml
from test_node_loss import LAB, healthy, power_off, run
from test_second_copies import ANNA, HERE, MAILSERVERS, all_same, holders, mails, on, states, until

SITE = pathlib.Path(__file__).resolve().parents[2] / "inventories/lab/group_vars/all/site.yml"
REPLICATOR = "/usr/local/lib/ha-mail/replicator"
MAILBOX = "/srv/mail/alpha.test/anna"


def whole():
    """Whether all copies are up to date, the further ones too."""
    return all_same() and all(peer["there"] and not peer["waiting"] and not peer["unchecked"] for state in states() for peer in state["further"].values())


def store(node):
    """Deliver a message on a node itself -> its subject."""
    subject = f"further-{time.time_ns()}"
    subprocess.run(["podman", "exec", "-i", f"{LAB}-{node}", "/usr/lib/dovecot/dovecot-lda", "-d", ANNA], check=True, text=True,
                   input=f"Subject: {subject}\n\ntext\n")
    return subject


def found(node, subject, *query):
    """How often a node has a message."""
    return len(on(node, *HERE, "search", "-u", ANNA, "mailbox", "INBOX", "subject", subject, *query).splitlines())


@contextlib.contextmanager
def without_replicator(*nodes):
    for node in nodes:
        on(node, "systemctl", "stop", "ha-mail-replicator")
    try:
        yield
    finally:
        for node in nodes:
            on(node, "systemctl", "start", "ha-mail-replicator")


@pytest.fixture(name="three_copies", scope="module")
def fixture_three_copies():
    seats = [{**seat, "further_copies": MAILSERVERS} for seat in yaml.safe_load(SITE.read_text(encoding="utf-8"))["mail_seats"]]
    site = ("ansible-playbook", "playbooks/site.yml", "--tags", "replicator")
    store(holders(ANNA)[0])
    run(*site, "-e", json.dumps({"mail_seats": seats}), timeout=600)
    yield
    run(*site, timeout=600)
    until(all_same, 120, "two copies")
    for node in MAILSERVERS:
        on(node, REPLICATOR, "tidy", "/srv/mail")
    assert {node for node in MAILSERVERS if run("podman", "exec", f"{LAB}-{node}", "test", "-d", MAILBOX, check=False).returncode == 0} == set(holders(ANNA))


@pytest.fixture(name="nodes")
def fixture_nodes(three_copies):
    """Who serves anna, the other holder, and who has the further copy."""
    until(lambda: whole() and healthy().returncode == 0, 180, "a healthy cluster")
    both = holders(ANNA)
    return *both, next(node for node in MAILSERVERS if node not in both)


def test_it_has_what_was_there_and_follows_each_change(nodes):
    first, _second, third = nodes
    assert mails(third, ANNA) == mails(first, ANNA) != []
    subject = store(first)
    until(lambda: found(third, subject) == 1, 10, "new mail")
    for commands, done in ((r"c store * +flags (\\Deleted)", lambda: found(third, subject, "deleted") == 1), ("c expunge", lambda: not found(third, subject))):
        on(first, "sh", "-c", rf"printf 'b select INBOX\r\n{commands}\r\nd logout\r\n' | doveadm exec imap -u {ANNA}")
        until(done, 10, commands)
    assert on(third, REPLICATOR, "tidy", "/srv/mail").strip() == ""


def test_what_is_written_there_never_reaches_the_holders(nodes):
    first, second, third = nodes
    stray = store(third)
    store(first)
    until(lambda: mails(third, ANNA) == mails(second, ANNA) == mails(first, ANNA), 60, "the same on all three")
    assert found(first, stray) == 0


def test_it_follows_the_other_holder(nodes):
    first, second, third = nodes
    power_off(first)
    try:
        until(lambda: f"{seat_on(second)}: served here" in on(second, REPLICATOR, "status"), 30, "taken over")
        subject = store(second)
        until(lambda: found(third, subject) == 1, 60, "copied by who serves now")
    finally:
        run("podman", "start", f"{LAB}-{first}")
    until(whole, 180, "three copies")
    assert [found(node, subject) for node in nodes] == [1, 1, 1]


def seat_on(node):
    """anna's seat, as a node has it."""
    return on(node, REPLICATOR, "status", ANNA).split(": ")[1].split(",")[0]


def test_both_holders_lose_a_mailbox(nodes):
    first, second, third = nodes
    before, seat = mails(first, ANNA), seat_on(first)
    with without_replicator(first, second):
        for node in (first, second):
            on(node, "rm", "-r", MAILBOX)
    since = store(first)
    until(lambda: f"the further copy of {seat} on {third} has mail that both holders have lost" in " ".join(healthy().stdout.split()), 120, "an alarm")
    assert mails(third, ANNA) == before
    with without_replicator(first, second):
        assert f"{ANNA} is on {first} again" in on(third, REPLICATOR, "give-back", seat)
    until(whole, 120, "three copies")
    for node in nodes:
        assert found(node, since) == 1
        assert set(before) < set(mails(node, ANNA)) and mails(node, ANNA).count("guid:") == before.count("guid:") + 1
