"""Accounts change while their people are at work: nobody is served by two nodes, no mail is lost or doubled, and nobody finds another one's mail.

Runs on the control host of a lab (LAB) that is up, with accounts. Each change is made by playbooks/accounts.yml, with a program that stays logged in.
"""

import functools
import json
import os
import signal
import threading
import time

import pytest

from tests.support import nodes, playbooks
from tests.support.lab import MAILSERVERS
from tests.support.lab.account_changes import PASSWORD, account_variables
from tests.support.lab.clients import install_clients, start_client
from tests.support.waiting import wait_for

# Seconds for which the person stays: a run of the playbook, and what Postfix needs for mail that was put off.
STAY = float(os.environ.get("STAY", "120"))
# Seconds for which nobody gets in.
OUTSIDE = 20
MOVER, MOVED = "mover@alpha.test", "moved@alpha.test"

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

    def __init__(self, user=MOVER, address=MOVER, seconds=STAY, sender="ben@alpha.test"):
        self.user, self.doubled, self.over = user, [], threading.Event()
        who = json.dumps({"user": user, "password": PASSWORD, "address": address, "sender": sender})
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


@pytest.fixture(scope="module", autouse=True)
def fixture_clients():
    """The programs on `outside`, and nothing left of the accounts at the end."""
    install_clients()
    yield
    change(
        {"address": MOVER, "state": "absent"},
        {"address": MOVED, "state": "absent"},
        mail_aliases=[{"address": MOVER, "state": "absent", "destinations": [MOVED]}],
    )
    # account_variables has replaced the settings of the inventory's domains.
    playbooks.run("playbooks/accounts.yml", timeout=600)


@pytest.fixture(autouse=True)
def fixture_account(fixture_clients):  # pylint: disable=unused-argument
    """Each test begins with an account of its own, new and empty."""
    change(
        {"address": MOVER, "state": "absent"},
        {"address": MOVED, "state": "absent"},
        mail_aliases=[{"address": MOVER, "state": "absent", "destinations": [MOVED]}],
    )
    change({"address": MOVER, "seat": "seat01"})


def test_another_seat():
    person = Stay()
    before = served(MOVER)
    # seat01 is on mail1 and mail3. mail2 serves seat06, and has no copy of this mailbox yet.
    change({"address": MOVER, "seat": "seat06"})
    after = wait_for(lambda: served(MOVER), OUTSIDE, "he does not come back")
    assert "changed=0" in change({"address": MOVER, "seat": "seat06"}).rsplit("localhost", 1)[1].splitlines()[0]
    assert_he_came_back(person.end())
    assert before and not before & after, "another node serves him now"


def test_another_address():
    """He goes on with the old name in his program, and mail to it arrives."""
    person = Stay()
    home = on("mail1", "doveadm", "user", "-f", "home", MOVER)
    change({"address": MOVED, "renamed_from": MOVER})
    seen = person.end()
    assert_he_came_back(seen)
    assert {"Sent", "Trash"} <= set(seen["folders"])
    assert on("mail1", "doveadm", "user", "-f", "home", MOVED) == home
    later = Stay(user=MOVED, address=MOVED, seconds=15).end()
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


def test_a_wrong_password_that_a_proxy_passes_on_is_no_login():
    """An address from which the owner has logged in may guess a hundred times, so the account has to be a new one."""
    address = f"guessed{time.time_ns()}@alpha.test"
    change({"address": address})
    try:
        answers = on("outside", "python3", "-c", GUESS, address).splitlines()
    finally:
        change({"address": address, "state": "absent"})
    assert len(answers) == 12 and "AUTHENTICATIONFAILED" in answers[0], answers
    assert "Too many different passwords" in answers[-1], answers


def test_disabled():
    person = Stay(seconds=60, sender=None)
    change({"address": MOVER, "enabled": False})
    assert served(MOVER) == set()
    seen = person.end()
    assert len(seen["ended"]) == 1 and seen["back"][-1] < seen["ended"][0]
    assert "AUTHENTICATIONFAILED" in seen["refused"][-1][1]


def test_the_mail_of_a_disabled_account_moves_with_its_seat():
    sent = Stay(seconds=20).end()["sent"]
    # seat01 is on mail1 and mail3, and mail2 serves seat06.
    change({"address": MOVER, "seat": "seat06", "enabled": False})
    home = on("mail1", "doveadm", "user", "-f", "home", MOVER).strip()
    stored = {
        node: len(on(node, "find", f"{home}/mail/mailboxes/INBOX", "-name", "u.*", check=False).splitlines())
        for node in MAILSERVERS
    }
    assert stored["mail2"] and sorted(stored.values()) == [0, len(sent), len(sent)]


def test_the_next_owner_finds_an_empty_mailbox_and_the_old_one_can_come_back():
    first = Stay(seconds=20).end()
    assert first["sent"] and set(first["found"].values()) == {1}
    kept = on("mail1", "doveadm", "user", "-f", "home", MOVER).strip()
    change({"address": MOVER, "state": "absent"})
    # mail2 serves seat10, and has no copy of the mailbox that will come back.
    change({"address": MOVER, "seat": "seat10"})
    assert on("mail1", "doveadm", "user", "-f", "home", MOVER).strip() != kept
    assert on("mail1", "doveadm", "search", "-u", MOVER, "ALL") == ""
    change({"address": MOVER, "mailbox": "previous"})
    assert on("mail1", "doveadm", "user", "-f", "home", MOVER).strip() == kept
    assert len(on("mail1", "doveadm", "search", "-u", MOVER, "mailbox", "INBOX").splitlines()) == len(first["sent"])
    assert "changed=0" in change({"address": MOVER, "mailbox": "previous"}).rsplit("localhost", 1)[1].splitlines()[0]


def test_a_run_that_dies_leaves_nobody_outside():
    """Killed with all its processes as soon as the accounts are paused."""
    run = playbooks.start("playbooks/accounts.yml", variables=account_variables({"address": MOVER, "seat": "seat03"}))
    for line in run.stdout:
        if "End the sessions of the accounts that change" in line:
            os.killpg(run.pid, signal.SIGKILL)
            break
    run.wait()
    wait_for(lambda: is_paused(MOVER), 10, "the run was not killed during the pause")
    wait_for(lambda: not is_paused(MOVER), 150, "still paused")
    assert "/srv/mail/" in on("mail1", "doveadm", "user", "-f", "home", MOVER)
    change({"address": MOVER, "seat": "seat03"})
    assert on("mail1", "doveadm", "auth", "lookup", "-f", "host", MOVER).strip().endswith("203")


def test_a_mailserver_that_is_silent_stops_the_change_before_anybody_is_disturbed():
    person = Stay(seconds=60)
    route = on("mail3", "ip", "route", "show", "default").split()  # goes with the interface
    on("mail3", "ip", "link", "set", "eth0", "down")  # the network by which it is managed
    try:
        said = change({"address": MOVER, "seat": "seat04"}, code=2)
    finally:
        on("mail3", "ip", "link", "set", "eth0", "up")
        on("mail3", "ip", "route", "replace", *route)
    assert "mail3 cannot be reached by ssh" in said and "-e accounts_without=mail3" in said
    assert person.end()["ended"] == []
