"""The peers hear of a delivery to another system at once, because a replay would repeat it."""

import contextlib
import pathlib
import threading
import time

import pytest
from journal_fixtures import ANNA, NAME, fixture_nodes, fixture_site, written  # noqa: F401

from ha_mail.postfix.journal import following

FOREIGN = "x@c.test"


@contextlib.contextmanager
def rounds_of(site):
    """Run the service's loop, from the end of its first round; yields the list of rounds."""
    loop, ending, rounds = following.Following(site.copies), threading.Event(), []
    step = loop.step
    loop.step = lambda: rounds.append(step())
    threading.Thread(target=loop.run, args=(ending,), daemon=True).start()
    try:
        assert becomes_true(lambda: rounds)
        yield rounds
    finally:
        ending.set()


def becomes_true(condition, seconds=20):
    deadline = time.monotonic() + seconds
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.01)
    return condition()


def queued(site, recipient, stage="active"):
    site.path.write_bytes(written("s@a.test", [(recipient, "")], [b"Subject: x"]))
    assert site.copies.accept(NAME)
    site.path.chmod(0o700)
    path = pathlib.Path(site.ours.postfix, stage, NAME)
    path.parent.mkdir(exist_ok=True)
    return site.path.rename(path)


def deliver(path, recipient):
    path.write_bytes(written("s@a.test", [(recipient, "")], [b"Subject: x"], done=[recipient]))
    path.unlink()


@pytest.mark.parametrize("is_restarted", [False, True])
def test_an_outbound_delivery_releases_the_copy_before_the_next_regular_round(site, monkeypatch, is_restarted):
    monkeypatch.setattr(following, "POLL_SECONDS", 3600)
    path = queued(site, FOREIGN)
    if is_restarted:
        site.restart()
    with rounds_of(site):
        assert site.peer_kept.names(site.queue) == [NAME]
        deliver(path, FOREIGN)
        assert becomes_true(lambda: not site.peer_kept.names(site.queue))
        assert becomes_true(lambda: not site.copies.outbound)


def test_a_local_delivery_costs_no_round(site, monkeypatch):
    monkeypatch.setattr(following, "POLL_SECONDS", 3600)
    monkeypatch.setattr(following, "EARLY_ROUND_PAUSE_FACTOR", 0)
    recipient = ANNA.replace("@", "+Lists@").upper()
    path = queued(site, recipient)
    with rounds_of(site) as rounds:
        deliver(path, recipient)
        assert not becomes_true(lambda: len(rounds) > 1, 0.3)


def test_the_regular_rounds_go_on_if_the_queue_cannot_be_watched(site, monkeypatch, capsys):
    monkeypatch.setattr(following, "POLL_SECONDS", 0.05)
    path = queued(site, FOREIGN, stage="hold")
    with rounds_of(site):
        deliver(path, FOREIGN)
        assert becomes_true(lambda: not site.peer_kept.names(site.queue))
    assert "cannot be watched" in capsys.readouterr().out
