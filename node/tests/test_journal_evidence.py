"""What the journal still knows after a restart or a power cut, and what it reports when it knows too little."""

import dataclasses
import os
import pathlib
import time
import types

import pytest
from journal_fixtures import (  # noqa: F401 - fixtures
    ANNA,
    BEN,
    NAME,
    OWNERS,
    fixture_nodes,
    fixture_site,
    message_file,
    refilled,
)

from ha_mail import Problem
from ha_mail.postfix.journal import departures, postfix_log, queue_file, replay, tending
from ha_mail.postfix.journal.kept import STORED, Kept
from ha_mail.postfix.journal.peers import Away

EVERYBODY = [ANNA, BEN, "x@c.test"]


def unreachable(*_arguments):
    raise Away("it is down")


def without_retention(site):
    site.ours, site.peer_kept.keep = dataclasses.replace(site.ours, keep=0), 0
    site.restart()


def files_about(site):
    return list(pathlib.Path(site.ours.folder).rglob(NAME))


@pytest.mark.parametrize("damage", [lambda path: path.write_bytes(b""), pathlib.Path.unlink], ids=["empty", "missing"])
def test_a_power_cut_does_not_erase_the_owners_of_the_peers_copy(site, damage):
    site.accept()
    damage(pathlib.Path(Kept.of(site.ours).path(site.queue, NAME, "accepted")))
    site.path.write_bytes(message_file([ANNA]))
    site.restart()
    site.step()
    message = queue_file.parse(site.peer_kept.read(site.queue, NAME))
    assert len(message.recipients) == 2 and message.owners == OWNERS


@pytest.mark.parametrize(
    ("shared", "done"),
    [(True, EVERYBODY), (True, [ANNA]), (False, [])],
    ids=["delivered", "removed after one delivery", "removed"],
)
def test_a_departure_survives_a_restart_until_the_peer_knows_it(site, shared, done):
    if shared:
        without_retention(site)
    site.accept()
    site.path.write_bytes(message_file(done))
    site.path.unlink()
    site.copies.peers[0].ask = unreachable
    site.step()
    site.step()
    site.restart()
    site.step()
    assert not site.peer_kept.names(site.queue) and not site.peer_kept.names(site.queue, "delivered")
    assert not Kept.of(site.ours).names(site.queue, "departed")


def test_departures_do_not_pile_up_for_a_peer_that_was_down_before_they_arrived(site, monkeypatch):
    without_retention(site)
    site.accept()
    site.path.write_bytes(message_file(EVERYBODY))
    site.path.unlink()
    site.copies.peers[0].ask = unreachable
    site.step()
    assert files_about(site)
    monkeypatch.setattr(postfix_log, "created", lambda _name: time.time() + 3600)
    site.step()
    assert not files_about(site)


def problems(site):
    return [problem for problem in tending.state(site.ours)["problems"] if NAME in problem]


@pytest.mark.parametrize("shared", [False, True])
def test_a_vanished_message_without_a_copy_is_reported_until_it_is_dismissed(site, shared, capsys):
    if shared:
        without_retention(site)
    site.accept()
    site.peer_kept.remove(site.queue, NAME)
    site.path.unlink()
    site.restart()
    site.step()
    site.step()
    assert capsys.readouterr().out.count(f"<3>{NAME} may be lost") == 1
    site.restart()
    site.step()
    (problem,) = problems(site)
    assert f"queue-journal dismiss {NAME}" in problem
    with pytest.raises(Problem, match="Nothing was changed"):
        tending.dismiss(site.ours, [NAME, "../x"])
    assert problems(site)
    tending.dismiss(site.ours, [NAME])
    site.step()
    assert not problems(site) and Kept.of(site.ours).names(site.queue, "refused") == [NAME]


@pytest.mark.parametrize("evidence", ["copy", "delivered", "replayed", "back in the queue"])
def test_the_report_ends_when_the_message_turns_up(site, evidence):
    site.accept()
    site.path.unlink()
    site.restart()
    site.copies.peers[0].ask = unreachable
    site.step()
    site.step()
    assert problems(site)
    if evidence == "delivered":
        site.peer_kept.drop(site.queue, [NAME])
    elif evidence == "replayed":
        site.peer_kept.note(site.queue, NAME, dict.fromkeys(EVERYBODY, "stored"))
        site.peer_kept.remove(site.queue, NAME)
    if evidence == "back in the queue":
        site.path.write_bytes(message_file())
        site.path.chmod(0o700)
    else:
        del site.copies.peers[0].ask
    site.step()
    assert not problems(site)


def test_a_vanished_message_that_a_peer_replays_is_not_reported(site, capsys):
    site.accept()
    site.path.unlink()
    site.restart()
    site.step()
    assert site.peer_kept.lost(site.queue) == {NAME}
    assert "<3>" not in capsys.readouterr().out and not problems(site)


@pytest.mark.parametrize("replayed", [False, True])
def test_the_report_is_due_if_the_peers_copy_goes_without_a_replay(site, replayed):
    site.accept()
    site.path.unlink()
    site.restart()
    site.step()
    if replayed:
        site.peer_kept.note(site.queue, NAME, dict.fromkeys(EVERYBODY, "stored"))
    site.peer_kept.remove(site.queue, NAME)
    site.step()
    assert bool(problems(site)) != replayed
    assert not Kept.of(site.ours).names(site.queue, "awaited")


def test_the_nodes_own_copy_is_on_its_disk_before_the_message_is_accepted(site, monkeypatch):
    synced = {}
    monkeypatch.setattr(
        os,
        "fsync",
        lambda descriptor: synced.update({os.readlink(f"/proc/self/fd/{descriptor}"): os.fstat(descriptor).st_size}),
    )
    site.accept()
    path = Kept.of(site.ours).path(site.queue, NAME, "accepted")
    assert synced[path] == os.path.getsize(path) and os.path.dirname(path) in synced


def test_a_node_without_space_for_its_own_copy_logs_a_warning(site, tmp_path, capsys):
    kept = Kept.of(site.ours)
    os.makedirs(kept.folder, exist_ok=True)
    kept.reserve = 2**62
    with open(tmp_path / "message", "w+b") as source:
        kept.keep_own(site.queue, NAME, source, b"")
    assert f"<4>{NAME}: this node cannot keep a journal copy" in capsys.readouterr().out
    assert not os.path.exists(kept.path(site.queue, NAME, "accepted"))


def step_after(site, monkeypatch, seconds):
    """Two rounds, of which the second is so much later."""
    site.step()
    later = time.monotonic() + seconds
    with monkeypatch.context() as patch:
        patch.setattr(departures, "time", types.SimpleNamespace(monotonic=lambda: later))
        site.step()


@pytest.mark.parametrize("is_power_cut", [True, False], ids=["power cut", "cleanup killed"])
def test_an_abandoned_queue_file_does_not_keep_a_replay_open(site, monkeypatch, is_power_cut):
    """A rollback leaves the same file, and then the sender may have had its OK. So the peer's copy is replayed."""
    site.accept(complete=False)
    if is_power_cut:
        site.path.write_bytes(b"")
        site.restart()
    step_after(site, monkeypatch, 15 if is_power_cut else 90)
    assert list(site.peer_kept.lost(site.queue)) == [NAME]
    assert not refilled(site.theirs)[1].is_complete
    done, _problems = replay.replay(site.peer_kept, site.queue, lambda *_: STORED, set(), {NAME})
    site.peer_kept.drop(site.queue, done)
    assert list(done[NAME]) == EVERYBODY
    assert refilled(site.theirs)[1].is_complete and refilled(site.ours)[1].is_complete
    site.restart()
    step_after(site, monkeypatch, 90)
    assert not problems(site) and not site.peer_kept.lost(site.queue) and site.path.exists()


def test_an_abandoned_queue_file_without_a_copy_raises_no_alert(site, monkeypatch):
    site.accept(complete=False)
    site.peer_kept.remove(site.queue, NAME)
    site.restart()
    step_after(site, monkeypatch, 15)
    kept = Kept.of(site.ours)
    assert not problems(site) and not kept.names(site.queue, "accepted")
    assert kept.names(site.queue, "refused") == [NAME]


@pytest.mark.parametrize(("is_complete", "seconds"), [(False, 60), (True, 3600)], ids=["arriving", "requeued"])
def test_a_queue_file_that_postfix_still_uses_is_not_abandoned(site, monkeypatch, is_complete, seconds):
    site.accept(is_complete)
    if is_complete:
        (maildrop := site.path.parent.with_name("maildrop")).mkdir()
        site.path.rename(maildrop / NAME)
    step_after(site, monkeypatch, seconds)
    assert not site.peer_kept.lost(site.queue) and Kept.of(site.ours).names(site.queue, "accepted") == [NAME]
