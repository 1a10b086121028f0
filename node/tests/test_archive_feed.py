"""Each accepted message reaches the archive once, and stays on the mail servers until that is certain."""

import contextlib
import email
import json
import os
import random
import shutil
import socketserver
import threading

import pytest
from archive_site import mail, queue_file, record

from ha_mail import Problem
from ha_mail.archive import chain, creation, feed, forward, index, records, service, store
from ha_mail.postfix.journal import archive_spool, links, retention
from ha_mail.postfix.journal.peers import Peer, Refused


def stored(archive):
    with store.session(archive.settings) as session:
        rows = session.index.rows(0, 1000)
    return [(json.loads(line), text) for line, text in (records.read(archive.root, r.number, r.file) for r in rows)]


def test_a_message_is_stored_once_with_its_envelope_and_confirmed_after_the_second_copy(archive):
    archive.start_journals()
    content = mail(headers="To: info@a.test\nMessage-ID: <same@x>\n")
    login = record(b"A", b"sasl_username=ben@a.test") + record(b"A", b"log_client_address=192.0.2.1")
    recipients = [("info@a.test", "anna@a.test"), "hidden@foreign.test"]
    assert archive.arrive("4dAAAAAA", queue_file(content, "ben@a.test", recipients, login))
    assert archive.arrive("4dBBBBBB", queue_file(content)), "a repeated Message-ID"
    archive.pull()
    assert archive.waiting() == [2, 2]
    archive.push()
    archive.pull()
    assert archive.waiting() == [0, 0]
    (envelope, text), _second = stored(archive)
    assert text == content and (envelope["login"], envelope["client"]) == ("ben@a.test", "192.0.2.1")
    assert envelope["accounts"] == {"anna@a.test": "a.test/anna", "ben@a.test": "a.test/ben"}
    [shown] = archive.run("search", address="ben@a.test").details["messages"]
    assert shown["bcc"] == "hidden@foreign.test"


def test_the_spool_outlives_delivery_and_eviction_and_either_node_is_enough(archive, monkeypatch):
    archive.start_journals(keep=100)
    assert archive.arrive("4dAAAAAA", queue_file(mail()))
    archive.servers[1].kept.drop(archive.copies.queue, ["4dAAAAAA"])
    monkeypatch.setattr(retention, "BUDGET", 0)
    retention.evict(archive.journals[1])
    assert not archive.servers[1].kept.names(archive.copies.queue, "delivered")
    archive.pull("mail2")
    assert [text for _envelope, text in stored(archive)] == [mail()]


def test_a_full_spool_defers_mail_until_the_archive_has_caught_up(archive):
    archive.start_journals(archive_bytes=20_000)
    accepted = [archive.arrive(f"4dAAAAA{number}", queue_file(mail())) for number in range(9)]
    assert accepted[0] and not accepted[-1] and archive.waiting() == [sum(accepted)] * 2
    assert "mail is deferred at" in archive_spool.problems(archive.journals[0])[0]
    archive.configure(second_copy="")
    archive.pull()
    archive.copies.spool.measure()
    assert archive.arrive("4dBBBBBB", queue_file(mail())) and not archive_spool.problems(archive.journals[1])


def test_a_message_that_cannot_be_kept_is_deferred_and_withdrawn_from_the_peer(archive):
    archive.start_journals()
    archive.copies.kept.reserve = 1 << 60
    assert not archive.arrive("4dAAAAAA", queue_file(mail()))
    assert archive.waiting() == [0, 0]


def test_only_the_archive_host_reads_the_spool_and_it_reads_nothing_else(archive):
    archive.start_journals()
    archive.arrive("4dAAAAAA", queue_file(mail()))
    first, key = archive.journals[0], f"{archive.copies.queue}/4dAAAAAA"
    peer = Peer(first.peers[0], first, links.context(first, server=False))
    for method, path in (("GET", "/archive"), ("GET", f"/archive/{key}"), ("POST", "/archive")):
        with pytest.raises(Refused, match="403"):
            peer.ask(method, path, json.dumps([key]).encode() if method == "POST" else None)
    source = feed.Source(archive.settings, archive.settings.sources[1])
    for method, path in (("GET", f"/copies/{archive.copies.queue}"), ("GET", "/archive/../node.key")):
        with pytest.raises(Problem, match="answers 40"):
            source._ask(method, path)
    assert archive.waiting() == [1, 1]


def test_a_damaged_copy_is_kept_and_does_not_hide_an_intact_one(archive):
    archive.start_journals()
    archive.configure(second_copy="")
    archive.arrive("4dAAAAAA", queue_file(mail()))
    os.truncate(archive.servers[0].spool.path(f"{archive.copies.queue}/4dAAAAAA"), 30)
    archive.pull()
    assert [envelope["source"] for envelope, _text in stored(archive)] == ["damaged", "smtp"]
    assert archive.waiting() == [0, 0]


def test_a_record_that_is_damaged_before_its_confirmation_is_fetched_again(archive):
    archive.start_journals()
    archive.arrive("4dAAAAAA", queue_file(mail()))
    archive.pull()
    archive.file(3).write_bytes(b"")
    archive.push()
    archive.pull("mail1")
    assert archive.waiting() == [1, 1]
    archive.pull()
    assert archive.file(4).exists()


def test_replays_second_passes_and_probes_are_left_out_only_with_evidence(archive, monkeypatch):
    archive.start_journals()
    archive.configure(second_copy="", probe_domain="probe.test")
    queue = archive.copies.queue
    trace = "Received: from a\n\tby m (Postfix) with ESMTP id {}\nReceived: by m (Postfix, from userid 0)\n\tid {};\n"
    for name, data in {
        "4dAAAAA1": queue_file(mail("first")),
        "4dAAAAA2": queue_file(mail("replay"), extra=record(b"F", f"ha-mail replay of {queue}/4dAAAAA1".encode())),
        "4dAAAAA3": queue_file(
            mail("pass", headers=trace.format("4dAAAAA3", "4dAAAAA2")), extra=record(b"L", b"smtp:")
        ),
        "4dAAAAA4": queue_file(mail("forged", headers=trace.format("4dAAAAA4", "4dAAAAA1"))),
        "4dAAAAA5": queue_file(mail("orphan"), extra=record(b"F", f"ha-mail replay of {queue}/4dUNKNOWN".encode())),
        "4dAAAAA6": queue_file(mail("probe"), "s@probe.test", ["s@probe.test"]),
        "4dAAAAA8": queue_file(mail("rollout"), feed.ROLLOUT_SENDER, ["s@probe.test"]),
        "4dAAAAA9": queue_file(mail("posing too"), feed.ROLLOUT_SENDER, ["s@probe.test", "anna@a.test"]),
        "4dAAAAA7": queue_file(mail("posing"), "s@probe.test", ["s@probe.test", "anna@a.test"]),
    }.items():
        assert archive.arrive(name, data)
    archive.pull()
    assert archive.waiting() == [1, 1], "the orphan waits for its original"
    monkeypatch.setattr(feed, "ORIGINAL_WAIT_SECONDS", 0)
    archive.pull()
    subjects = {email.message_from_bytes(text)["Subject"] for _envelope, text in stored(archive)}
    assert subjects == {"first", "forged", "orphan", "posing", "posing too"} and archive.waiting() == [0, 0]


@pytest.mark.parametrize("between", ["Received: from a by b\n", "\n"])
def test_the_original_of_a_second_pass_is_not_read_from_the_senders_text(between):
    ours = "Received: from a\n\tby m (Postfix) with ESMTP id {}\n"
    data = queue_file(mail(headers=ours.format("NEW") + between + ours.format("OLD")), extra=record(b"L", b"smtp:"))
    assert feed.original_of("queue/NEW", feed.queue_file.parse_whole(data)) == ""


def test_a_failing_second_copy_delays_confirmation_for_an_hour(archive):
    archive.start_journals()
    archive.push()
    archive.arrive("4dAAAAAA", queue_file(mail()))
    (archive.copy / "position.json").write_text("damaged")
    archive.pull()
    with pytest.raises(Problem, match="missing or damaged"):
        archive.push()
    archive.pull()
    assert archive.waiting() == [1, 1]
    os.utime(archive.file(3), (1, 1))
    archive.pull()
    assert archive.waiting() == [0, 0]


def test_a_host_that_was_rolled_back_confirms_nothing(archive, tmp_path):
    archive.start_journals()
    shutil.copytree(archive.root, tmp_path / "snapshot")
    archive.add()
    archive.push()
    shutil.rmtree(archive.root)
    (tmp_path / "snapshot").rename(archive.root)
    archive.arrive("4dAAAAAA", queue_file(mail()))
    archive.pull()
    os.utime(archive.file(3), (1, 1))
    for message in ("was rewritten", "cannot be used"):
        with pytest.raises(Problem, match=message):
            archive.push()
        archive.pull()
        assert archive.waiting() == [1, 1]
        shutil.rmtree(archive.copy, ignore_errors=True)


def test_a_record_that_the_second_copy_missed_is_not_confirmed(archive):
    archive.start_journals()
    archive.arrive("4dAAAAAA", queue_file(mail()))
    archive.pull()
    archive.file(3).rename(archive.folder / "aside")
    archive.push()
    (archive.folder / "aside").rename(archive.file(3))
    archive.pull()
    assert archive.waiting() == [1, 1]


def test_unconfirmed_mail_does_not_hide_newer_mail(archive, monkeypatch):
    monkeypatch.setattr(archive_spool, "LISTED", 2)
    archive.start_journals()
    for number in range(5):
        archive.arrive(f"4dAAAAA{number}", queue_file(mail(f"m{number}")))
    daemon = service.Service(archive.settings)
    assert [daemon.step() for _round in range(3)] == [True, True, False] and daemon.complete_until
    assert [text for _envelope, text in stored(archive)] == [mail(f"m{number}") for number in range(5)]


class Crash(BaseException):
    pass


@pytest.mark.parametrize("seed", range(3))
def test_crashes_and_lost_hosts_neither_lose_nor_repeat_a_message(archive, monkeypatch, seed):
    archive.start_journals()
    draw = random.Random(seed)

    def crash(*_arguments):
        raise Crash

    def torn_append(root, entries, append=chain.append):
        append(root, entries)
        path = root / chain.path_of(entries[0].number)
        os.truncate(path, path.stat().st_size - draw.randint(1, 300))
        raise Crash

    places = [(chain, "append", crash), (chain, "append", torn_append), (index.Index, "commit", crash)]
    archive.push()
    for number in range(12):
        archive.arrive(f"4dAAAA{number:02}", queue_file(mail(f"m{number}")))
        with monkeypatch.context() as patch, contextlib.suppress(Crash):
            if draw.random() < 0.6:
                patch.setattr(*draw.choice(places))
            archive.pull(draw.choice([None, "mail1", "mail2"]))
        if draw.random() < 0.3:
            archive.push()
        if draw.random() < 0.2:
            shutil.rmtree(archive.root)
            archive.root.mkdir()
            assert creation.initialise(archive.settings).startswith("restored")
    archive.pull()
    archive.push()
    archive.pull()
    assert sorted(text for _envelope, text in stored(archive)) == sorted(mail(f"m{number}") for number in range(12))
    assert archive.waiting() == [0, 0] and not archive.problems("check")


class Receiver(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(b"220 ready\r\n")
        for line in self.rfile:
            answer = b"250 ok\r\n"
            if line.upper().startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                text = b"".join(iter(self.rfile.readline, b".\r\n"))
                answer = next((code for word, code in self.server.refusals.items() if word in text), answer)
                self.server.received += [text] * answer.startswith(b"250")
            self.wfile.write(answer)


def test_the_smtp_feed_has_the_envelope_and_retries_what_was_refused(archive, monkeypatch):
    with socketserver.TCPServer(("127.0.0.1", 0), Receiver) as server:
        server.received, server.refusals = [], {b"large": b"552 no\r\n", b"later": b"451 no\r\n"}
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        port = server.server_address[1]
        archive.configure(forward_host="127.0.0.1", forward_port=port, forward_address="j@x.test")
        first = mail("=?utf-8?q?a=0D=0ABcc:_forged?=", ".\n.a\nb\n.c", "To: info@a.test\n")
        monkeypatch.setattr(forward.records, "PIECE_BYTES", 1)
        archive.add(first, recipients=[("info@a.test", "anna@a.test"), "ben@a.test"])
        archive.add(mail("large"))
        archive.add(mail("a report that came back"), sender="", recipients=["j@x.test"])
        archive.add(mail("later"))
        with pytest.raises(Problem, match="STARTTLS"):
            forward.send_some(archive.settings)
        archive.configure(forward_tls="none")
        with pytest.raises(Problem, match="451"):
            forward.send_some(archive.settings)
        assert len(server.received) == 1 and "has refused 1 messages" in archive.problems("status")
        server.refusals = {}
        monkeypatch.setattr(forward, "RETRY_SECONDS", 0)
        while forward.send_some(archive.settings):
            pass
        server.shutdown()
    assert len(server.received) == 3 and first in server.received[0].replace(b"\n.", b"\n")
    lines = email.message_from_bytes(server.received[0]).get_payload(0).get_payload().splitlines()
    assert lines[3:] == ["To: anna@a.test, Expanded: info@a.test", "Bcc: ben@a.test"]
