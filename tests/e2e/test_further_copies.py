"""A third mailserver has a further copy of each mailbox: it follows who serves, and outlives the disks of both holders.

Runs on the control host of a lab (LAB) that is up, with accounts, and leaves it without further copies.
"""

import json
import time

import pytest
import yaml

from tests.support import ROOT, playbooks
from tests.support.lab import MAILSERVERS
from tests.support.lab.cluster import check_health, stopped
from tests.support.lab.replication import (
    HERE,
    REPLICATOR,
    SERVICE,
    TAKEOVER_SECONDS,
    holders,
    mails,
    seat_of,
    seat_state,
    settled,
    states,
    until,
)
from tests.support.mail import EX_TEMPFAIL, deliver_on
from tests.support.nodes import on, power_off, power_on, run

SITE = ROOT / "inventories/lab/group_vars/all/site.yml"
ANNA = "anna@alpha.test"


def whole():
    """Whether all copies are up to date, the further ones too."""
    return settled() and all(
        peer["there"] and not peer["waiting"] and not peer["unchecked"]
        for state in states()
        for peer in state["further"].values()
    )


def home():
    """The directory of anna's mailbox. Those of earlier accounts with her address may lie beside it."""
    return on("mail1", "doveadm", "user", "-f", "home", ANNA, strip=True)


def store(node):
    """Deliver a message on a node itself -> its subject."""
    subject = f"further-{time.time_ns()}"
    assert deliver_on(node, subject) == 0
    return subject


def found(node, subject, *query):
    """How often a node has a message."""
    return len(on(node, *HERE, "search", "-u", ANNA, "mailbox", "INBOX", "subject", subject, *query).splitlines())


@pytest.fixture(name="three_copies", scope="module")
def fixture_three_copies():
    seats = [
        {**seat, "further_copies": MAILSERVERS}
        for seat in yaml.safe_load(SITE.read_text(encoding="utf-8"))["mail_seats"]
    ]
    site = ("playbooks/site.yml", "--tags", "replicator")
    until(settled, 180, "all seats at home")
    store(holders(ANNA)[0])
    playbooks.run(*site, "-e", json.dumps({"mail_seats": seats}), timeout=600)
    yield
    playbooks.run(*site, timeout=600)
    until(settled, 120, "two copies")
    for node in MAILSERVERS:
        on(node, REPLICATOR, "tidy", "/srv/mail")
    having = {node for node in MAILSERVERS if run(node, "test", "-d", home(), check=False).returncode == 0}
    assert having == set(holders(ANNA))


@pytest.fixture(name="nodes")
def fixture_nodes(three_copies):
    """Who serves anna, the other holder, and who has the further copy."""
    until(lambda: whole() and check_health().returncode == 0, 180, "a healthy cluster")
    both = holders(ANNA)
    return *both, next(node for node in MAILSERVERS if node not in both)


def test_it_has_what_was_there_and_follows_each_change(nodes):
    first, _second, third = nodes
    assert mails(third, ANNA) == mails(first, ANNA) != []
    subject = store(first)
    until(lambda: found(third, subject) == 1, 10, "new mail")
    for commands, done in (
        (r"c store * +flags (\\Deleted)", lambda: found(third, subject, "deleted") == 1),
        ("c expunge", lambda: not found(third, subject)),
    ):
        on(first, "sh", "-c", rf"printf 'b select INBOX\r\n{commands}\r\nd logout\r\n' | doveadm exec imap -u {ANNA}")
        until(done, 10, commands)
    assert on(third, REPLICATOR, "tidy", "/srv/mail").strip() == ""


def test_it_admits_no_session_and_what_an_administrator_stores_there_is_merged(nodes):
    first, second, third = nodes
    refused, stray = f"refused-{time.time_ns()}", f"stray-{time.time_ns()}"
    assert deliver_on(third, refused) == EX_TEMPFAIL
    before = mails(first, ANNA)
    on(third, "sh", "-c", f"printf 'Subject: {stray}\\n\\ntext\\n' | {' '.join(HERE)} save -u {ANNA}")
    until(
        lambda: found(first, stray) and mails(third, ANNA) == mails(second, ANNA) == mails(first, ANNA),
        90,
        "the same on all three",
    )
    assert [found(node, stray) for node in nodes] == [1, 1, 1] and found(first, refused) == 0
    assert set(before) < set(mails(first, ANNA))


def test_it_follows_the_other_holder(nodes):
    first, second, third = nodes
    seat = seat_of(ANNA)
    power_off(first)
    try:
        until(lambda: seat_state(second, seat).get("serving"), TAKEOVER_SECONDS, "taken over")
        subject = store(second)
        until(lambda: found(third, subject) == 1, 60, "copied by who serves now")
    finally:
        power_on(first)
    until(whole, 180, "three copies")
    assert [found(node, subject) for node in nodes] == [1, 1, 1]


def test_both_holders_lose_a_mailbox(nodes):
    """It comes back by itself, and giving it back once more doubles nothing."""
    first, second, third = nodes
    before, seat, mailbox = mails(first, ANNA), seat_of(ANNA), home()
    with stopped(SERVICE, first, second):
        for node in (first, second):
            on(node, "rm", "-r", mailbox)
    until(whole, 120, "three copies")
    until(lambda: all(mails(node, ANNA) == before for node in nodes), 60, "all mail is back")
    since = store(first)
    assert f"{ANNA} is on {first} and {second} again" in on(third, REPLICATOR, "give-back", seat)
    until(whole, 120, "three copies")
    for node in nodes:
        assert found(node, since) == 1
        assert set(before) < set(mails(node, ANNA)) and mails(node, ANNA).count("guid:") == before.count("guid:") + 1
