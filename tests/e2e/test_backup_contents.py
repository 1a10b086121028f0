"""A backup has every mailbox, whatever it and its folders are called, or says what it lacks.

Runs on the control host of a lab (LAB) that is up.
"""

import base64
import json
import os
import random
import re
import secrets
import subprocess
import time

import pytest

from tests.support import nodes
from tests.support.lab.accounts import (
    DELETED,
    DOMAIN,
    SEAT,
    fixture_domain,  # noqa: F401
    fixture_new_account,  # noqa: F401
    fixture_user,  # noqa: F401
)
from tests.support.lab.backups import BACKUPS, program, save
from tests.support.lab.clients import fixture_clients  # noqa: F401
from tests.support.lab.cluster import stopped
from tests.support.lab.directory import sql
from tests.support.lab.replication import settled, until
from tests.support.lab.restores import delete, lose, restore_mail, restore_mailbox
from tests.support.nodes import on

FORMAT_2 = "9194cbd"
NAMES = [
    "-Old",
    "--",
    "-S",
    "*Tax",
    "Work/Tax",
    "%",
    "*",
    '"',
    "it's",
    "a\u2028b",
    "\u0085",
    "yarn.lock",
    "100%28",
    "a%2fb",
    "x" * 255,
    "Case",
    "case",
    "\u00e9",
    "e\u0301",
    "a\\b",
    "$HOME",
    "OR",
    "all",
    " edge ",
    "[a]",
    "?",
    "u.1",
    "inbox/below",
    "a.b",
    "&",
    "_",
]
TEXTS = ["Subject: plain\r\n\r\ntext\r\n", "Subject: \xff\t\x01\r\n\r\n.\r\n\x01n\xc3\r\n", "no header and no end"]
# The installed program, or another release of it, with a folder of its own and only the accounts of one test.
PRELUDE = """
import dataclasses, datetime, json, os, sys, time
sys.path[:0] = [{library!r}, "/usr/local/lib/ha-mail", "/usr/local/lib/ha-mail/current"]
os.chdir("/")
os.environ["PGSERVICEFILE"] = "/etc/ha-mail/backup/pg_service.conf"
from ha_mail_backup import archive, directory, mailboxes, prove, restore, run, settings, state
given = json.load(open("/etc/ha-mail/backup/settings.json")) | {{"folder": {folder!r}, "places": ()}}
fields = {{field.name for field in dataclasses.fields(settings.Settings)}}
ours = settings.Settings(**{{name: value for name, value in given.items() if name in fields}})
os.makedirs(ours.work, exist_ok=True)
everybody = mailboxes.all_of_them
mailboxes.all_of_them = lambda: [one for one in everybody() if one.name == {name!r}]
directory.refresh = lambda _settings: None
"""


@pytest.fixture(name="alone")
def fixture_alone(user):
    folder = f"/var/tmp/backup-{secrets.token_hex(4)}"

    def alone(code, library=""):
        """Run code on the backup host; what it prints last is JSON."""
        script = PRELUDE.format(library=library, folder=folder, name=user.home.removeprefix("/srv/mail/")) + code
        done = nodes.run("ops1", "runuser", "-u", "ha-mail-backup", "--", "python3", "-", timeout=600, stdin=script)
        return json.loads(done.stdout.splitlines()[-1])

    yield alone
    on("ops1", "rm", "-rf", folder)


def encoded(name):
    """Modified UTF-7 (RFC 3501)."""
    return re.sub(
        r"[^ -~]+",
        lambda found: "&" + base64.b64encode(found[0].encode("utf-16-be"), b"+,").decode().rstrip("=") + "-",
        name.replace("&", "&-"),
    )


@pytest.mark.parametrize("seed", os.environ.get("SEEDS", "1").split())
def test_generated_names_are_data(new_account, seed):
    draw = random.Random(seed)
    user = new_account(SEAT, f"-{secrets.token_hex(3)}.lock@{DOMAIN}")
    names = NAMES + [draw.choice(["", "/", " "]).join(draw.sample(NAMES, draw.randint(2, 3))) for _ in range(8)]
    made = []
    for name in dict.fromkeys(names):
        messages = [
            [
                draw.choice(["", "(\\Seen)", "(\\Answered -x $Junk)"]),
                f"1{draw.randint(0, 9)}-Feb-2001 10:00:00 +0000",
                f"X-Id: {secrets.token_hex(4)}\r\n{draw.choice(TEXTS)}",
            ]
            for _ in range(draw.choice([0, 1, 1, 2]))
        ]
        if user.try_to_fill(encoded(name), messages):
            made.append(name)
            if draw.random() < 0.5:
                user.imap("subscribe", json.dumps(encoded(name)))
    assert set(NAMES) <= set(made)
    user.sieve('PUTSCRIPT "-a *" "keep;"', 'PUTSCRIPT "x.lock" {13+}\r\n#\r\n#.\r\nstop;\n', 'SETACTIVE "-a *"')
    scripts = user.sieve("LISTSCRIPTS", 'GETSCRIPT "x.lock"')
    before = user.everything()
    assert user.address in program("prove")["mailboxes"]
    lose(user)
    restore_mailbox(user)
    after = user.everything()
    assert after["folders"] == before["folders"] and after["subscribed"] == before["subscribed"]
    assert [sorted(lines) for lines in user.sieve("LISTSCRIPTS", 'GETSCRIPT "x.lock"')] == list(map(sorted, scripts))

    def contents():
        return {
            name: sorted(message[1:] for message in messages)
            for name, (_validity, messages) in user.everything()["folders"].items()
        }

    expected = contents()
    chosen = [
        name
        for name in ("*Tax", "%", "-Old", "e\u0301", "case", "$HOME", *draw.sample(made, 3))
        if expected.get(encoded(name))
    ]
    for name in expected:
        if expected[name]:
            user.imap("select", json.dumps(name))
            user.imap("store", "1:*", "+FLAGS", "(\\Deleted)")
            user.imap("close")
    delete(user, DELETED)
    for number, name in enumerate(chosen, 1):
        restore_mail(user, "--merge", f"--folder={name}")
        wanted = tuple(f"{encoded(one)}/" for one in chosen[:number])
        assert contents() == {
            name: messages if f"{name}/".startswith(wanted) else [] for name, messages in expected.items()
        }
    restore_mail(user, "--merge")
    assert contents() == expected


def test_different_messages_with_one_guid_are_backed_up_and_restored(user):
    guid = secrets.token_hex(16)

    def add(folder, *subjects):
        for subject in subjects:
            command = [
                "doveadm",
                "-o",
                "doveadm_port=0",
                "save",
                "-u",
                user.address,
                "-m",
                folder,
                "-g",
                guid,
                "-r",
                "1000000000",
            ]
            nodes.run(user.primary, *command, timeout=600, stdin=f"Subject: {subject}\n\ntext\n")

    def subjects(folder):
        return sorted(subject for _uid, subject in user.uids(folder)[1])

    user.fill("Work", ["other"])
    add("INBOX", "a", "b", "longer")
    add("Work", "c")
    save()
    add("INBOX", "d", "e")
    save()
    delete(user, "INBOX", "b", "e", for_good=True)
    add("INBOX", "f", "g")
    assert [restore_mail(user, "--merge")["messages"] for _ in range(2)] == [2, 0]
    assert subjects("INBOX") == [*"abdefg", "longer"] and subjects("Work") == ["c", "other"]
    delete(user, "Work", "c", for_good=True)
    add("Work", "h")
    restore_mailbox(user)
    assert subjects("Work") == ["c", "h", "other"]
    before = user.everything()["folders"]
    save()
    lose(user)
    restore_mailbox(user)
    assert user.everything()["folders"] == before


def test_every_change_is_noticed_and_an_unchanged_mailbox_is_not_opened(user, alone):
    report = """
assert run.everything(ours) == []
from ha_mail_backup import store
[one] = mailboxes.all_of_them()
copy = store.Copy(one.user, ours.mailbox(one.name))
print(json.dumps([state.read(ours)["run"]["changed"], [sorted(message.flags) for message in copy.messages()],
                  "Work" in copy.subscriptions(), sorted(copy.scripts().texts), copy.scripts().active]))"""
    user.fill("Work", ["one"])
    user.log_out()
    assert alone(report) == [1, [[]], False, [], ""]
    assert alone(report)[0] == 0
    user.imap("select", "Work")
    user.imap("store", "1", "+FLAGS", "(\\Seen)")
    user.imap("subscribe", "Work")
    user.sieve('PUTSCRIPT "a" "keep;"', 'PUTSCRIPT "b" "keep;"', 'SETACTIVE "a"')
    assert alone(report) == [1, [["\\Seen"]], True, ["a", "b"], "a"]
    user.imap("unsubscribe", "Work")
    assert alone(report) == [1, [["\\Seen"]], False, ["a", "b"], "a"]
    user.sieve('SETACTIVE ""', 'DELETESCRIPT "b"')
    assert alone(report) == [1, [["\\Seen"]], False, ["a"], ""]
    user.append("Work", ["two"])
    sql(f"DELETE FROM mail.accounts WHERE address = '{user.address}'")
    assert alone(report)[1] == [["\\Seen"], []], "the mailbox of a removed account is backed up"


def test_retention_keeps_the_snapshot_before_a_mailbox_shrank(user, alone):
    report = """
ours = dataclasses.replace(ours, keep={"daily": 1}, places=(settings.Place("far", f"{ours.folder}/far"),))
state.note(ours, thinned=0, places_pruned={})
assert run.everything(ours) == []
print(json.dumps([[[str(one.time) for one in archive.times(ours, place)] for place in (None, *ours.places)],
                  state.read(ours)["run"]["warnings"]]))"""
    user.append("INBOX", [str(number) for number in range(6)])
    alone(report)
    [good, _there], warnings = alone(report)
    assert not warnings
    delete(user, "INBOX", for_good=True)
    assert alone(report)[1] == [f"{user.address} shrank from 6 to 0 messages."]
    [here, there], _warnings = alone(report)
    assert good[-1] in here and here == there and len(here) == len(good) + 1


def test_remote_repositories_fail_by_themselves_and_refill_a_new_host(user, alone):
    user.append("INBOX", ["one"])
    found = alone("""
import shutil, socket, subprocess
with socket.socket() as closed:
    closed.bind(("127.0.0.1", 0))
    dead = settings.Place("dead", f"sftp://backup@127.0.0.1:{closed.getsockname()[1]}//srv/far")
    far = settings.Place("far", f"{ours.folder}/far")
    problems = run.everything(dataclasses.replace(ours, places=(dead, far)))
ours = dataclasses.replace(ours, places=(far,))
prune = subprocess.Popen(["restic", "-q", "--no-cache", "-r", far.repository, "-p", archive.KEY, "prune"])
while not any(len(name) == 64 for name in os.listdir(f"{far.repository}/locks")):
    assert prune.poll() is None
prune.kill()
prune.wait()
after_the_lock = run.everything(ours)
before = {one.time for one in archive.times(ours, far)}
for name in ("archive", "present"):
    shutil.rmtree(f"{ours.folder}/{name}")
os.unlink(f"{ours.folder}/state.json")
pull, archive.pull = archive.pull, lambda *_: 1 / 0
interrupted, archive.pull = run.everything(ours), pull
print(json.dumps([problems, after_the_lock, len(before), interrupted, run.everything(ours),
                  max(before) in {one.time for one in archive.times(ours)}]))
""")
    [problem], *rest = found
    assert "The archive at dead" in problem and rest == [[], 2, ["ZeroDivisionError: division by zero"], [], True]


def test_a_copy_that_runs_out_of_time_is_finished_by_the_next_run(user, alone):
    user.append("INBOX", ["one"])
    problems, copied, *rest = alone("""
import subprocess
from ha_mail_backup import remotes
far = settings.Place("far", f"{ours.folder}/far")
ours = dataclasses.replace(ours, places=(far,))
assert run.everything(ours) == []
with open(f"{ours.present}/large", "wb") as file:
    file.write(os.urandom(8_000_000))
time_left, remotes.seconds_until_next_run = remotes.seconds_until_next_run, lambda _settings: 10
problems = run.everything(dataclasses.replace(ours, rate=100))
copied, remotes.seconds_until_next_run = len(archive.times(ours, far)), time_left
again = run.everything(ours)
check = subprocess.run(["restic", "-q", "--no-cache", "-r", far.repository, "-p", archive.KEY, "check", "--read-data"],
                       capture_output=True)
print(json.dumps([problems, copied, again, len(archive.times(ours, far)), check.returncode]))
""")
    assert copied == 1 and "The next run goes on from there" in problems[0]
    assert rest == [[], 3, 0]


def test_a_bad_mailbox_and_an_unserved_seat_cost_seconds_and_are_named(new_account):
    bad, unserved = new_account("seat02"), new_account(SEAT)
    bad.append("INBOX", ["one"])
    bad.log_out()
    save()
    try:
        on(bad.primary, "chmod", "0", f"{bad.home}/mail")
        began = time.monotonic()
        said = program("run", code=1)
        assert "incomplete: 1 of" in said and bad.address in said and time.monotonic() - began < 30
    finally:
        on(bad.primary, "chmod", "700", f"{bad.home}/mail")
    count = len(program("show")["archive"]["times"])
    with stopped("keepalived", unserved.primary, unserved.replica):
        began = time.monotonic()
        said = program("run", code=1)
        assert "incomplete" in said and unserved.address in said and time.monotonic() - began < 60
    assert len(program("show")["archive"]["times"]) == count + 1
    until(settled, 180, "all seats at home")
    save()


def test_the_restore_test_notices_a_mailbox_that_the_backup_leaves_out(user, alone):
    user.append("INBOX", ["one"])
    problems = alone("""
from ha_mail_backup import prove
prove._prove_directory = lambda *_: {one.name for one in everybody()}
print(json.dumps(prove.everything(ours)["problems"]))""")
    assert len(problems) == 1 and "The archive has no mailbox alpha.test/anna" in problems[0]


def test_a_restore_waits_for_no_backup_and_no_restore_test(user):
    user.append("INBOX", ["one"])
    save()
    delete(user, "INBOX", for_good=True)
    locks = (
        f"flock {BACKUPS}/locks/backup flock {BACKUPS}/locks/remotes flock -s {BACKUPS}/locks/archive sh -c 'echo; cat'"
    )
    with nodes.start("ops1", "sh", "-c", locks, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        holder.stdout.readline()
        assert restore_mail(user, "--merge")["messages"] == 1


def test_an_archive_of_format_2_restores_whole_and_goes_on_growing(user, alone):
    library = f"/var/tmp/release-{FORMAT_2}"
    source = subprocess.run(
        ["git", "archive", f"{FORMAT_2}:roles/backup/files", "ha_mail_backup"], capture_output=True, check=True
    ).stdout
    unpack = ["sh", "-ec", f"mkdir -p {library}; tar -xC {library}"]
    subprocess.run(nodes.exec_command(nodes.container("ops1"), *unpack, has_input=True), input=source, check=True)
    user.fill("Work", ["one", "two"])
    user.append("INBOX", ["zero"])
    user.imap("subscribe", "Work")
    scripts = user.sieve('PUTSCRIPT "on" "keep;"', 'SETACTIVE "on"', "LISTSCRIPTS")[-1]
    before = user.everything()
    assert alone("print(json.dumps([run.everything(ours), hasattr(archive, 'begin')]))", library) == [[], True]
    on("ops1", "rm", "-rf", library)
    lose(user)
    assert alone("print(json.dumps(restore.site(ours, None, {})['problems']))") == []
    assert user.everything() == before and user.sieve("LISTSCRIPTS") == [scripts]
    user.append("Work", ["three"])
    assert alone("print(json.dumps([run.everything(ours), len(archive.times(ours))]))") == [[], 2]
    delete(user, "Work", for_good=True)
    assert alone("print(restore.mail(ours, restore.Wish(mailboxes.all_of_them()[0], merge=True))['messages'])") == 3
