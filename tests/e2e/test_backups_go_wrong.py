"""What goes wrong in the middle of a backup: it says so, mail notices nothing, and the next one has everything.

Runs on the control host of a lab (LAB) that is up, with accounts.
"""

import json
import subprocess
import time

import pytest
from test_ledger import LAB, on, run
from test_node_loss import power_off
from test_restores import ANNA, KEPT, PROGRAM, leader, put

ROOM = "/var/tmp/small"


def backup():
    """One run -> (whether all was saved, what it says)."""
    done = run("podman", "exec", f"{LAB}-ops1", *PROGRAM, "run", check=False)
    return done.returncode == 0, done.stderr


def begin():
    """One that has begun."""
    put(ANNA, "Test", "something new")
    started = subprocess.Popen(["podman", "exec", f"{LAB}-ops1", *PROGRAM, "run"], stderr=subprocess.PIPE, text=True)
    time.sleep(1.5)
    assert started.poll() is None, "it was over before anything could go wrong"
    return started


def whole_again(seconds=180):
    deadline = time.monotonic() + seconds
    while run("ansible-playbook", "playbooks/check-health.yml", check=False).returncode:
        assert time.monotonic() < deadline
        time.sleep(2)


@pytest.fixture(autouse=True, scope="module")
def fixture_good():
    """Each begins with a backup that is good."""
    good, said = backup()
    assert good, said
    yield
    on("mail1", "doveadm", "mailbox", "delete", "-s", "-u", ANNA, "Test", check=False)


def test_a_full_disk():
    """As large as the archive is, and a bit."""
    on(
        "ops1",
        "sh",
        "-c",
        f"mkdir -p {ROOM} && mount -t tmpfs -o size=$(($(du -sk {KEPT}/archive | cut -f1) + 2000))k none {ROOM} && "
        f"cp -a {KEPT}/archive/. {ROOM}/ && chown ha-mail-backup: {ROOM} && mount --move {ROOM} {KEPT}/archive",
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
        on("ops1", "umount", f"{KEPT}/archive")
        on("mail1", "doveadm", "expunge", "-u", ANNA, "mailbox", "INBOX", "subject", "large")
    good, said = backup()
    assert good, said


def test_the_backup_host_dies():
    started = begin()
    power_off("ops1")
    started.communicate(timeout=60)
    run("podman", "start", f"{LAB}-ops1")
    whole_again()
    good, said = backup()
    assert good, said


def test_a_mailserver_dies():
    started = begin()
    power_off("mail3")
    try:
        said = started.communicate(timeout=300)[1]
        # Seats are with others within seconds, so nobody's mail is left out.
        assert started.returncode == 0, said
    finally:
        run("podman", "start", f"{LAB}-mail3")
    whole_again()


def test_another_database_leads():
    """While the directory is copied whole."""
    on("ops1", "sh", "-c", f"rm -rf {KEPT}/present/directory/base")
    started = begin()
    now = leader()
    on(now, "patronictl", "switchover", "--leader", now, "--force")
    said = started.communicate(timeout=300)[1]
    if started.returncode:
        assert "Directory: " in said
        good, said = backup()
        assert good, said
    assert run("podman", "exec", f"{LAB}-ops1", "sh", "-c", f"ls -d {KEPT}/present/directory/base/*Z").stdout
    whole_again()
