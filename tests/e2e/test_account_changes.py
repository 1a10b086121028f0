"""Accounts change while their people are at work: nobody is served by two nodes, no mail is lost or doubled, and nobody finds another one's mail.

Runs on the control host of a lab (LAB) that is up, with accounts. Each change is made by playbooks/accounts.yml, with a program that stays logged in.
"""

import functools
import json
import os
import signal
import threading
import uuid

import pytest

from tests.support import nodes, playbooks
from tests.support.lab import MAILSERVERS
from tests.support.lab.account_changes import PASSWORD, account_variables
from tests.support.lab.clients import (
    fixture_clients,  # noqa: F401
    start_client,
)
from tests.support.waiting import wait_for

# Seconds for which the person stays: a run of the playbook, and what Postfix needs for mail that was put off.
STAY = float(os.environ.get("STAY", "120"))
# Seconds for which nobody gets in.
OUTSIDE = 20
MARK = uuid.uuid4().hex[:6]
MOVED = f"moved-{MARK}@alpha.test"

on = functools.partial(nodes.on, timeout=300)


def change(*entries, code=0, **extra):
    """Set accounts; return what the playbook says."""
    return playbooks.run(
        "playbooks/accounts.yml", variables=account_variables(*entries, **extra), code=code, timeout=600
    ).stdout


def served(user):
    """The mailservers that have this user's mailbox open for him."""

    def here(node):
        sessions = json.loads(on(node, "doveadm", "-f", "json", "who", "-1") or "[]")
        return any(entry["username"] == user and not entry["service"].endswith("-login") for entry in sessions)

    return {node for node in MAILSERVERS if here(node)}


def is_paused(user):
    """Asked as a session would ask: with the replicated store, doveadm's own lookups ignore a pause."""
    return "being changed" in on(
        "mail1", "sh", "-c", f"doveadm exec imap -u {user} 2>&1", stdin="a logout\r\n", check=False
    )


class Stay:
    """A person at work, whose sessions are looked at all the time."""

    def __init__(self, user, seconds=STAY, sender="ben@alpha.test"):
        self.user, self.doubled, self.over = user, [], threading.Event()
        who = json.dumps({"user": user, "password": PASSWORD, "address": user, "sender": sender})
        self.process = start_client("stay.py", str(seconds))
        self.process.stdin.write(who)
        self.process.stdin.close()
        self.process.stdin = None
        self.watch = threading.Thread(target=self.look, daemon=True)  # where a test fails, nobody ends it
        self.watch.start()
        wait_for(lambda: served(user), 30, "he cannot log in before anything changes", interval=0)

    def look(self):
        """Note moments with two nodes; one look takes a moment for each node, so only two looks in a row count."""
        before = set()
        while not self.over.is_set():
            now = served(self.user)
            if len(now) > 1 and now == before:
                self.doubled.append(sorted(now))
            before = now

    def end(self):
        """What he saw."""
        out = self.process.communicate(timeout=STAY * 2)[0]
        self.over.set()
        self.watch.join()
        assert self.process.returncode == 0
        assert self.doubled == [], "two nodes had the mailbox open"
        return json.loads(out)


def assert_he_came_back(seen):
    """Thrown out once, told to try again, back soon, and all mail is there once."""
    assert len(seen["ended"]) == 1, seen
    outside = seen["back"][-1] - seen["ended"][0]
    assert outside < OUTSIDE, f"{outside:.1f} s outside"
    assert not [text for _time, text in seen["refused"] if "AUTHENTICATIONFAILED" in text], (
        "programs ask for a new password then"
    )
    assert seen["sent"] and set(seen["found"].values()) == {1}, "lost or doubled"
    print(f"\n{outside:.1f} s outside, {len(seen['sent'])} messages")


@pytest.fixture(name="movers", scope="module")
def fixture_movers(request):
    """An address for each test. One run of the playbook creates all accounts, and one removes them."""
    tests = [item for item in request.session.items if "mover" in item.fixturenames]
    movers = {test: f"mover{number}-{MARK}@alpha.test" for number, test in enumerate(tests)}
    change(*({"address": address, "seat": "seat01"} for address in movers.values()))
    yield movers
    change(
        *({"address": address, "state": "absent"} for address in (*movers.values(), MOVED)),
        mail_aliases=[{"address": address, "state": "absent"} for address in movers.values()],
    )
    # account_variables has replaced the settings of the inventory's domains.
    playbooks.run("playbooks/accounts.yml", timeout=600)


@pytest.fixture(name="mover")
def fixture_mover(request, movers):
    """The address of a new, empty account on seat01."""
    return movers[request.node]


def test_another_seat(mover):
    person = Stay(mover)
    before = served(mover)
    # seat01 is on mail1 and mail3. mail2 serves seat06, and has no copy of this mailbox yet.
    change({"address": mover, "seat": "seat06"})
    after = wait_for(lambda: served(mover), OUTSIDE, "he does not come back")
    assert "changed=0" in change({"address": mover, "seat": "seat06"}).rsplit("localhost", 1)[1].splitlines()[0]
    assert_he_came_back(person.end())
    assert before and not before & after, "another node serves him now"


def test_another_address(mover):
    """He goes on with the old name in his program, and mail to it arrives."""
    person = Stay(mover)
    home = on("mail1", "doveadm", "user", "-f", "home", mover)
    change({"address": MOVED, "renamed_from": mover})
    seen = person.end()
    assert_he_came_back(seen)
    assert {"Sent", "Trash"} <= set(seen["folders"])
    assert on("mail1", "doveadm", "user", "-f", "home", MOVED) == home
    later = Stay(MOVED, seconds=15).end()
    assert later["ended"] == [] and later["refused"] == []
    assert "STORAGE" in on("mail1", "doveadm", "quota", "get", "-u", MOVED).upper()


GUESS = """
import imaplib, json, sys
for number in range(12):
    with imaplib.IMAP4_SSL(json.load(open("/root/e2e/site.json"))["vips"][0], timeout=30) as client:
        try:
            client.login(sys.argv[1], f"guess {number}")
        except imaplib.IMAP4.error as error:
            print(error)
"""


def test_a_wrong_password_that_a_proxy_passes_on_is_no_login(mover):
    """An address from which the owner has logged in may guess a hundred times, so the account has to be a new one."""
    answers = on("outside", "python3", "-c", GUESS, mover).splitlines()
    assert len(answers) == 12 and "AUTHENTICATIONFAILED" in answers[0], answers
    assert "Too many different passwords" in answers[-1], answers


def test_disabled(mover):
    person = Stay(mover, seconds=60, sender=None)
    change({"address": mover, "enabled": False})
    assert served(mover) == set()
    seen = person.end()
    assert len(seen["ended"]) == 1 and seen["back"][-1] < seen["ended"][0]
    assert "AUTHENTICATIONFAILED" in seen["refused"][-1][1]


def test_the_mail_of_a_disabled_account_moves_with_its_seat(mover):
    sent = Stay(mover, seconds=20).end()["sent"]
    # seat01 is on mail1 and mail3, and mail2 serves seat06.
    change({"address": mover, "seat": "seat06", "enabled": False})
    home = on("mail1", "doveadm", "user", "-f", "home", mover).strip()
    stored = {
        node: len(on(node, "find", f"{home}/mail/mailboxes/INBOX", "-name", "u.*", check=False).splitlines())
        for node in MAILSERVERS
    }
    assert stored["mail2"] and sorted(stored.values()) == [0, len(sent), len(sent)]


def test_the_next_owner_finds_an_empty_mailbox_and_the_old_one_can_come_back(mover):
    first = Stay(mover, seconds=20).end()
    assert first["sent"] and set(first["found"].values()) == {1}
    kept = on("mail1", "doveadm", "user", "-f", "home", mover).strip()
    change({"address": mover, "state": "absent"})
    # mail2 serves seat10, and has no copy of the mailbox that will come back.
    change({"address": mover, "seat": "seat10"})
    assert on("mail1", "doveadm", "user", "-f", "home", mover).strip() != kept
    assert on("mail1", "doveadm", "search", "-u", mover, "ALL") == ""
    change({"address": mover, "mailbox": "previous"})
    assert on("mail1", "doveadm", "user", "-f", "home", mover).strip() == kept
    assert len(on("mail1", "doveadm", "search", "-u", mover, "mailbox", "INBOX").splitlines()) == len(first["sent"])
    assert "changed=0" in change({"address": mover, "mailbox": "previous"}).rsplit("localhost", 1)[1].splitlines()[0]


def test_a_run_that_dies_leaves_nobody_outside(mover):
    """Killed with all its processes as soon as the accounts are paused."""
    run = playbooks.start("playbooks/accounts.yml", variables=account_variables({"address": mover, "seat": "seat03"}))
    for line in run.stdout:
        if "End the sessions of the accounts that change" in line:
            os.killpg(run.pid, signal.SIGKILL)
            break
    run.wait()
    wait_for(lambda: is_paused(mover), 10, "the run was not killed during the pause")
    wait_for(lambda: not is_paused(mover), 150, "still paused")
    assert "/srv/mail/" in on("mail1", "doveadm", "user", "-f", "home", mover)
    change({"address": mover, "seat": "seat03"})
    assert on("mail1", "doveadm", "auth", "lookup", "-f", "host", mover).strip().endswith("203")


def test_a_mailserver_that_is_silent_stops_the_change_before_anybody_is_disturbed(mover):
    person = Stay(mover, seconds=60)
    route = on("mail3", "ip", "route", "show", "default").split()  # goes with the interface
    on("mail3", "ip", "link", "set", "eth0", "down")  # the network by which it is managed
    try:
        said = change({"address": mover, "seat": "seat04"}, code=2)
    finally:
        on("mail3", "ip", "link", "set", "eth0", "up")
        on("mail3", "ip", "route", "replace", *route)
    assert "mail3 cannot be reached by ssh" in said and "-e accounts_without=mail3" in said
    assert person.end()["ended"] == []
