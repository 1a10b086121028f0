"""When the services for orphaned sessions and torn logs are started."""

import contextlib
import os
import random
import shutil
import socket
import subprocess
import time

import pytest

from ha_mail.dovecot import orphans, triggers

ASKED = "systemctl is-active --quiet unit.timer"
STARTED = "systemctl start --no-block unit.service"


def inode(connection):
    return str(os.fstat(connection.fileno()).st_ino)


def test_exactly_the_streams_whose_peer_is_closed_are_deserted():
    choice, expected = random.Random(1), {}
    with contextlib.ExitStack() as stack:
        # More than one datagram of the kernel's answer holds.
        for _ in range(450):
            kind, is_closed = choice.choice([socket.SOCK_STREAM, socket.SOCK_SEQPACKET]), choice.random() < 0.2
            ours, peer = map(stack.enter_context, socket.socketpair(type=kind))
            expected[inode(ours)] = is_closed and kind == socket.SOCK_STREAM
            if is_closed:
                peer.close()
        found = orphans.deserted()
    assert {name: name in found for name in expected} == expected


def test_a_process_named_imap_is_noticed_once_its_client_is_gone(tmp_path):
    ours, client = socket.socketpair()
    (tmp_path / "imap").symlink_to(shutil.which("sleep"))
    with ours, client, subprocess.Popen([tmp_path / "imap", "60"], stdin=ours) as process:
        try:
            orphan = (process.pid, f"socket:[{inode(ours)}]")
            assert orphan not in orphans.orphans(orphans.deserted())
            client.close()
            deadline = time.monotonic() + 10
            while orphan not in orphans.orphans(orphans.deserted()):
                assert time.monotonic() < deadline
                time.sleep(0.05)
            assert triggers.has_orphans()
        finally:
            process.kill()


@pytest.mark.parametrize(
    ("has_work", "systemctl", "expected"),
    [
        (lambda: False, "true", []),
        (lambda: True, "true", [ASKED, STARTED]),
        (lambda: 1 / 0, "true", [ASKED, STARTED]),
        (lambda: True, "exit 3", [ASKED]),
        (lambda: True, '[ "$1" != start ]', [ASKED, STARTED]),
    ],
    ids=["idle", "work", "unknown", "timer stopped", "start fails"],
)
def test_a_service_is_started_only_for_a_reason(stand_ins, monkeypatch, has_work, systemctl, expected):
    stand_ins.put("systemctl", systemctl)
    monkeypatch.setenv("PATH", stand_ins.path)
    triggers.look("unit", has_work)
    assert stand_ins.asked() == expected
