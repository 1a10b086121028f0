"""When a refill is complete, and that the next one still covers its mail. mail1 accepts, and mail2 has the copies."""

import dataclasses
import json
import os
import pathlib
import random
import threading
import time
import types

import pytest
from journal_fixtures import (  # noqa: F401 - fixtures
    ANNA,
    BEN,
    DIRECTORY,
    NAME,
    QUEUE,
    fixture_nodes,
    fixture_ours,
    fixture_site,
    message_file,
    refilled,
)

from ha_mail import Problem
from ha_mail.postfix.journal import answers, owed_replays, refill, replay, replay_requests, replayer, tending
from ha_mail.postfix.journal.directory import Directory
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.replay_requests import Request
from ha_mail.postfix.journal.settings import Member

EVERYBODY = [ANNA, BEN, "x@c.test"]


@pytest.fixture(name="stored")
def fixture_stored(monkeypatch):
    """The recipients that the replayer hands to Dovecot."""
    stored = []
    monkeypatch.setattr(replayer, "Storing", lambda _socket: lambda *delivery: stored.append(delivery[2].address))
    monkeypatch.setattr(Directory, "read", lambda: DIRECTORY)
    monkeypatch.setattr(replayer, "RETRY_SECONDS", (0, 0))
    return stored


def promoted(settings, seconds_ago=0):
    """The replayer of a node, with a request as the replicator makes it."""
    settings = dataclasses.replace(settings, requests=f"{settings.folder}/replays.json")
    request = {"id": "r", "seat": "seat01", "since": 5, "until": time.time() + 10 - seconds_ago}
    pathlib.Path(settings.requests).write_text(json.dumps([request]))
    return replayer.Replayer(settings)


def problems(service):
    return " ".join(owed_replays.problems(service.settings, owed_replays.read(service.settings)))


@pytest.fixture(name="mail2")
def fixture_mail2(site):
    """The settings with which mail2 can ask mail1."""
    server = answers.Server(dataclasses.replace(site.ours, port=0), Kept.of(site.ours))
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    peers = (Member("mail1", "127.0.0.1", "mail1.test"),)
    yield dataclasses.replace(site.theirs, peers=peers, tls=site.theirs.folder, port=server.server_address[1])
    server.shutdown()
    server.server_close()


def move(site, stage, done=()):
    path = pathlib.Path(site.ours.postfix, stage, NAME)
    path.parent.mkdir(exist_ok=True)
    site.path = site.path.rename(path)
    path.write_bytes(message_file(done))


def report(site):
    """A round of mail1, at a later time than the previous one even with coarse file times."""
    time.sleep(0.02)
    site.step()


def test_a_request_is_complete_as_soon_as_its_mail_is_replayed(ours, stored):
    service = promoted(ours)
    assert "seat01 is open" in problems(service)
    assert any("seat01 is open" in problem for problem in tending.state(service.settings)["problems"])
    service.step()
    assert stored == [ANNA, BEN] and not problems(service)
    assert tending.state(service.settings)["requests"] == []


def test_a_peer_completes_on_the_answer_of_the_node_that_has_the_message(site, mail2, stored):
    site.accept()
    move(site, "active")
    service = promoted(mail2)
    for _round in range(3):
        service.step()
        report(site)
    assert problems(service) and not stored, "the former primary may yet acknowledge it"
    move(site, "deferred", [ANNA])
    report(site)
    service.step()
    assert stored == [ANNA] and not problems(service)


def test_a_delivery_under_way_in_the_own_queue_is_awaited(site, stored):
    site.accept()
    move(site, "active")
    service = promoted(site.ours)
    service.step()
    assert problems(service)
    move(site, "deferred", [BEN])
    service.step()
    assert stored == [BEN] and not problems(service)


def test_a_silent_node_keeps_the_request_open_until_its_queue_is_replayed(site, mail2, stored, monkeypatch):
    monkeypatch.setattr(replayer, "RETRY_SECONDS", (60, 60))
    site.accept()
    move(site, "deferred")
    os.utime(f"{mail2.folder}/copies/{site.queue}/.heard", (1, 1))
    service = promoted(mail2, seconds_ago=3600)
    service.step()
    service.schedule = dict.fromkeys(service.schedule, (0, 0))
    service.step()
    assert 'queue-journal replay mail1"' in problems(service)
    done, _problems = replay.replay(site.peer_kept, site.queue, lambda *_: replay.STORED, set())
    site.peer_kept.drop(site.queue, done)
    service.step()
    assert stored == [ANNA, BEN] and not replay_requests.pending(service.settings), "without the pause of a minute"


def test_a_node_that_is_heard_but_has_not_reported_a_departure_keeps_the_request_open(site, mail2, stored, monkeypatch):
    monkeypatch.setattr(refill, "REPORT_SECONDS", 0)
    site.accept()
    move(site, "active", EVERYBODY)
    site.path.unlink()
    service = promoted(mail2, seconds_ago=3600)
    for _round in range(3):
        service.step()
        time.sleep(0.02)
        site.peer_kept.heard(site.queue)
    assert problems(service)
    report(site)
    service.step()
    assert stored == [ANNA, BEN] and not problems(service)


@pytest.mark.parametrize(("seconds_ago", "is_open"), [(0, True), (3600, False)])
@pytest.mark.usefixtures("stored")
def test_a_node_of_an_earlier_release_is_given_time_to_report(site, mail2, monkeypatch, seconds_ago, is_open):
    post = answers.Handler.do_POST
    monkeypatch.setattr(
        answers.Handler, "do_POST", lambda self: self._refuse(403) if "/waiting/" in self.path else post(self)
    )
    monkeypatch.setattr(refill, "REPORT_SECONDS", 0.01)
    site.accept()
    move(site, "deferred")
    service = promoted(mail2, seconds_ago)
    for _round in range(3):
        service.step()
        report(site)
    assert bool(problems(service)) == is_open


def test_mail_after_the_first_pass_delays_nothing_and_is_covered_by_the_last(site, mail2, stored, monkeypatch):
    service = promoted(mail2)
    service.step()
    site.accept()
    service.idle.clear()
    service.step()
    assert not problems(service)
    move(site, "active", EVERYBODY)
    site.path.unlink()
    report(site)
    monkeypatch.setattr(refill, "SETTLE_SECONDS", -20)
    service.step()
    assert stored == [ANNA, BEN] and not replay_requests.pending(service.settings)


@pytest.mark.usefixtures("stored")
def test_the_last_pass_does_not_reopen_a_request_for_mail_that_waits(site, mail2, monkeypatch):
    service = promoted(mail2)
    service.step()
    site.accept()
    move(site, "deferred")
    report(site)
    monkeypatch.setattr(refill, "SETTLE_SECONDS", -20)
    service.step()
    assert not replay_requests.pending(service.settings)


def test_the_stored_part_of_a_lost_queue_is_refilled(site):
    site.accept()
    site.peer_kept.note(site.queue, NAME, {ANNA: replay.STORED})
    assert refilled(site.theirs)[0] == [ANNA]


def test_a_request_stays_open_when_the_replicator_drops_it(ours, stored, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(refill.Refill, "run", lambda *_: refill.Result(deferred=["not now"]))
        replayer.Replayer(ours).step()
    pathlib.Path(ours.requests).write_text("[]")
    replayer.Replayer(ours).step()
    assert stored == [ANNA, BEN] and not replay_requests.pending(ours)


@pytest.mark.usefixtures("stored")
def test_a_delivery_that_is_deferred_for_ever_can_be_given_up(ours, monkeypatch):
    def store(_name, _message, recipient, _target):
        if recipient.address == BEN:
            raise Problem("451 broken")

    monkeypatch.setattr(replayer, "Storing", lambda _socket: store)
    monkeypatch.setattr(replayer, "RETRY_SECONDS", (60, 60))
    service = replayer.Replayer(ours)
    service.step()
    assert "give-up seat01" in problems(service) and "451 broken" in problems(service)
    with pytest.raises(Problem, match="expected a seat with an open replay on this node: seat01"):
        replay_requests.give_up(ours, ["seat02"])
    replay_requests.give_up(ours, ["seat01"])
    service.step()
    (refusal,) = Kept.of(ours).refusals()
    assert not replay_requests.pending(ours) and BEN in refusal and os.path.exists(refusal.split()[-1])


@pytest.mark.parametrize("seed", range(20))
def test_no_sequence_of_promotions_forgets_a_delivery(ours, monkeypatch, seed):
    """A model of two holders without replication: each claims to be complete for as long as it serves."""
    chance, kept, clock = random.Random(seed), Kept.of(ours), [1_760_000_100.0]
    names = {f"4dAAAAA{number}" for number in range(10)}
    kept.remove(QUEUE, NAME, "delivered")
    for name in names:
        pathlib.Path(kept.path(QUEUE, name, "delivered")).write_bytes(message_file())
        os.utime(kept.path(QUEUE, name, "delivered"), (clock[0],) * 2)
    utime = os.utime
    monkeypatch.setattr(os, "utime", lambda path: utime(path, (clock[0],) * 2))
    monkeypatch.setattr(refill, "time", types.SimpleNamespace(time=lambda: clock[0], monotonic=time.monotonic))
    mailboxes, complete_until, primary, requests = {"a": set(names), "b": set()}, {"a": clock[0], "b": 0}, "a", []

    def promote():
        nonlocal primary
        complete_until[primary] = clock[0]
        primary = "b" if primary == "a" else "a"
        requests.append(refill.Refill(ours, Request("r", "seat01", complete_until[primary] - 10, clock[0] + 10)))

    def store(name, *_delivery):
        clock[0] += chance.choice([0, 0, 30])
        # A slow delivery can end on another primary than it began.
        if len(requests) < 6 and chance.random() < 0.1:
            promote()
            clock[0] += 30
        mailboxes[primary].add(name)

    for count in (2, 1, *chance.choices([1, 2], k=3)):
        for _ in range(count):
            clock[0] += 60
            promote()
        for work in requests:
            assert work.run(DIRECTORY, store).is_complete
        requests.clear()
        assert mailboxes[primary] == names


def test_a_slow_delivery_counts_from_its_end(ours):
    ended = []

    def store(*_delivery):
        time.sleep(0.05)
        ended.append(time.time() - 0.02)

    refill.Refill(ours, Request("r", "seat01", 0, time.time())).run(DIRECTORY, store)
    assert refilled(ours, since=ended[-1])[0] == [ANNA, BEN]
