"""What the journal leaves out while nothing happens, and what it must not."""

import dataclasses
import os
import threading
import time
import types

import pytest
from test_queue_journal import settings

from ha_mail import Problem, commands
from ha_mail.postfix.journal import exemptions, following, replayer, retention, tending
from ha_mail.postfix.journal.peers import Copies
from ha_mail.postfix.journal.settings import Member


class CountingPeer:
    """Has no copies."""

    far, there, room = False, True, True

    def __init__(self, name):
        self.member, self.questions = Member(name, "", ""), 0

    def ask(self, *_request):
        self.questions += 1
        return b"[]"

    def announce(self, *_request):
        pass


def test_only_a_peer_without_a_part_in_the_queue_is_asked_less_often(tmp_path, monkeypatch):
    peers = [CountingPeer("mail2"), CountingPeer("mail3")]
    copies = Copies(settings(tmp_path), peers, dict)
    step = following.Following(copies).step

    def asked():
        before = [peer.questions for peer in peers]
        step()
        return [peer.questions - count for peer, count in zip(peers, before, strict=True)]

    assert [asked(), asked()] == [[1, 1], [1, 0]]
    copies.sent["4dAAAAAA"] = (0, 1)
    assert [asked(), asked()] == [[1, 1], [1, 0]], "a message came and went between two rounds"
    peers[0].there = False
    assert asked() == [1, 1], "the second one gets the next copy"
    peers[0].there = True
    monkeypatch.setattr(following, "IDLE_SECONDS", 0)
    assert asked() == [1, 1]


@pytest.fixture(name="programs")
def fixture_programs(tmp_path, monkeypatch):
    """Runs tend() on a node without peers, and returns the programs that it started."""
    ours, started = dataclasses.replace(settings(tmp_path), keep=100), []
    (tmp_path / "spool/active").mkdir()

    def run(*command, **_options):
        started.append(os.path.basename(command[0]))
        return types.SimpleNamespace(returncode=0, stdout="")

    def programs(expire):
        started.clear()
        tending.tend(ours, expire)
        return started

    monkeypatch.setattr(commands, "run", run)
    monkeypatch.setattr(retention, "REPLICATOR", __file__)
    monkeypatch.setattr(tending, "_peers", lambda _settings: [])
    monkeypatch.setattr(tending.archive_spool, "write_metrics", lambda _settings: None)
    for name in ("CUT_OFF", "STOPPED"):
        monkeypatch.setattr(tending, name, str(tmp_path / name))
    return programs


def test_tending_starts_programs_only_with_a_reason(tmp_path, programs):
    active, replicator = tmp_path / "spool/active", os.path.basename(__file__)
    assert programs(expire=False) == ["journalctl"]
    (active / "4dAAAAAA").touch()
    os.utime(active, (time.time() - 400,) * 2)
    assert programs(expire=False) == ["journalctl"], "a long delivery may have bounced for one recipient"
    (active / "4dAAAAAA").unlink()
    os.utime(active, (time.time() - 400,) * 2)
    assert programs(expire=False) == []
    assert programs(expire=True) == [replicator]
    (tmp_path / exemptions.CONVERSION).write_text('{"started": 1}')
    assert programs(expire=False) == [replicator], "the first sync has to be noticed soon"


def test_the_timer_is_relieved_only_while_tending_works(tmp_path, monkeypatch):
    marker, stopping, seen = tmp_path / "tending", threading.Event(), []

    def tend(_settings, expire):
        seen.append((marker.exists(), expire))
        if len(seen) == 2:
            raise Problem("no")
        if len(seen) == 11:
            stopping.set()

    monkeypatch.setattr(tending, "tend", tend)
    monkeypatch.setattr(replayer, "FIRST_TEND_SECONDS", 0)
    monkeypatch.setattr(replayer, "TEND_SECONDS", 0)
    replayer.keep_tending(settings(tmp_path), marker, stopping)
    assert seen == [(False, True), (True, False), (False, False), *[(True, False)] * 7, (True, True)]
