"""What the journal replays, to whom and when: two nodes with real links, and queue files as Postfix writes them."""

import contextlib
import dataclasses
import json
import os
import pathlib
import random
import socketserver
import threading
import time
import types
from unittest import mock

import pytest
from journal_fixtures import (  # noqa: F401 - fixtures
    ANNA,
    BEN,
    DIRECTORY,
    NAME,
    OWNERS,
    QUEUE,
    fixture_nodes,
    fixture_ours,
    fixture_site,
    message_file,
    refilled,
    settings,
    written,
)

from ansible_collections.mail.ha.plugins.module_utils._directory import probe_accounts
from ha_mail import Problem
from ha_mail.postfix.journal import (
    following,
    peers,
    postfix_log,
    queue_file,
    refill,
    replay,
    replay_requests,
    replayer,
    retention,
    tending,
)
from ha_mail.postfix.journal.directory import Directory, Mailbox, Target, Undeliverable
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.queue_file import Message, Recipient
from ha_mail.postfix.journal.replay_requests import Request
from ha_mail.postfix.journal.storing import Storing
from ha_mail.store.replicator import message as message_files


@pytest.mark.parametrize(
    ("complete", "done", "expected"),
    [(True, [ANNA, BEN, "x@c.test"], [ANNA, BEN]), (True, [ANNA], [ANNA]), (True, [], []), (False, [], [])],
    ids=["delivered", "removed after one delivery", "removed", "refused"],
)
def test_a_refill_repeats_only_what_postfix_delivered(site, complete, done, expected):
    site.accept(complete)
    site.path.write_bytes(message_file(done))
    site.path.unlink()
    assert site.refills() == [[], []], "nothing is known yet"
    site.step()
    assert site.refills() == [expected, expected]
    assert not site.peer_kept.names(site.queue) and not site.peer_kept.lost(site.queue)


SENT = f"lmtp[7]: {NAME}: to=<{ANNA}>, relay=m[/run/dovecot/lmtp-postfix], delay=1, dsn=2.0.0, status=sent (250 Saved)"
BOUNCED = f"lmtp[7]: {NAME}: to=<{BEN}>, orig_to=<b@a.test>, relay=m[/lmtp], delay=1, dsn=5.2.2, status=bounced (full)"


@pytest.mark.parametrize(
    ("log", "lost", "expected"),
    [
        ([], True, []),
        ([f"cleanup[5]: 4dOTHER: info: header Subject: postfix/qmgr[1]: {NAME}: removed"], True, []),
        ([f"postsuper[5]: {NAME}: removed"], False, []),
        (
            [f"submission/cleanup[5]: {NAME}: milter-reject: END-OF-MESSAGE from x: 4.7.1 Service unavailable"],
            False,
            [],
        ),
        ([SENT, f"postsuper[5]: {NAME}: removed"], False, [ANNA]),
        ([SENT, BOUNCED, f"qmgr[5]: {NAME}: removed"], False, [ANNA]),
        ([f"qmgr[5]: {NAME}: removed"], False, [ANNA, BEN]),
    ],
)
def test_what_left_while_the_service_was_down_is_lost_unless_the_log_has_it(site, log, lost, expected):
    site.accept()
    site.path.unlink()
    site.log += log
    site.restart()
    site.step()
    assert site.peer_kept.lost(site.queue) == set(site.peer_kept.names(site.queue)) == ({NAME} if lost else set())
    assert site.refills() == [expected, expected]


def test_a_request_for_one_mailbox_leaves_the_others_of_its_seat_alone(site):
    site.accept()
    site.path.write_bytes(message_file([ANNA, BEN, "x@c.test"]))
    site.path.unlink()
    site.step()
    assert refilled(site.ours, mailbox="a.test/ben")[0] == [BEN]


@pytest.mark.parametrize(
    ("marked", "age", "expected"),
    [(True, 400, [BEN]), (True, 200, [ANNA, BEN]), (False, 400, [ANNA, BEN]), (None, 400, [ANNA, BEN])],
)
def test_a_refill_leaves_out_only_old_mail_to_probe_accounts(site, monkeypatch, marked, age, expected):
    def query(_session, sql):
        if sql == probe_accounts.CANDIDATES:
            if marked is None:
                raise TimeoutError
            return [(ANNA, probe_accounts.marked_hash(ANNA if marked else BEN, "secret"), "a.test/anna")]
        if "stored_mailboxes" in sql:
            return [(name, address, seat, True, True) for address, (name, seat) in OWNERS.items()]
        return []

    monkeypatch.setattr("ha_mail.database.Session.rows", query)
    site.accept()
    site.path.write_bytes(message_file([ANNA, BEN, "x@c.test"]))
    site.path.unlink()
    site.step()
    now = queue_file.parse(message_file()).arrived + age
    monkeypatch.setattr(refill, "time", types.SimpleNamespace(time=lambda: now, monotonic=time.monotonic))
    assert refilled(site.ours, directory=Directory.read())[0] == expected


def test_a_corrupt_queue_file_is_replayed_while_its_node_runs(site):
    site.accept()
    site.path.rename(site.path.parent.parent / "corrupt")
    site.step()
    kept = site.peer_kept

    def deliver(_name, message, _recipient):
        kept.heard(site.queue)
        assert message.owners == OWNERS
        return replay.STORED

    done, problems = replay.replay(kept, site.queue, deliver, set(), kept.lost(site.queue))
    assert list(done[NAME]) == [ANNA, BEN, "x@c.test"] and not problems


def test_a_waiting_message_is_refilled_only_where_postfix_is_done(site):
    site.accept()
    site.path.write_bytes(message_file([ANNA]))
    assert site.refills() == [[ANNA], []]
    assert refilled(site.theirs)[1].awaited, "mail1 may have delivered it just now"


def test_a_copy_is_sent_again_only_when_a_recipient_is_done(site, monkeypatch):
    monkeypatch.setattr(following, "RESEND_SECONDS", 0)
    site.accept()
    copy = pathlib.Path(site.peer_kept.path(site.queue, NAME))
    first = copy.stat().st_mtime_ns
    os.utime(site.path, (time.time() + 60,) * 2)
    site.step()
    assert copy.stat().st_mtime_ns == first
    site.path.write_bytes(message_file([ANNA]))
    site.step()
    message = queue_file.parse(copy.read_bytes())
    assert len(message.recipients) == 2 and message.owners == OWNERS


def test_a_copy_that_comes_too_late_is_not_kept(site, monkeypatch):
    monkeypatch.setattr(peers, "PATIENCE", 0.5)
    take, written_late = site.peer_kept.take, threading.Event()

    def slow(*arguments):
        time.sleep(1)
        take(*arguments)
        written_late.set()

    monkeypatch.setattr(site.peer_kept, "take", slow)
    site.path.write_bytes(message_file())
    assert not site.copies.bring(NAME, site.path) and written_late.wait(10)
    deadline = time.monotonic() + 5
    while site.peer_kept.names(site.queue):
        assert time.monotonic() < deadline
        time.sleep(0.05)


@pytest.mark.parametrize(
    ("owner", "mailboxes", "removed", "expected"),
    [
        ("anna", {"anna": "annie", "anna+2": "anna"}, {}, "annie+x@a.test"),
        ("anna", {"anna+2": "anna"}, {"anna": "anna"}, None),
        ("anna", {"anna+2": "anna"}, {}, None),
        (None, {"anna+2": "anna"}, {}, "Anna+x@a.test"),
        (None, {"anna": "annie", "anna+2": "anna"}, {}, None),
        (None, {"anna+2": "anna"}, {"zoe": "anna"}, None),
    ],
)
def test_a_replay_never_reaches_a_new_owner_of_the_address(owner, mailboxes, removed, expected):
    directory = Directory(
        [Mailbox(f"a.test/{name}", f"{local}@a.test", "seat01", True) for name, local in mailboxes.items()],
        [(f"a.test/{name}", f"{local}@a.test") for name, local in removed.items()],
        ["a.test"],
    )
    message = Message("", (), b"", 0, {ANNA: (f"a.test/{owner}", "seat01")} if owner else {})
    assert directory.target(message, "anna@c.test") is None
    with contextlib.nullcontext() if expected else pytest.raises(Undeliverable):
        assert directory.target(message, "Anna+x@a.test").address == expected


def test_a_request_covers_its_seat_and_its_time(ours):
    assert refilled(ours)[0] == [ANNA, BEN]
    for outside in ({"seat": "seat02"}, {"since": time.time() + 5}, {"until": 1759999999}):
        assert refilled(ours, **outside)[0] == []


def test_a_request_is_retried_until_complete_and_refusals_are_reported(ours, monkeypatch):
    attempts = []

    def store(_name, _message, recipient, _target):
        attempts.append(recipient.address)
        if recipient.address == BEN:
            raise Undeliverable("Mailbox is full")
        if len(attempts) == 1:
            raise Problem("not now")

    monkeypatch.setattr(replayer, "RETRY_SECONDS", (0, 0))
    monkeypatch.setattr(replayer, "Storing", lambda _socket: store)
    monkeypatch.setattr(Directory, "read", lambda: DIRECTORY)
    service = replayer.Replayer(ours)
    service.step()
    assert replay_requests.pending(ours)
    service.step()
    replayer.Replayer(ours).step()
    assert attempts == [ANNA, BEN, ANNA] and not replay_requests.pending(ours)
    (report,) = Kept.of(ours).refusals()
    assert f"to <{BEN}> was refused: Mailbox is full" in report and os.path.exists(report.split()[-1])


def test_overlapping_requests_are_served_together_and_a_later_one_by_itself(ours, monkeypatch):
    attempts, first = [], replay_requests.pending(ours)[0]

    def store(_name, _message, recipient, _target):
        attempts.append(recipient.address)
        if len(attempts) == 1:
            raise Problem("not now")

    def request(count):
        entries = [dataclasses.asdict(first) | {"id": f"r{number}"} for number in range(count)]
        pathlib.Path(ours.requests).write_text(json.dumps(entries))

    monkeypatch.setattr(replayer, "RETRY_SECONDS", (0, 0))
    monkeypatch.setattr(replayer, "Storing", lambda _socket: store)
    monkeypatch.setattr(Directory, "read", lambda: DIRECTORY)
    service = replayer.Replayer(ours)
    request(50)
    service.step()
    assert attempts == [ANNA, BEN] and len(replay_requests.pending(ours)) == 50
    # Ben's delivery was repeated before this loss, so it is repeated again.
    request(51)
    service.step()
    assert attempts == [ANNA, BEN, ANNA, ANNA, BEN] and not replay_requests.pending(ours)


def served(ours, monkeypatch, *lists):
    """For each list of requests in turn, the ids in each open batch after a step that defers everything."""
    monkeypatch.setattr(refill.Refill, "run", lambda *_: refill.Result(deferred=["not now"]))
    monkeypatch.setattr(Directory, "read", lambda: DIRECTORY)
    service = replayer.Replayer(ours)
    for requests in lists:
        pathlib.Path(ours.requests).write_text(json.dumps([dataclasses.asdict(one) for one in requests]))
        service.step()
        yield [[one.id for one in batch.originals] for batch in service.refills]


def test_a_request_that_exempts_mail_from_before_the_conversion_is_not_merged_with_an_earlier_one(ours, monkeypatch):
    pathlib.Path(ours.folder, "conversion.json").write_text('{"started": 100, "synced": 200}')
    requests = [Request("a", "seat01", 150, 190), Request("b", "seat01", 0, 300), Request("c", "seat01", 250, 400)]
    assert list(served(ours, monkeypatch, requests)) == [[["a"], ["b", "c"]]]


def test_a_batch_keeps_its_progress_when_the_replicator_drops_its_oldest_request(ours, monkeypatch):
    a, b, c = (Request(name, "seat01", 0, 100) for name in "abc")
    assert list(served(ours, monkeypatch, [a, b], [b, c], [c])) == [[["a", "b"]], [["a", "b"], ["c"]], [["c"]]]


@pytest.mark.parametrize("seed", range(20))
def test_merged_requests_cover_the_same_deliveries(seed):
    chance = random.Random(seed)
    starts = [chance.randrange(30) for _ in range(12)]
    requests = [
        Request(str(number), chance.choice("ab"), since, since + chance.randrange(8), chance.choice(["", "", "m"]))
        for number, since in enumerate(starts)
    ]

    def covered(listed):
        return {
            (one.seat, one.mailbox, arrived, delivered)
            for one in listed
            for arrived in range(one.until + 1)
            for delivered in range(max(arrived, one.since), 40)
        }

    joined = replay_requests.merged(requests)
    assert covered(joined) == covered(requests)
    assert sorted(int(part.id) for one in joined for part in one.originals) == list(range(12))
    assert all(one.first_loss_at <= part.until for one in joined for part in one.originals)


def test_copies_stay_for_open_requests_and_degraded_nodes(ours, monkeypatch):
    peer = types.SimpleNamespace(member=types.SimpleNamespace(name="mail2"), ask=lambda *_: b"1000")
    monkeypatch.setattr(retention, "is_redundant", lambda: True)
    assert retention.needed_since(ours, [peer]) == 5
    os.unlink(ours.requests)
    assert retention.needed_since(ours, [peer]) == 1000
    assert retention.needed_since(ours, []) > time.time() - 60
    monkeypatch.setattr(retention, "is_redundant", lambda: False)
    Kept.of(ours).note_redundant("mail1", 2000)
    assert retention.needed_since(ours, []) == 2000


def test_only_lack_of_space_evicts_copies(ours):
    retention.evict(ours)
    assert Kept.of(ours).names(QUEUE, "delivered")
    retention.evict(dataclasses.replace(ours, reserve=1 << 60))
    assert not Kept.of(ours).names(QUEUE, "delivered")


@pytest.mark.parametrize(
    ("sender", "expected"),
    [
        ("", [b"<>"]),
        ("a,b@c.test", [b'<"a,b"@c.test>']),
        ('a"\\b@c.test', [b'<"a\\"\\\\b"@c.test>']),
        ("\udcff@c.test", [b"<\xff@c.test>", b"<>"]),
    ],
)
def test_odd_senders_are_delivered(tmp_path, sender, expected):
    senders = []

    class Dovecot(socketserver.StreamRequestHandler):
        def handle(self):
            self.wfile.write(b"220 here\r\n")
            for line in self.rfile:
                word = line.split()[0].lower()
                if word == b"mail":
                    senders.append(line.split()[1].removeprefix(b"FROM:"))
                if not word.endswith(b":"):
                    self.wfile.write((b"354" if word == b"data" else b"250" if line.isascii() else b"500") + b" x\r\n")

    with socketserver.UnixStreamServer(str(tmp_path / "lmtp"), Dovecot) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        message = Message(sender, (), b"Subject: x\r\n")
        Storing(server.server_address)(NAME, message, Recipient(ANNA, ""), Target(ANNA, "a.test/anna", "seat01"))
        server.shutdown()
    assert senders == expected


@pytest.mark.parametrize("address", [ANNA, "renamed@a.test"])
def test_the_replicator_gives_a_replay_the_id_of_its_original(monkeypatch, address):
    dovecot = mock.Mock(**{"getreply.return_value": (250, b""), "data.return_value": (250, b"")})
    monkeypatch.setattr("smtplib.LMTP", lambda *_arguments, **_options: dovecot)
    message = Message("", (), b"Received: from client\r\n\tby mail1 (Postfix) with ESMTP id 4Q\r\n\r\n")
    Storing("socket")("4Q", message, Recipient(ANNA, "alias@a.test"), Target(address, "a.test/anna", "seat01"))
    stored = f"Return-Path: <>\nDelivered-To: {address}\n".encode() + dovecot.data.call_args.args[0]
    assert message_files._delivery(stored) == f"d:4Q:{ANNA}"


@pytest.mark.parametrize("done", [[], [ANNA]], ids=["nobody", "one recipient"])
def test_a_replayed_message_stays_refillable_when_its_node_returns_and_drops_it(site, done):
    site.accept()
    site.path.write_bytes(message_file(done))
    replayed, _problems = replay.replay(site.peer_kept, site.queue, lambda *_: replay.STORED, set())
    site.peer_kept.drop(site.queue, replayed)
    site.restart()
    site.step()
    site.path.unlink()  # "queue-journal compare" runs postsuper -d
    site.step()
    assert refilled(site.theirs)[0] == [ANNA, BEN]
    assert not site.peer_kept.names(site.queue)


def test_the_preview_accepts_a_running_node_that_lost_its_mail_disk(site):
    site.step()
    ours = dataclasses.replace(site.theirs, peers=[dataclasses.replace(site.ours.peers[0], name="mail1")])
    with pytest.raises(Problem, match="is alive"):
        tending.look(ours, "mail1")
    assert tending.look(ours, "mail1", gone=True) == []


def test_a_delivery_to_the_old_server_of_an_import_is_not_replayed_here():
    closed = Mailbox("a.test/anna", ANNA, "seat01", True, closed=(100, float("inf")))
    moved = dataclasses.replace(closed, closed=(100, 200))
    assert closed.is_being_imported and closed.was_relayed(150, float("inf")) and not closed.was_relayed(99, 150)
    assert not moved.is_being_imported and moved.was_relayed(150, 199) and not moved.was_relayed(150, 201)
    assert not DIRECTORY.by_address[ANNA].was_relayed(0, time.time())
    start = (
        "1 mail1 postfix/old-server/smtp[1]: 4dAAAAAA: to=<{}>, relay=o[192.0.2.1]:25, delay=1, dsn=2.0.0, status=sent "
    )
    outcome = postfix_log.parse([start.format(ANNA) + "(old server: 250 ok)", start.format(BEN) + "(250 ok)"])[0][NAME]
    assert [postfix_log.was_delivered(outcome, address) for address in (ANNA, BEN)] == [False, True]
