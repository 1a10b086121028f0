"""What goes wrong in the middle of a backup: it says so, mail notices nothing, and the next one has everything.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

import functools
import json
import re
import subprocess

import pytest

from tests.support import nodes
from tests.support.lab.backups import BACKUPS, PROGRAM, put
from tests.support.lab.cluster import wait_for_health
from tests.support.lab.directory import database_leader

ANNA = "anna@alpha.test"
ROOM = "/var/tmp/small"
DSYNC = "doveadm .*backup .*tcps:"

on = functools.partial(nodes.on, timeout=600)


def backup():
    """One run -> (whether all was saved, what it says)."""
    done = nodes.run("ops1", *PROGRAM, "run", timeout=600, check=False)
    return done.returncode == 0, done.stderr


def begin(program=DSYNC):
    """Start a backup, and stop the first of its programs that matches, for a whole backup takes about a second.

    Returns the backup, and the command lines of what is stopped.
    """
    put(ANNA, "Test", "something new")
    script = f"echo; until pkill -STOP -u ha-mail-backup -f '{program}'; do :; done"
    watcher = nodes.start("ops1", "timeout", "60", "sh", "-c", script, stdout=subprocess.PIPE)
    watcher.stdout.readline()
    started = nodes.start("ops1", *PROGRAM, "run", stderr=subprocess.PIPE)
    watcher.communicate(timeout=90)
    assert watcher.returncode == 0, f"the backup did not start {program}"
    stopped = on("ops1", "pgrep", "--list-full", "-u", "ha-mail-backup", "-f", program)
    assert started.poll() is None, "it was over before anything could go wrong"
    return started, stopped


def resume():
    on("ops1", "pkill", "-CONT", "-u", "ha-mail-backup", check=False)


def whole_again():
    wait_for_health(180, timeout=600, interval=2)


@pytest.fixture(autouse=True, scope="module")
def fixture_good():
    """Each begins with a backup that is good."""
    good, said = backup()
    assert good, said
    yield
    resume()
    on("mail1", "doveadm", "mailbox", "delete", "-s", "-u", ANNA, "Test", check=False)


def test_a_full_disk():
    """As large as the archive is, and a bit."""
    on(
        "ops1",
        "sh",
        "-c",
        f"mkdir -p {ROOM} && mount -t tmpfs -o size=$(($(du -sk {BACKUPS}/archive | cut -f1) + 2000))k none {ROOM} && "
        f"cp -a {BACKUPS}/archive/. {ROOM}/ && chown ha-mail-backup: {ROOM} && mount --move {ROOM} {BACKUPS}/archive",
    )
    try:
        on(
            "mail1",
            "sh",
            "-c",
            f"(printf 'Subject: large\\n\\n'; head -c 6000000 /dev/urandom | base64) | doveadm save -u {ANNA} -m INBOX",
        )
        good, said = backup()
        assert not good and "no space left on device" in said, said
        shown = json.loads(on("ops1", *PROGRAM, "show"))
        assert any("no space left" in problem for problem in shown["run"]["problems"])
    finally:
        on("ops1", "umount", f"{BACKUPS}/archive")
        on("mail1", "doveadm", "expunge", "-u", ANNA, "mailbox", "INBOX", "subject", "large")
    good, said = backup()
    assert good, said


def test_the_backup_host_dies():
    started, _stopped = begin()
    nodes.power_off("ops1")
    started.communicate(timeout=60)
    nodes.power_on("ops1", timeout=600)
    whole_again()
    good, said = backup()
    assert good, said


def test_a_mailserver_dies():
    """The one from which a mailbox is being fetched."""
    started, stopped = begin()
    seat = on("ops1", "getent", "hosts", re.search(r"tcps:(\S+):", stopped)[1]).split()[0]
    [primary] = [node for node in ("mail1", "mail2", "mail3") if on(node, "ip", "-o", "address", "show", "to", seat)]
    nodes.power_off(primary)
    try:
        resume()
        said = started.communicate(timeout=300)[1]
        # Seats are with others within seconds, so nobody's mail is left out.
        assert started.returncode == 0, said
    finally:
        nodes.power_on(primary, timeout=600)
    whole_again()


def test_another_database_leads():
    """While the directory is copied whole."""
    on("ops1", "sh", "-c", f"rm -rf {BACKUPS}/present/directory/base")
    now = database_leader(timeout=600)
    started, _stopped = begin("pg_basebackup")
    try:
        on(now, "patronictl", "switchover", "--leader", now, "--force")
    finally:
        resume()
    said = started.communicate(timeout=300)[1]
    if started.returncode:
        assert "Directory: " in said
        good, said = backup()
        assert good, said
    assert on("ops1", "sh", "-c", f"ls -d {BACKUPS}/present/directory/base/*Z")
    whole_again()
