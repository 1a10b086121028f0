"""The replicated store in the situations in which two-way replication lost, doubled or revived mail, and its writes.

Runs on the control host of a lab (LAB) that is up. Each test has an account of its own, used through a service VIP.
"""

import contextlib
import json
import secrets
import time

import pytest

from tests.support import nodes
from tests.support.lab.accounts import (
    DELETED,
    DOMAIN,
    SEAT,
    fixture_domain,  # noqa: F401
    fixture_new_account,  # noqa: F401
)
from tests.support.lab.clients import fixture_clients  # noqa: F401
from tests.support.lab.cluster import playbook_output, stopped
from tests.support.lab.directory import database_leader, sql
from tests.support.lab.replication import (
    HERE,
    REPLICATOR,
    SERVICE,
    TAKEOVER_SECONDS,
    TUNNEL,
    all_same,
    seat_state,
    seats,
    settled,
    until,
)
from tests.support.mail import EX_TEMPFAIL, deliver_on
from tests.support.nodes import on

MAINTENANCE = "/usr/local/lib/ha-mail/maintenance"
# For a replica: starts its tunnel, and restarts it as a renewed certificate does once some files have arrived.
INTERRUPT_CATCH_UP = f"""
import os, subprocess, sys, time
count = lambda: sum(len(files) for _path, _directories, files in os.walk(sys.argv[1]))
before, deadline = count(), time.monotonic() + 90
subprocess.run(["systemctl", "start", "{TUNNEL}"], check=True)
while count() < before + 15:
    assert time.monotonic() < deadline, "nothing was replicated"
    time.sleep(0.002)
subprocess.run(["/etc/ha-mail/tls/reload.d/replicator"], check=True)
"""


@pytest.fixture(name="user")
def fixture_user(new_account):
    """Has the message "old" in its INBOX, on both copies."""
    user = new_account(SEAT)
    user.append("INBOX", ["old"])
    until(all_same, 30, "the first message is replicated")
    return user


@contextlib.contextmanager
def handed_over(user):
    on(user.primary, MAINTENANCE, "enter", "drain")
    try:
        until(lambda: seat_state(user.replica, SEAT).get("serving"), 60, "the replica takes over")
        yield
    finally:
        on(user.primary, MAINTENANCE, "exit")


@contextlib.contextmanager
def primary_lost(user):
    nodes.power_off(user.primary)
    try:
        until(
            lambda: on(user.replica, "cat", f"/run/ha-mail-replicator/gates/{SEAT}", check=False),
            TAKEOVER_SECONDS,
            "the replica takes over",
        )
        yield
    finally:
        nodes.power_on(user.primary)
        until(lambda: seat_state(user.primary, SEAT), 120, "the former primary has started")


@contextlib.contextmanager
def replica_frozen(user):
    """Its tunnel, because the watchdog would restart the replicator itself."""
    on(user.replica, "systemctl", "kill", "--signal=STOP", TUNNEL)
    try:
        yield
    finally:
        on(user.replica, "systemctl", "kill", "--signal=CONT", TUNNEL)


def seconds_of(action, *arguments):
    started = time.monotonic()
    action(*arguments)
    return time.monotonic() - started


def sync_timeout_seconds():
    seconds = json.loads(on("mail1", "cat", "/etc/ha-mail/replicator.json"))["sync_timeout_seconds"]
    assert seconds >= 1, "these tests need rpo.mailbox 0, and a timeout that can be told from a slow write"
    return seconds


def put_script(name, text):
    return f'PUTSCRIPT "{name}" {{{len(text)}+}}\r\n{text}'


def test_an_interrupted_catch_up_removes_nothing(user):
    """One message is in the folder twice, first and last among those that the replica lacks."""
    subjects = [f"new {number}" for number in range(200)]
    with stopped(TUNNEL, user.replica):
        user.append("INBOX", subjects, 200)
        for source, number, target in (("INBOX", "2", "Archive"), ("Archive", "1", "INBOX")):
            user.imap("select", source)
            user.imap("copy", number, target)
        on(user.replica, "python3", "-c", INTERRUPT_CATCH_UP, user.home)
    assert user.expect({"INBOX": ["old", *subjects, "new 0"], "Archive": ["new 0"]}) == []


def test_damage_to_the_replica_is_repaired_and_does_not_spread(user):
    subjects = [f"work {number}" for number in range(10)]
    user.fill("Work", subjects)
    until(all_same, 30, "replicated")
    folder = f"{user.home}/mail/mailboxes/Work/dbox-Mails"
    files = [f"u.{uid}" for uid, _subject in user.uids("Work")[1]]
    on(user.replica, "env", "-C", folder, "rm", *files[2:5])
    # Dovecot notices the damage, and rebuilds the index without these messages.
    on(user.replica, *HERE, "fetch", "-u", user.address, "text", "mailbox", "Work", check=False)
    user.imap("select", "Work")
    user.imap("store", "1", "+FLAGS", r"(\Flagged)")
    on(user.primary, REPLICATOR, "scrub", user.address)
    assert user.expect({"INBOX": ["old"], "Work": subjects}) == []
    assert on(user.replica, "env", "-C", folder, "sha256sum", *files) == on(
        user.primary, "env", "-C", folder, "sha256sum", *files
    )


def test_a_move_of_a_damaged_file_keeps_the_good_file_of_the_replica(user):
    """If a plugin makes Dovecot read the file, Dovecot rewrites it, and the MOVE looks like new mail and an expunge."""

    def file_in(folder):
        [[uid, _subject]] = user.uids(folder)[1]
        return f"{user.home}/mail/mailboxes/{folder}/dbox-Mails/u.{uid}"

    def checksum(node, path):
        return on(node, "sha256sum", path).split()[0]

    user.fill("Work", [])
    user.append("Work", ["damaged"], 20)
    source = file_in("Work")
    until(all_same, 30, "replicated")
    good = checksum(user.replica, source)
    user.log_out()
    # As after a failover: Dovecot reads the file only for what its cache lacks.
    on(user.primary, "rm", "-f", f"{source.rpartition('/')[0]}/dovecot.index.cache")
    on(user.primary, "dd", "if=/dev/zero", f"of={source}", "bs=4096", "count=1", "conv=notrunc,fsync")
    user.imap("select", "Work")
    user.imap("xatom", "MOVE", "1", "Archive")
    # No client reads the message before the repair, because that would make Dovecot rewrite it too.
    on(user.primary, REPLICATOR, "scrub", user.address)
    target = file_in("Archive")
    assert checksum(user.primary, target) == checksum(user.replica, target) == good
    assert user.expect({"INBOX": ["old"], "Archive": ["damaged"]}) == []


def test_an_account_changes_its_seat_only_with_all_its_mail(user):
    former_primary, subjects = user.primary, ["old", "one", "three", "two"]
    seat, holders = next((name, pair) for name, pair in seats().items() if former_primary not in pair)
    change = {
        "mail_domains": [{"name": DOMAIN}],
        "mail_aliases": [],
        "mail_accounts": [{"address": user.address, "password": user.password, "seat": seat}],
    }
    with stopped(TUNNEL, former_primary):
        for subject in subjects[1:]:
            user.receive(subject)
        until(lambda: user.stored_on(former_primary) == {"INBOX": subjects}, 60, "delivered")
        assert "Nothing was changed" in playbook_output("accounts", code=2, **change)
    user.expect({"INBOX": subjects})
    playbook_output("accounts", **change)
    user.primary, user.replica = holders
    user.expect({"INBOX": subjects})
    on(former_primary, "test", "!", "-e", user.home)
    retired = f"/srv/mail/.replication/retired/*.{user.home.removeprefix('/srv/mail/').replace('/', ':')}"
    assert len(on(former_primary, "sh", "-c", f"ls {retired}/mail/mailboxes/INBOX/dbox-Mails/u.*").split()) == 4


def test_the_next_owner_of_an_address_gets_no_old_mail_while_a_database_lags(new_account):
    leader = database_leader()
    user = new_account(next(name for name, pair in seats().items() if pair[1] != leader))
    user.append("INBOX", ["private"])
    user.expect({"INBOX": ["private"]})
    port = on(leader, "runuser", "-u", "postgres", "--", "psql", "-XAtc", "SHOW port").strip()
    on(
        user.replica,
        "nft",
        "table inet lagging { chain input { type filter hook input priority -10; "
        f"iifname != lo tcp sport {port} drop; }}; }}",
    )
    try:
        sql(f"DELETE FROM mail.accounts WHERE address = '{user.address}'; {user.insert}", leader)
        until(lambda: user.home_on(user.primary) not in ("", user.home), 30, "the primary knows the new owner")
        time.sleep(3)  # Dovecot caches lookups for each protocol
        new_home = user.home_on(user.primary)
        assert user.view() == {}
        user.append("INBOX", ["new"])
        until(
            lambda: on(user.replica, "sh", "-c", f"grep -rl 'Subject: new' {new_home}/mail", check=False),
            30,
            "replicated into the new mailbox",
        )
        assert user.home_on(user.replica) != new_home, "the replica's database was to lag"
    finally:
        on(user.replica, "nft", "delete table inet lagging")
    until(lambda: user.home_on(user.replica) == new_home, 120, "the database has caught up")
    assert user.expect({"INBOX": ["new"]}) == []


def test_a_restart_leaves_the_seat_with_the_only_complete_copy(user):
    with stopped(TUNNEL, user.primary):
        user.append("INBOX", ["a", "b", "c"])
        uidvalidity, before = user.uids("INBOX")
        until(lambda: seat_state(user.replica, SEAT)["copy"] == "behind", 10, "the replica knows that it is behind")
        on(user.primary, "systemctl", "restart", "--job-mode=ignore-requirements", SERVICE)
        time.sleep(15)  # in which the seat must not move
        assert [seat_state(node, SEAT)["serving"] for node in (user.primary, user.replica)] == [True, False]
        assert user.view() == {"INBOX": ["a", "b", "c", "old"]}
        user.append("INBOX", ["later"])
    user.expect({"INBOX": ["old", "a", "b", "c", "later"]})
    after = user.uids("INBOX")
    assert (after[0], after[1][:4]) == (uidvalidity, before)


def test_deleted_folders_stay_deleted(user):
    """Each deletion meets the sync of the one before at another moment."""
    sizes = {f"F{number}": 250 if number < 2 else 3 for number in range(20)}
    for folder, size in sizes.items():
        user.fill(folder, [f"{folder} {number}" for number in range(size)])
    for number, folder in enumerate(sizes):
        user.imap("delete", folder)
        time.sleep(0.02 * number)
    on(user.primary, REPLICATOR, "scrub", user.address)
    deleted = user.expect({"INBOX": ["old"]})
    assert len(deleted) == len(set(deleted))
    assert not sizes.keys() & user.folders()
    assert not sizes.keys() & on(user.replica, "ls", f"{user.home}/mail/mailboxes").split()


def test_a_folder_that_is_made_anew_has_only_its_new_message(user):
    folders = [f"F{number}" for number in range(5)]
    for folder in folders:
        user.fill(folder, ["old 1", "old 2"])
    for folder in folders:
        user.imap("delete", folder)
        user.fill(folder, ["new"])
    on(user.primary, REPLICATOR, "scrub", user.address)
    user.expect({"INBOX": ["old"], **{folder: ["new"] for folder in folders}})


def test_a_folder_name_is_no_pattern(user):
    folders = ["Invoices", "Paid Invoices", "Archive/Invoices", "*Invoices", "Open Invoices", "Old Invoices"]
    for folder in folders:
        user.fill(folder, [folder])
    on(user.replica, "systemctl", "restart", SERVICE)
    until(settled, 120, "the restarted replica is in sync")
    assert "read, 0 messages repaired" in on(user.primary, REPLICATOR, "scrub", user.address)
    user.expect({"INBOX": ["old"], **{folder: [folder] for folder in folders}})


def test_a_sieve_script_that_was_deleted_while_a_holder_was_away_stays_deleted(user):
    def scripts_on(node):
        return on(node, "sh", "-c", f"cd {user.home}/sieve && grep -H '#' *.sieve", check=False).split()

    user.sieve(put_script("rules", "#old\r\nkeep;"), 'SETACTIVE "rules"', put_script("away", "#away\r\nkeep;"))
    until(lambda: scripts_on(user.replica) == ["away.sieve:#away", "rules.sieve:#old"], 10, "replicated")
    with handed_over(user), stopped(SERVICE, user.primary):
        user.sieve('DELETESCRIPT "away"', put_script("rules", "#new\r\nkeep;"))
    user.expect({"INBOX": ["old"]})
    listed, text = user.sieve("LISTSCRIPTS", 'GETSCRIPT "rules"')
    assert listed == ['"rules" ACTIVE'] and "#new" in text
    assert scripts_on(user.primary) == scripts_on(user.replica) == ["rules.sieve:#new"]


@pytest.mark.parametrize("takeover", [handed_over, primary_lost])
def test_a_vacation_reply_is_sent_once(user, takeover):
    def replies(sender):
        return int(on("outside", "sh", "-c", f"grep -rl {sender} /var/mail/foreign | wc -l"))

    customer, stranger = (f"{secrets.token_hex(8)}@foreign.test" for _sender in range(2))
    user.sieve(put_script("away", 'require "vacation"; vacation :days 7 "I am away.";'), 'SETACTIVE "away"')
    user.receive("first", customer)
    until(lambda: replies(customer), 60, "a reply")
    until(all_same, 30, "replicated")
    with takeover(user):
        user.receive("second", customer)
        until(lambda: "second" in user.view()["INBOX"], 120, "delivered")
        # A second reply to the customer would arrive before this one.
        user.receive("third", stranger)
        until(lambda: replies(stranger), 120, "a reply from the new primary")
    user.expect({"INBOX": ["old", "first", "second", "third"]})
    assert replies(customer) == 1


def test_a_replica_admits_no_session(user):
    assert deliver_on(user.replica, "refused", user.address) == EX_TEMPFAIL
    assert deliver_on(user.primary, "taken", user.address) == 0
    user.expect({"INBOX": ["old", "taken"]})


def test_a_write_waits_for_the_replica_and_then_the_primary_goes_on_degraded(user, tmp_path):
    timeout, later = sync_timeout_seconds(), [f"later {number}" for number in range(5)]
    verdict = tmp_path / "verdict.json"
    with replica_frozen(user):
        assert timeout <= seconds_of(user.append, "INBOX", ["first"]) < timeout + 3
        assert max(seconds_of(user.append, "INBOX", [subject]) for subject in later) < timeout / 2
        peer = json.loads(on(user.primary, REPLICATOR, "status", "--json"))["peers"][user.replica]
        assert peer["timeouts"] >= 1 and peer["unprotected_writes"] >= 1 + len(later)
        playbook_output("check-health", code=2, check_health_json=str(verdict))
    problems = json.loads(verdict.read_text(encoding="utf-8"))["problems"]
    assert any("degraded: it serves" in problem and SEAT in problem for problem in problems), problems
    user.expect({"INBOX": ["old", "first", *later]})


def test_every_kind_of_write_but_flags_waits_for_the_replica(user):
    timeout = sync_timeout_seconds()
    user.fill("Work", ["copied", "moved", "expunged"])
    user.imap("select", "Work")
    for waits, *command in (
        (False, "store", "3", "+FLAGS", r"(\Deleted)"),
        (True, "expunge"),
        (True, "copy", "1", "INBOX"),
        (True, "xatom", "MOVE", "2", "INBOX"),
        (True, "create", "New"),
        (True, "rename", "New", "Renamed"),
        (True, "delete", "Renamed"),
    ):
        until(all_same, 60, "writes wait again")
        with replica_frozen(user):
            seconds = seconds_of(user.imap, *command)
        assert (seconds >= timeout) == waits, f"{command} took {seconds:.2f} s"
    assert user.expect({"INBOX": ["old", "copied", "moved"], "Work": ["copied"]}) == ["expunged"]


def test_every_kind_of_sieve_change_waits_for_the_replica(user):
    timeout = sync_timeout_seconds()
    for waits, command in (
        (True, put_script("rules", "keep;")),
        (True, 'SETACTIVE "rules"'),
        (False, "LISTSCRIPTS"),
        (True, 'RENAMESCRIPT "rules" "new"'),
        (True, 'SETACTIVE ""'),
        (True, 'DELETESCRIPT "new"'),
    ):
        until(all_same, 60, "writes wait again")
        with replica_frozen(user):
            seconds = seconds_of(user.sieve, command)
        assert (seconds >= timeout) == waits, f"{command} took {seconds:.2f} s"
    user.expect({"INBOX": ["old"]})


def test_what_was_acknowledged_survives_the_primary(user):
    user.fill("Work", ["copied", "moved", "expunged"])
    user.fill("Before", ["renamed"])
    user.fill("Gone", [])
    user.imap("select", "Work")
    user.imap("store", "3", "+FLAGS", r"(\Deleted)")
    uidvalidity, before = user.uids("INBOX")
    for command in (
        ("select", "Work"),
        ("expunge",),
        ("copy", "1", "INBOX"),
        ("xatom", "MOVE", "2", "INBOX"),
        ("rename", "Before", "After"),
        ("delete", "Gone"),
        ("create", "Empty"),
    ):
        user.imap(*command)
    user.append("INBOX", ["appended"])
    expected = {"INBOX": ["appended", "copied", "moved", "old"], "Work": ["copied"], "After": ["renamed"]}
    with primary_lost(user):
        assert user.view() == {**expected, DELETED: ["expunged"]}
        assert {"Before", "After", "Gone", "Empty"} & set(user.folders()) == {"After", "Empty"}
        user.append("INBOX", ["later"])
        after = user.uids("INBOX")
        assert (after[0], after[1][:1]) == (uidvalidity, before)
        assert after[1][-1][0] > after[1][-2][0] + 1000, "UIDs that the lost primary may have given out are skipped"
    assert user.expect({**expected, "INBOX": [*expected["INBOX"], "later"]}) == ["expunged"]


def test_a_seat_with_two_new_disks_is_refused_until_it_is_promoted(user):
    """The disks lose their mark, their state and this mailbox. Other accounts keep their mail, for later tests."""
    holders = [user.primary, user.replica]
    orphans = [name for name, pair in seats().items() if set(pair) == set(holders)]
    promotion = {"seat": ",".join(orphans), "node": user.primary}
    user.receive("journalled")
    user.log_out()
    until(lambda: user.stored_on(user.replica) == {"INBOX": ["journalled", "old"]}, 60, "delivered")
    try:
        with stopped(SERVICE, *holders):
            for node in holders:
                on(
                    node,
                    "sh",
                    "-ec",
                    f"rm -r /srv/mail/.replication {user.home}; cat /proc/sys/kernel/random/uuid >/srv/mail/.copy",
                )
        until(
            lambda: all("never had a complete copy" in seat_state(node, SEAT)["refused"] for node in holders),
            30,
            "both holders refuse",
        )
        assert not user.can_log_in()
        assert "This disk never had a complete copy" in playbook_output("promote-seat", code=2, **promotion)
        assert not any(seat_state(node, seat)["serving"] for node in holders for seat in orphans)
        playbook_output("promote-seat", confirm=user.primary, **promotion)
        assert all(seat_state(node, SEAT)["refused"] == "" for node in holders)
    finally:
        for seat in orphans:  # refused where the playbook has done it
            on(user.primary, REPLICATOR, "promote", seat, "--force", check=False)
    until(user.view, 300, "the journal is replayed")
    user.expect({"INBOX": ["journalled"]})
