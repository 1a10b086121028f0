"""Mail that was on hold stays on hold after a replay."""

import dataclasses
import pathlib
import shutil

import pytest
from journal_fixtures import (  # noqa: F401 - fixtures
    ANNA,
    BEN,
    DIRECTORY,
    NAME,
    fixture_nodes,
    fixture_site,
    message_file,
    record,
    refilled,
)

from ha_mail.postfix.journal import answers, far, holds, queue_file, replay, tending
from ha_mail.postfix.journal.directory import Directory
from ha_mail.postfix.journal.kept import HELD, Kept


def move(site, stage):
    path = pathlib.Path(site.ours.postfix, stage, NAME)
    path.parent.mkdir(exist_ok=True)
    site.path = site.path.rename(path)


def held(site):
    return site.peer_kept.names(site.queue, "held")


@pytest.mark.parametrize("is_restarted", [False, True])
def test_the_peer_learns_of_a_hold_and_of_its_release(site, is_restarted):
    site.accept()
    for stage in ("deferred", "hold", "deferred", "hold"):
        move(site, stage)
        if is_restarted:
            site.restart()
        site.step()
        assert held(site) == ([NAME] if stage == "hold" else [])


def test_a_new_copy_gets_its_hold_in_the_same_round(site):
    site.accept()
    move(site, "hold")
    site.step()
    for kind in ("copies", "held"):
        shutil.rmtree(f"{site.peer_kept.folder}/{kind}")
    site.step()
    assert held(site) == site.peer_kept.names(site.queue) == [NAME]


def test_a_peer_of_an_earlier_release_is_told_after_its_upgrade(site, monkeypatch):
    site.accept()
    move(site, "hold")
    with monkeypatch.context() as patch:
        queue = answers.Handler._queue
        patch.setattr(answers.Handler, "_queue", lambda self, kind: queue(self, "copies" if kind == "held" else kind))
        site.step()
    assert not held(site) and site.peer_kept.names(site.queue) == [NAME]
    site.step()
    assert held(site) == [NAME]


def test_held_mail_that_vanishes_is_replayed_into_the_hold_queue_and_never_refilled(site, monkeypatch, capsys):
    submitted = []
    monkeypatch.setattr(Directory, "read", lambda: DIRECTORY)
    monkeypatch.setattr(
        replay, "_submit", lambda _message, address, _key, hold=False: submitted.append((address, hold))
    )
    site.accept()
    move(site, "hold")
    site.step()
    move(site, "corrupt")
    site.step()
    assert tending.replay_lost(dataclasses.replace(site.theirs, peers=()), site.queue) == []
    assert submitted == [(ANNA, True), (BEN, True), ("x@c.test", True)]
    assert "1 messages of mail1 stay on hold, on mail2" in capsys.readouterr().out
    assert site.peer_kept.names(site.queue, "delivered") == [NAME] and refilled(site.theirs)[0] == []


def test_a_hold_that_only_another_peer_knows_counts(site, tmp_path):
    queue = "mail3.0123456789abcdef"
    site.peer_kept.note_holds(queue, {NAME: True})
    assert holds.known(Kept(str(tmp_path), 0), queue, site.copies.peers) == {NAME}


def test_the_other_site_does_not_take_a_held_replay_for_a_delivery(site):
    queue, kept = "mail3.0123456789abcdef", Kept.of(site.ours)
    kept.heard(queue)
    pathlib.Path(kept.path(queue, NAME)).write_bytes(message_file())
    site.peer_kept.note(queue, NAME, {ANNA: HELD, BEN: HELD})
    far.release_handled(kept, queue, site.copies.peers)
    assert not kept.names(queue) and refilled(site.ours)[0] == []


def test_the_milter_holds_a_marked_replay_and_the_archive_still_finds_its_original(site):
    data = record(b"F", f"{queue_file.REPLAY_MARK}q/1{queue_file.HOLD_MARK}".encode()) + message_file()
    site.path.write_bytes(data)
    assert site.copies.accept(NAME) and site.copies.to_hold == {NAME}
    assert queue_file.parse(data).attributes["full_name"] == f"{queue_file.REPLAY_MARK}q/1"
