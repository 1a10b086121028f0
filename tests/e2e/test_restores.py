"""What people lose comes back, each with one command, and a damaged backup is told from a good one.

Runs on the control host of a lab (LAB) that is up, with accounts. The lab's own timers are not waited for.
"""

import base64
import contextlib
import functools
import hashlib
import json
import time

import pytest

from tests.support import ROOT, nodes, playbooks
from tests.support.commands import one_line
from tests.support.lab.backups import BACKUPS, PROGRAM, put, restore, save
from tests.support.lab.directory import database_leader

ANNA, BEN, DAVE = "anna@alpha.test", "ben@alpha.test", "dave@beta.test"
# Of no password that anybody has.
HASH = "{SSHA512}" + base64.b64encode(hashlib.sha512(b"nobody" + b"salt").digest() + b"salt").decode()

on = functools.partial(nodes.on, timeout=600)


def playbook(name, *arguments, **kwargs):
    result = playbooks.run(f"playbooks/{name}.yml", *arguments, timeout=600, **kwargs)
    return result, one_line(result.stdout)


def seen(user, *query):
    """``[(folder, subject)]`` of a mailbox, sorted."""
    lines = on(
        "mail1", "doveadm", "-f", "tab", "fetch", "-u", user, "mailbox hdr.subject", *(query or ["all"])
    ).splitlines()[1:]
    return sorted(tuple(line.split("\t")) for line in lines)


@pytest.fixture(autouse=True)
def fixture_clean():
    """Folders of this test in Anna's mailbox go again."""
    # Creates her INBOX on a fresh lab. A mailbox that keeps none of its folders counts as lost (docs/backups.md).
    on("mail1", "doveadm", "mailbox", "status", "-u", ANNA, "guid", "INBOX")
    yield
    for folder in on("mail1", "doveadm", "mailbox", "list", "-u", ANNA).splitlines():
        if folder.startswith(("Restored", "Test")):
            on("mail1", "doveadm", "mailbox", "delete", "-s", "-u", ANNA, folder, check=False)


def test_messages_that_somebody_deleted():
    put(ANNA, "Test/Offers", "one", "two", "three")
    moment = save()
    on("mail1", "doveadm", "expunge", "-u", ANNA, "mailbox", "Test/Offers", "subject", "one")
    on("mail1", "doveadm", "move", "-u", ANNA, "Trash", "mailbox", "Test/Offers", "subject", "two")
    put(ANNA, "Test/Offers", "four")
    found = {"what": "mail", "address": ANNA, "folder": "Test/Offers", "at": moment}
    _result, said = restore("--check", **found)
    assert "1 messages would come back" in said and not seen(ANNA, "mailbox", "Restored*")
    began = time.monotonic()
    _result, said = restore(**found, subject="one")
    assert time.monotonic() - began < 30 and "1 messages came back" in said
    assert [
        subject for folder, subject in seen(ANNA) if folder.startswith("Restored ") and folder.endswith("/Test/Offers")
    ] == ["one"]
    on("mail1", "doveadm", "expunge", "-u", ANNA, "mailbox", "Restored*", "subject", "one")
    # Where it was, without doubles: what was moved stays where it is, what is new stays.
    _result, said = restore(**found, merge=True)
    assert "1 messages came back" in said
    assert seen(ANNA, "mailbox", "Test/Offers") == [("Test/Offers", subject) for subject in ("four", "one", "three")]
    _result, said = restore(**found, merge=True)
    assert "0 messages came back" in said


@pytest.fixture(name="passwords")
def fixture_passwords():
    """The control node forgets the password of an account that is removed; other tests need one that it knows."""
    yield
    playbook("accounts", "-e", f"reset_password={DAVE}")


@pytest.mark.usefixtures("passwords")
def test_an_account_that_is_gone_for_good():
    put(DAVE, "Test/Work", "a contract")
    on("mail1", "sh", "-c", f"echo 'keep;' | doveadm sieve put -u {DAVE} -a probe")
    password = on("mail1", "doveadm", "auth", "lookup", DAVE)
    moment = save()
    playbook(
        "accounts",
        "-e",
        json.dumps({"mail_domains": [], "mail_aliases": [], "mail_accounts": [{"address": DAVE, "state": "absent"}]}),
    )
    on(
        database_leader(timeout=600),
        "runuser",
        "-u",
        "postgres",
        "--",
        "psql",
        "-h",
        "/run/postgresql",
        "mail",
        "-c",
        f"UPDATE mail.mailboxes SET kept_until = now() - interval '2 hours' WHERE address = '{DAVE}'",
    )
    on("mail1", "systemctl", "start", "ha-mail-expired-mailboxes")
    assert "dave" not in [name.partition("+")[0] for name in on("mail1", "ls", "/srv/mail/beta.test").split()]
    _result, said = restore("--check", what="account", address=DAVE, at=moment)
    assert "entries of the directory would be as they were" in said and "doesn't exist" in on(
        "mail1", "sh", "-c", f"doveadm user {DAVE} 2>&1 || true"
    )
    _result, said = restore(what="account", address=DAVE, at=moment)
    assert ("Test/Work", "a contract") in seen(DAVE) and "probe ACTIVE" in on(
        "mail1", "doveadm", "sieve", "list", "-u", DAVE
    )
    assert on("mail1", "doveadm", "auth", "lookup", DAVE) == password
    before = seen(DAVE)
    _result, said = restore(what="account", address=DAVE, at=moment)
    assert "with 0 messages came back" in said and seen(DAVE) == before


def test_the_directory_after_a_bad_import():
    moment = save()
    junk = {
        "mail_domains": [{"name": "junk.test"}, {"name": "alpha.test", "enabled": False}],
        "mail_aliases": [],
        "mail_accounts": [{"address": f"junk{number}@junk.test", "password_hash": HASH} for number in range(30)],
    }
    before = on(
        "mail1",
        "psql",
        "-XAth",
        "/run/postgresql",
        "-U",
        "mail_reader",
        "mail",
        "-c",
        "SELECT * FROM mail.logins ORDER BY 1",
    )
    playbook("accounts", "-e", json.dumps(junk))
    _result, said = restore("--check", "--diff", what="directory", at=moment)
    assert "32 entries of the directory would be as they were" in said and "account junk7@junk.test" in said
    restore(what="directory", at=moment)
    assert (
        on(
            "mail1",
            "psql",
            "-XAth",
            "/run/postgresql",
            "-U",
            "mail_reader",
            "mail",
            "-c",
            "SELECT * FROM mail.logins ORDER BY 1",
        )
        == before
    )


@contextlib.contextmanager
def damaged(command, again):
    """Something is wrong with what is kept, and then it is not."""
    on("ops1", "sh", "-c", command)
    try:
        yield
    finally:
        on("ops1", "sh", "-c", again)


@pytest.mark.parametrize(
    "command, again, sentence",
    [
        # A byte of the largest pack of the archive, and all packs with it: which of them is read tonight changes.
        (
            f"cp -a {BACKUPS}/archive /var/tmp/kept && "
            f"for pack in $(find {BACKUPS}/archive/data -type f); do printf '\\377' | dd of=$pack bs=1 seek=40 conv=notrunc status=none; done",
            f"rm -rf {BACKUPS}/archive && mv /var/tmp/kept {BACKUPS}/archive",
            "The archive: restic",
        ),
        (
            f"mkdir -p /var/tmp/wal && mv $(ls {BACKUPS}/present/directory/wal/0* | grep -v partial | tail -2 | head -1) /var/tmp/wal",
            f"mv /var/tmp/wal/* {BACKUPS}/present/directory/wal && rmdir /var/tmp/wal",
            "Directory: the log has no 0000",
        ),
        (
            "cp -a /etc/ha-mail/backup/archive.key /var/tmp/key && echo wrong >/etc/ha-mail/backup/archive.key",
            "cp -a /var/tmp/key /etc/ha-mail/backup/archive.key",
            "wrong password or no key found",
        ),
        # The largest one is proved every night. The next backup has to fetch it anew: test_a_good_backup_is_one.
        (
            f"cd {BACKUPS}/present/mail/alpha.test/anna* && find . -name 'u.*' | sort | awk 'NR % 2' | xargs -d '\\n' rm",
            "true",
            "cannot be read",
        ),
    ],
    ids=["flipped bytes", "a missing piece of the log", "a wrong key", "half a mailbox"],
)
def test_a_damaged_backup_is_no_proof(command, again, sentence):
    # This makes her mailbox the largest, whatever other parts have left in the lab: two messages, 6 bytes a line.
    largest = int(on("ops1", "sh", "-c", f"du -sb {BACKUPS}/present/mail/*/* | sort -n | tail -1").split()[0])
    put(ANNA, "Test/Large", "one", "two", lines=max(1_000_000, largest // 10) if "anna" in command else 1)
    on("ops1", *PROGRAM, "run")
    # An idle directory needs days to fill a piece of its log.
    for _piece in range(3):
        on(
            database_leader(timeout=600),
            "runuser",
            "-u",
            "postgres",
            "--",
            "psql",
            "-h",
            "/run/postgresql",
            "mail",
            "-c",
            "SELECT pg_logical_emit_message(true, 'test', 'test')",
            "-c",
            "SELECT pg_switch_wal()",
        )
    time.sleep(3)
    with damaged(command, again):
        arguments = []
        if "archive.key" in command:
            assert "Different: backup_archive" in playbook("prove-restore", code=2)[1]
            arguments = ["-e", "mail_secrets_replace=backup_archive"]  # past the comparison of secrets, to restic
        result, said = playbook("prove-restore", *arguments, check=False)
        assert result.returncode == 2 and sentence in said, said[-3000:]
        found = json.loads((ROOT / ".cache/backups/ops1.json").read_text())
        assert (
            any(sentence in problem for problem in found["problems"])
            and 'failures="1"' in (ROOT / ".cache/backups/ops1.xml").read_text()
        )


def test_a_good_backup_is_one():
    _result, said = playbook("backup")
    assert "ops1:" in said and "backups, the first of" in said
    _result, said = playbook("prove-restore")
    assert json.loads((ROOT / ".cache/backups/ops1.json").read_text())["problems"] == []
    assert on("ops1", "/usr/local/lib/ha-mail/backup-health") == "backups are made and proved\n"


@pytest.mark.parametrize(
    "given, sentence",
    [
        ({"what": "mail"}, "address: found '', expected the address of an account"),
        ({"what": "mails", "address": ANNA}, "what: found 'mails', expected one of mail, account, directory, all"),
        ({"what": "mail", "address": "nobody@alpha.test"}, "nobody@alpha.test is no account that can be opened"),
        (
            {"what": "mail", "address": ANNA, "at": "2001-01-01T10:00"},
            "Found no backup of 2001-01-01 10:00 UTC or before. The first is of",
        ),
        (
            {"what": "mail", "address": ANNA, "at": "2001-01-01"},
            "at: found '2001-01-01', expected a time before the loss",
        ),
        ({"what": "account", "address": BEN}, "at: found '', expected a time before the loss"),
        (
            {"what": "directory", "domain": "alpha.test", "at": "2001-01-01T10:00"},
            "domain: found with what=directory, which restores more",
        ),
        ({"what": "mail", "address": ANNA, "since": "last week"}, "the choice of messages is not valid"),
        (
            {"what": "mail", "address": ANNA, "folder": "Inbx"},
            "found no folder 'Inbx' in the mailbox or its backups. Near names: 'INBOX'",
        ),
    ],
)
def test_it_is_refused(given, sentence):
    result, said = restore(check=False, **given)
    assert result.returncode == 2 and sentence in said, said[-2000:]
