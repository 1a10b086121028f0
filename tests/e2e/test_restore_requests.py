"""The requests of docs/backups.md, each judged by what the user's client and both copies have afterwards.

Runs on the control host of a lab (LAB) that is up. Each test has an account of its own.
"""

import secrets
import subprocess
import time

import pytest

from tests.support import nodes, playbooks
from tests.support.lab.accounts import (
    SEAT,
    fixture_domain,  # noqa: F401
    fixture_new_account,  # noqa: F401
    fixture_user,  # noqa: F401
)
from tests.support.lab.backups import PROGRAM, program, save
from tests.support.lab.clients import fixture_clients  # noqa: F401
from tests.support.lab.cluster import playbook_output, stopped
from tests.support.lab.directory import sql
from tests.support.lab.replication import TUNNEL, settled, until
from tests.support.lab.restores import delete, lose, mailbox_request, restore_mail, restore_mailbox
from tests.support.nodes import on


def set_quota(user, size):
    sql(f"UPDATE mail.accounts SET quota_bytes = {size} WHERE address = '{user.address}'")


def test_deleted_messages_return_to_their_folders_from_wherever_they_are(user):
    user.fill("Work", ["kept", "moved", "in the first backup", "in the second backup", "recently deleted"])
    user.imap("select", "Work")
    user.imap("store", "3:5", "+FLAGS", "(\\Flagged Tax)")
    save()
    delete(user, "Work", "in the first backup", for_good=True)
    save()
    user.fill("Later", ["in no backup"])
    delete(user, "Work", "in the second backup", for_good=True)
    delete(user, "Work", "recently deleted")
    user.imap("select", "Later")
    user.imap("uid", "move", "1", "Trash")
    delete(user, "Trash")
    user.imap("select", "Work")
    user.imap("uid", "move", "2", "Later")
    before = user.everything()
    said = playbooks.run(
        "playbooks/restore.yml", "--check", "-e", f"what=mail merge=true address={user.address}", timeout=600
    ).stdout
    assert "4 messages would come back" in said and user.everything() == before
    assert "4 messages came back" in playbook_output("restore", what="mail", merge=True, address=user.address)
    expected = {
        "Work": ["kept", "in the first backup", "in the second backup", "recently deleted"],
        "Later": ["moved", "in no backup"],
    }
    assert user.expect(expected) == []
    assert [flags for _uid, flags, *_rest in user.everything()["folders"]["Work"][1]] == [
        [],
        *[["Tax", "\\Flagged"]] * 3,
    ]
    assert restore_mail(user, "--merge")["messages"] == 0 and restore_mail(user)["messages"] == 0
    user.expect(expected)


def test_a_deleted_folder_returns_with_its_subfolders_and_subscribed(user):
    for folder, subjects in {
        "Projects": ["top"],
        "Projects/One": ["below"],
        "Projects/Empty": [],
        "Projects2": ["other"],
    }.items():
        user.fill(folder, subjects)
    user.imap("select", "Projects")
    user.imap("copy", "1", "INBOX")
    user.imap("close")
    save()
    for folder in ("Projects/One", "Projects/Empty", "Projects", "Projects2"):
        user.imap("delete", folder)
    assert "Near names: 'Projects'" in restore_mail(user, "--folder=Projcts", code=1)
    for _twice in range(2):
        restore_mail(user, "--merge", "--folder=Projects")
    assert user.expect({"INBOX": ["top"], "Projects": ["top"], "Projects/One": ["below"]}) == ["other"]
    now = user.everything()
    assert {"Projects", "Projects/One", "Projects/Empty"} <= now["folders"].keys() & set(now["subscribed"])
    for _twice in range(2):
        restore_mail(user, "--folder=Projects2")
    [restored] = [name for name in user.view() if name.startswith("Restored ")]
    assert user.view()[restored] == ["other"] and restored in user.everything()["subscribed"]


def test_a_restore_that_would_fill_the_quota_is_refused(user):
    user.append("INBOX", ["large", "small"], 0)
    user.append("INBOX", ["large"], 900)
    save()
    delete(user, "INBOX", for_good=True)
    user.append("INBOX", ["new"], 1000)
    for size, effect in ((1_800_000, "exceed the quota"), (1_950_000, "leave too little room")):
        set_quota(user, size)
        assert effect in restore_mail(user, "--merge", "--look", code=1)
        assert effect in restore_mail(user, "--merge", code=1)
    assert restore_mail(user, "--merge", "--", "subject", "small")["messages"] == 1
    user.receive("arrives")
    until(lambda: user.view() == {"INBOX": ["arrives", "new", "small"]}, 60, "the new message is delivered")


def test_success_needs_both_copies(user):
    user.append("INBOX", ["one"])
    save()
    delete(user, "INBOX", for_good=True)
    with stopped(TUNNEL, user.replica):
        assert "on the primary only" in restore_mail(user, "--merge", code=1)
    until(settled, 180, "all copies are the same")
    assert restore_mail(user, "--merge")["messages"] == 0
    user.expect({"INBOX": ["one"]})


def fill_as_users_do(user):
    user.append("INBOX", ["gone", "one", "two"])
    delete(user, "INBOX", "gone")
    user.imap("select", "INBOX")
    user.imap("store", "1", "+FLAGS", "(\\Seen $Label1)")
    user.fill("INBOX/Below", ["below"])
    user.fill("Empty", [])
    user.imap("subscribe", "Empty")
    user.receive("delivered")
    until(lambda: "delivered" in user.view()["INBOX"], 60, "the message is delivered")
    return user.sieve('PUTSCRIPT "on" "keep;"', 'PUTSCRIPT "off" "discard;"', 'SETACTIVE "on"', "LISTSCRIPTS")[-1]


@pytest.mark.parametrize("backed_up_after_the_loss", [False, True])
def test_clients_carry_on_after_the_restore_of_a_lost_mailbox(user, backed_up_after_the_loss):
    scripts = fill_as_users_do(user)
    before, uidls = user.everything(), user.uidls()
    save()
    user.append("INBOX", ["lost for good"])
    lost_uidl = user.uidls()[-1]
    lose(user)
    user.folders()
    user.append("INBOX", ["after the loss"])
    if backed_up_after_the_loss:
        save()
        assert f"{user.address} is a new mailbox" in on("ops1", *PROGRAM, "show", "--as", "text")
    assert restore_mailbox(user, "--look")["messages"] == 5 and user.view() == {"INBOX": ["after the loss"]}
    assert restore_mailbox(user)["messages"] == 5
    after = user.everything()
    assert "after the loss" in after["folders"]["INBOX"][1].pop()[3] and after == before
    assert user.uidls()[:-1] == uidls and lost_uidl not in user.uidls()
    assert sorted(user.sieve("LISTSCRIPTS")[0]) == sorted(scripts)
    save()
    assert restore_mailbox(user)["changed"] == 0
    user.expect({"INBOX": ["one", "two", "delivered", "after the loss"], "INBOX/Below": ["below"]})


def test_the_queue_journal_adds_what_arrived_after_the_backup(user):
    user.receive("before the backup")
    until(user.view, 60, "the message is delivered")
    save()
    user.receive("after the backup")
    until(lambda: len(user.view()["INBOX"]) == 2, 60, "the message is delivered")
    lose(user)
    restore_mailbox(user)
    until(lambda: len(user.view()["INBOX"]) > 1, 120, "the journal repeats the delivery")
    assert restore_mail(user, "--merge")["messages"] == 0
    user.expect({"INBOX": ["before the backup", "after the backup"]})


@pytest.mark.parametrize("kind", ["messages", "mailbox"])
def test_an_interrupted_restore_is_repeated_and_doubles_nothing(user, kind):
    subjects = [f"message {number}" for number in range(120)]
    user.fill("Work", subjects[:60])
    user.append("INBOX", subjects[60:], 50)
    before = user.everything()
    save()
    if kind == "mailbox":
        lose(user)
    else:
        for folder in ("Work", "INBOX"):
            delete(user, folder, for_good=True)
    words = ["site", "--only"] if kind == "mailbox" else ["mail", "--merge", f"--address={user.address}"]
    count = f"$(find {user.home}/mail -name 'u.*' 2>/dev/null | wc -l)"
    watch = f"for _ in $(seq 1500); do [ {count} -lt 10 ] || exit 0; sleep 0.01; done; exit 1"
    unit = f"restore-{secrets.token_hex(4)}"
    with nodes.start(
        "ops1",
        "systemd-run",
        "--pipe",
        "--quiet",
        "--collect",
        f"--unit={unit}",
        *PROGRAM,
        *words,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    ) as started:
        started.stdin.write(mailbox_request(user))
        started.stdin.close()
        on(user.primary, "sh", "-c", watch)
        on("ops1", "systemctl", "kill", "--signal=KILL", unit)
        assert not started.stdout.read(), "it had ended before it was interrupted"
    sql(f"UPDATE mail.accounts SET paused_until = now() WHERE address = '{user.address}'")
    save()
    program(*words, stdin=mailbox_request(user))
    user.expect({"Work": subjects[:60], "INBOX": subjects[60:]})
    assert user.everything()["folders"].keys() == before["folders"].keys()
    assert kind == "messages" or user.everything() == before


def test_an_account_gets_its_own_mailbox_and_never_that_of_another_owner(new_account):
    first = new_account(SEAT)
    first.append("INBOX", ["of the first owner"])
    moment = save()
    sql(f"DELETE FROM mail.accounts WHERE address = '{first.address}'")
    time.sleep(2)
    second = new_account(SEAT, first.address)
    second.append("INBOX", ["of the second owner"])
    save()
    assert restore_mail(second, "--merge")["messages"] == 0
    assert "has no mailbox of this account" in restore_mail(second, f"--at={moment}", code=1)
    assert "has another owner now" in playbook_output("restore", 2, what="account", address=first.address, at=moment)
    sql(f"UPDATE mail.mailboxes SET kept_until = now() WHERE address = '{first.address}' AND kept_until IS NOT NULL")
    assert "has another owner now" in program("accounts", f"--at={moment}", "--look", code=1)
    other = f"old.{first.address}"
    for _twice in range(2):
        playbook_output("restore", what="account", address=first.address, to=other, at=moment)
    # Over TLS, the doveadm client of Dovecot 2.4.1 now and then waits for ever.
    fetch = f"timeout 20 doveadm -f flow fetch -u {other} hdr.subject all"
    assert on("mail1", "sh", "-c", f"{fetch} || {fetch}") == "hdr.subject=of the first owner\n"
    second.expect({"INBOX": ["of the second owner"]})


def test_a_renamed_and_disabled_account_keeps_its_mailbox(user):
    user.append("INBOX", ["one"])
    moment, old, new = save(), user.address, f"new.{user.address}"
    lose(user)
    sql(f"UPDATE mail.accounts SET address = '{new}', enabled = false WHERE address = '{old}'")
    said = playbook_output("restore", what="account", address=old, at=moment)
    assert f"{new}: 1 messages came back" in said and f"{old} is called {new} now" in said and "is disabled" in said
    playbook_output("restore", what="directory", at=moment)
    user.expect({"INBOX": ["one"]})
