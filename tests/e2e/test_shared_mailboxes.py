"""Delegated logins, app passwords and quota warnings. The tests depend on their order."""

import re
import time

from tests.support import nodes
from tests.support.lab import MAILSERVERS
from tests.support.lab.cluster import fail_back, stopped
from tests.support.lab.directory import sql
from tests.support.lab.help_desk import (
    ALL_PROTOCOLS,
    PASSWORD,
    client,
    fixture_desk,  # noqa: F401
    folders_with,
    ha_mail,
    imap_session,
    send,
    wait_for_mail,
)
from tests.support.lab.replication import holders, settled, until
from tests.support.waiting import wait_for


def delegated(desk, member):
    return f"{desk['info']}*{desk[member]}"


def wait_for_sweeps():
    wait_for(lambda: sql("SELECT count(*) FROM mail.revocations") == "0", 60, "the second sweep has not finished")


def test_a_member_gets_imap_and_nothing_else(desk):
    desk.create("anna", "ben", "cleo")
    desk.create("small", quota="1MB")
    desk.follow("Share a mailbox")
    assert [client("logins", delegated(desk, name), PASSWORD) for name in ("anna", "ben")] == [["imap"]] * 2
    assert client("logins", delegated(desk, "cleo"), PASSWORD, ["imap"]) == []
    assert client("logins", delegated(desk, "anna"), "wrong", ["imap"]) == []
    assert client("logins", f"{desk['anna']}*{desk['info']}", PASSWORD, ["imap"]) == []
    assert client("logins", delegated(desk, "anna").upper(), PASSWORD, ["imap"]) == ["imap"]
    assert send(desk["cleo"], "as", desk["info"], desk["anna"]).startswith("250")
    assert send(desk["cleo"], "as", desk["info"], desk["ben"]).startswith("55")
    assert ha_mail("account", "show", desk["info"])["account"]["last_login"] is None


def test_guesses_at_a_delegated_login_count_against_the_member(desk):
    attempt = f"doveadm auth login -x rip=192.0.2.8 -x protocol=imap '{delegated(desk, 'anna')}' wrong$n"
    nodes.shell("mail1", f"for n in $(seq 11); do {attempt} >/dev/null & done; wait")
    blocked = [ha_mail("account", "show", desk[name])["account"]["blocked"] for name in ("anna", "info")]
    assert blocked == [["192.0.2.8"], []]


def test_a_reader_changes_no_mail(desk):
    for subject in ("first", "second"):
        send(desk["info"], subject)
        wait_for_mail(desk["info"], subject)
    work = ["CREATE Work", "SELECT INBOX", "COPY 1 Work", "STORE 2 +FLAGS (\\Deleted)"]
    assert client("imap", delegated(desk, "anna"), PASSWORD, work) == ["OK"] * 4
    before = client("read", delegated(desk, "ben"), PASSWORD)
    assert [row[:2] for row in sorted(before)] == [["INBOX", "first"], ["INBOX", "second"], ["Work", "first"]]
    silent = ["SELECT INBOX", "FETCH 1 BODY[]", "STORE 1:* +FLAGS (\\Deleted x)", "EXPUNGE", "UID EXPUNGE 1:*", "CLOSE"]
    refused = ["MOVE 1 Trash", "COPY 1 Work", "APPEND Work {1+}\r\nx", "CREATE New", "CREATE Work/New", "DELETE Work"]
    refused += ["RENAME Work Other", "RENAME INBOX Other"]
    statuses = client("imap", delegated(desk, "ben"), PASSWORD, [*silent, "SELECT INBOX", *refused])
    assert statuses[-len(refused) :] == ["NO"] * len(refused)
    assert client("read", delegated(desk, "anna"), PASSWORD) == before


def test_an_app_password_works_everywhere_until_it_is_revoked(desk):
    other = ha_mail("account", "app-password", desk["anna"], "--add=Tablet")["password"]
    steps = desk.steps("App passwords")
    password = re.search(r"only now: (\S+)", next(steps))[1]
    assert client("logins", desk["anna"], password) == client("logins", desk["anna"], PASSWORD) == ALL_PROTOCOLS
    assert (
        client("logins", desk["anna"], password[:-1], ["imap"])
        == client("logins", desk["ben"], password, ["imap"])
        == []
    )
    assert "Phone" in next(steps)
    with imap_session(desk["anna"], password) as own, imap_session(delegated(desk, "anna"), password) as shared:
        next(steps)
        assert (own(), shared()) == (False, False)
    assert [client("logins", desk["anna"], one, ["imap"]) for one in (password, other)] == [[], ["imap"]]
    wait_for_sweeps()
    desk.write_accounts()
    assert client("logins", desk["anna"], other, ["imap"]) == ["imap"]
    desk.write_accounts(mail_accounts=[{"address": desk["anna"], "password": "after a reset"}])
    assert client("logins", desk["anna"], other, ["imap"]) == []
    desk.create("anna")


def test_a_locked_member_loses_the_mailbox_and_a_locked_mailbox_keeps_its_members(desk):
    with imap_session(delegated(desk, "ben")) as session:
        assert ha_mail("account", "show", desk["info"])["account"]["sessions"][0]["member"] == desk["ben"]
        ha_mail("account", "lock", desk["ben"])
        assert not session()
    assert client("logins", delegated(desk, "ben"), PASSWORD, ["imap"]) == []
    ha_mail("account", "unlock", desk["ben"])
    ha_mail("account", "lock", desk["info"])
    assert client("logins", delegated(desk, "ben"), PASSWORD, ["imap"]) == ["imap"]
    wait_for_sweeps()


def test_fewer_rights_end_the_sessions_and_a_rename_keeps_the_grant(desk):
    desk.write_accounts()
    with imap_session(delegated(desk, "anna")) as session:
        desk.write_accounts(mail_accounts=[{"address": desk["info"], "members": [{"address": desk["ben"]}]}])
        assert not session()
    assert client("logins", delegated(desk, "anna"), PASSWORD, ["imap"]) == []
    assert send(desk["cleo"], "as", desk["info"], desk["anna"]).startswith("55")
    desk.create("benno", renamed_from=desk["ben"])
    assert "is no account" in desk.play("mail.ha.accounts", code=2)
    desk.write_accounts(mail_accounts=[{"address": desk["info"], "members": [{"address": desk["benno"]}]}])
    for name in ("ben", "benno"):
        assert client("imap", delegated(desk, name), PASSWORD, ["SELECT INBOX", "CREATE New"]) == ["OK", "NO"]


def test_quota_warnings_come_once_also_across_a_failover(desk):
    user = desk["small"]

    def fill(subject, kilobytes):
        assert send(user, subject, text=("x" * 98 + "\r\n") * 10 * kilobytes).startswith("250")
        wait_for_mail(user, subject)

    def delete(subject):
        nodes.on("mail1", "doveadm", "flags", "add", "-u", user, "\\Deleted", "mailbox", "INBOX", "subject", subject)
        assert client("imap", user, PASSWORD, ["SELECT INBOX", "EXPUNGE"]) == ["OK", "OK"]

    def warnings():
        time.sleep(5)
        return [len(folders_with(user, f"Your mailbox is {percent}% full")) for percent in (80, 95)]

    fill("base", 780)
    assert warnings() == [0, 0]
    fill("one", 100)
    wait_for_mail(user, "Your mailbox is 80% full")
    until(settled, 180, "all copies are the same")
    with stopped("dovecot", holders(user)[0]):
        wait_for(lambda: client("logins", user, PASSWORD, ["imap"]), 60)
        assert client("imap", user, PASSWORD, ["SELECT INBOX", "STORE 2 +FLAGS (\\Deleted)", "EXPUNGE"]) == ["OK"] * 3
        assert send(user, "two", text=("x" * 98 + "\r\n") * 1000).startswith("250")
        wait_for(lambda: ["INBOX", "two"] in [row[:2] for row in client("read", user, PASSWORD)], 90)
        time.sleep(5)
    fail_back()
    until(settled, 180, "all copies are the same")
    assert warnings() == [1, 0]
    fill("three", 130)
    assert warnings() == [1, 1]
    delete("base")
    time.sleep(5)
    fill("again", 650)
    assert warnings() == [2, 1]


def test_logins_and_deliveries_need_no_database_leader(desk):
    password = ha_mail("account", "app-password", desk["cleo"], "--add=Phone")["password"]
    members = nodes.on("mail1", "patronictl", "list", "--format=tsv")
    [leader] = [node for node in MAILSERVERS if re.search(rf"\t{node}\t\S+\tLeader", members)]
    nodes.on("mail1", "patronictl", "pause", "--wait")
    try:
        nodes.shell(leader, "kill -INT $(head -1 /run/postgresql/.s.PGSQL.5432.lock)")
        asked = next(node for node in MAILSERVERS if node != leader)
        assert (
            "no database that takes writes"
            in ha_mail("account", "lock", desk["cleo"], code=1, node=asked)["problems"][0]
        )
        wait_for(lambda: client("logins", desk["cleo"], password) == ALL_PROTOCOLS, 30)
        assert send(desk["info"], "no leader").startswith("250")
        wait_for(lambda: "no leader" in str(client("read", delegated(desk, "benno"), PASSWORD)), 90)
        assert ha_mail("account", "show", desk["cleo"], node=asked)["account"]["last_login"] > time.time() - 120
    finally:
        nodes.on("mail1", "patronictl", "resume", "--wait")
        wait_for(lambda: not nodes.run("mail1", "ha-mail", "status", check=False).returncode, 180)
