"""The folder "Recently deleted" is no storage, and users can log in and delete when the mail disks are full.

Runs on the control host of a lab (LAB) that is up, with accounts and the replicated store.
"""

import json
import time

import pytest

from tests.support import ROOT
from tests.support.lab import replication
from tests.support.lab.clients import fixture_clients  # noqa: F401
from tests.support.lab.cluster import check_health, fail_back, wait_for_health
from tests.support.nodes import on
from tests.support.waiting import wait_for

TINY, DAVE = "tiny@beta.test", "dave@beta.test"  # with a quota of 1 MB, and with a larger one
LIB = "/usr/local/lib/ha-mail"
SITE = """
import os
os.chdir("/root/e2e")
os.environ["E2E_SITE"] = "/root/e2e/site.json"
import conftest
site = conftest.Site(conftest.facts())
"""
CLIENT = r"""
import imaplib, json, time
DELETED = '"Recently deleted"'
def login():
    for attempts_left in range(30, -1, -1):
        try:
            return site.imap(USER)
        except (OSError, imaplib.IMAP4.error):
            if not attempts_left:
                raise
            time.sleep(1)
def text(subject, kb=0):
    return f"From: shop@foreign.test\r\nSubject: {subject}\r\n\r\n".encode() + (b"x" * 98 + b"\r\n") * 10 * kb
def append(folder, subject, kb=0):
    return imap.append(folder, None, None, text(subject, kb))
def subjects(folder):
    if imap.select(folder) == ("OK", [b"0"]):
        return []
    fetched = imap.fetch("1:*", "BODY.PEEK[HEADER.FIELDS (SUBJECT)]")[1]
    return [part[1].decode().partition(":")[2].strip() for part in fetched if isinstance(part, tuple)]
def empty(folder):
    if subjects(folder):
        imap.store("1:*", "+FLAGS", r"\Deleted")
        assert imap.expunge()[0] == "OK"
def refused(answer, code):
    assert answer[0] == "NO" and code in answer[1][0].decode(), answer
def send(subject):
    with site.smtp() as smtp:
        smtp.sendmail("shop@foreign.test", [USER], text(subject))
imap = login()
result = None
"""
# The drill's way to give the store a small file system of its own.
OWN_DISK = """
here=/run/test-mail-disk; mkdir -p $here
copy_place() { echo /srv/mail; }
stop_copy() { systemctl stop ha-mail-replicator dovecot; }
start_copy() { systemctl start dovecot ha-mail-replicator; }
""" + (ROOT / "roles/drill/vars/faults/own-disk.sh").read_text(encoding="utf-8")
# Only ever an image of the lab's.
ON_IMAGE = "mountpoint -q /srv/mail && findmnt -no SOURCE /srv/mail | grep -q ^/dev/loop || exit 1\n"


def run_script(node, script, program="bash"):
    """What it prints."""
    return on(node, program, "-", stdin=script, timeout=300, strip=True)


def client(user, code):
    """Run code as this user, from outside; return its ``result``."""
    script = f"USER = {user!r}\n{SITE}{CLIENT}{code}\nimap.logout()\nprint(json.dumps(result))"
    return json.loads(run_script("outside", script, "python3"))


def holders(user):
    """The two mailservers that store the user's mailbox, the preferred one first."""
    seat = run_script("mail1", f"doveadm user -f seat {user}")
    return json.loads(run_script("mail1", "cat /etc/ha-mail/replicator.json"))["seats"][seat]


def free_bytes(node):
    """Free space of the mail disk, with its reserve."""
    numbers = run_script(node, "df --output=avail -B1 /srv/mail | tail -1; du -sB1 /srv/mail/.reserve | cut -f1")
    return sum(int(number) for number in numbers.split())


@pytest.fixture(name="tiny")
def fixture_tiny():
    """The small account, without mail before and after."""
    clear = 'empty("INBOX"); empty(DELETED); imap.select(); imap.delete("Limits")'
    client(TINY, clear)
    yield TINY
    client(TINY, clear)


@pytest.fixture(name="small_disks")
def fixture_small_disks():
    """Both holders of DAVE's mailbox, each with a mail disk that can be filled."""
    nodes = holders(DAVE)
    try:
        for node in nodes:
            run_script(node, OWN_DISK + "to_own_disk")
            wait_for_health(240)
        yield nodes
    finally:
        run_script(nodes[0], "rm -f /srv/mail/.test-fill")
        run_script(nodes[1], "rm -f /srv/mail/.test-fill")
        for node in nodes:
            run_script(node, OWN_DISK + "copy_place >$here/brick; from_own_disk")
            wait_for_health(240)


def test_users_cannot_store_mail_in_the_folder(tiny):
    assert client(
        tiny,
        """
refused(append(DELETED, "appended"), "NOPERM")
assert append("INBOX", "kept")[0] == imap.create("Limits")[0] == imap.select()[0] == "OK"
refused(imap.uid("COPY", "1:*", DELETED), "NOPERM")
refused(imap.uid("MOVE", "1:*", DELETED), "NOPERM")
refused(imap.create('"Recently deleted/child"'), "NOPERM")
refused(imap.rename("Limits", '"Recently deleted/child"'), "NOPERM")
refused(imap.rename("Limits", DELETED), "ALREADYEXISTS")
refused(imap.rename(DELETED, "Elsewhere"), "NOPERM")
refused(imap.delete(DELETED), "NOPERM")
result = subjects("INBOX"), subjects(DELETED)""",
    ) == [["kept"], []]


@pytest.mark.parametrize("folder", ["Recently deleted", "Recently deleted/child"])
def test_sieve_keeps_in_the_inbox_what_it_would_file_there(tiny, folder):
    primary, sieve = holders(tiny)[0], "doveadm -o doveadm_port=0 sieve"
    script = f'require ["fileinto", "mailbox"]; fileinto :create "{folder}";'
    run_script(primary, f"echo '{script}' | {sieve} put -u {tiny} -a limits")
    try:
        client(tiny, 'send("filed")')
        wait_for(lambda: client(tiny, 'result = subjects("INBOX")') == ["filed"], 30, "the message in INBOX")
    finally:
        run_script(primary, f"{sieve} delete -u {tiny} -a limits")
    assert client(tiny, """result = subjects(DELETED), imap.list('""', '"Recently deleted/*"')[1]""") == [[], [None]]


def test_the_folder_keeps_the_newest_within_the_quota_on_both_copies(tiny):
    client(
        tiny,
        """
for number in range(10):
    assert append("INBOX", f"m{number}", 300)[0] == "OK"
    empty("INBOX")""",
    )
    wait_for(lambda: client(tiny, "result = subjects(DELETED)") == ["m7", "m8", "m9"], 20, "the three newest are left")
    search = f"doveadm -o doveadm_port=0 search -u {tiny} mailbox 'Recently deleted' | wc -l"
    wait_for(lambda: [run_script(node, search) for node in holders(tiny)] == ["3", "3"], 20, "three on each copy")
    assert client(
        tiny,
        """
imap.select(DELETED)
assert imap.uid("MOVE", "*", "INBOX")[0] == "OK"
result = subjects("INBOX"), subjects(DELETED)""",
    ) == [["m9"], ["m7", "m8"]]


def test_users_log_in_and_delete_when_both_disks_are_full(small_disks):
    subject = f"deferred-{time.time_ns()}"
    client(
        DAVE,
        """
empty(DELETED)
imap.create("Limits")
for number in range(4):
    assert append("Limits", f"large{number}", 1000)[0] == "OK" """,
    )
    run_script(small_disks[0], f"{LIB}/replicator wait 60")
    fill = ON_IMAGE + "fallocate -l $(($(df --output=avail -B1 /srv/mail | tail -1) - {left})) /srv/mail/.test-fill"
    for node in small_disks:
        run_script(node, fill.format(left="$(df --output=size -B1 /srv/mail | tail -1) / 20"))
    warned = check_health()
    assert warned.returncode != 0 and "mail_store_min_free_percent" in warned.stdout, warned.stdout[-3000:]
    for node in small_disks:
        run_script(node, "rm /srv/mail/.test-fill; sync -f /srv/mail\n" + fill.format(left=262144))
    for node in small_disks:
        wait_for(
            lambda node=node: run_script(node, "ls /run | grep -cx ha-mail-disk-full; true") == "1", 10, "the flag"
        )
        assert run_script(node, f"{LIB}/mail-store-probe").startswith("ok")
    time.sleep(10)  # Dovecot reloads, and ends the sessions that began before
    # The seat stays with the replica if the disk of the preferred holder was full first.
    primary = replication.holders(DAVE)[0]
    before = free_bytes(primary)
    client(
        DAVE,
        f"""
send({subject!r})
refused(append("Limits", "one more"), "OVERQUOTA")
imap.select("Limits")
assert imap.uid("MOVE", "*", "Trash")[0] == "OK"
empty("Trash")
empty("Limits")
assert {subject!r} not in subjects("INBOX")""",
    )
    wait_for(lambda: free_bytes(primary) > before + 3_000_000, 30, "deleting frees space")
    assert subject not in client(DAVE, 'result = subjects("INBOX")'), "the delivery is deferred"
    for node in small_disks:
        run_script(node, "rm /srv/mail/.test-fill")
    for node in small_disks:
        wait_for(
            lambda node=node: (
                run_script(node, "ls /srv/mail/.reserve | wc -l; ls /run | grep -c disk-full; true") == "8\n0"
            ),
            20,
            "a complete reserve, and no flag",
        )
    fail_back()
    time.sleep(10)  # as above
    wait_for(lambda: subject in client(DAVE, 'result = subjects("INBOX")'), 240, "the deferred message")
    client(DAVE, 'assert append("Limits", "one more")[0] == imap.delete("Limits")[0] == "OK"')
