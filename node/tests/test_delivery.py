"""What identifies a delivery, and the evidence with which a duplicate is suppressed."""

import json
import random
import syslog

import pytest
from replicator_copies import Copy

from ha_mail import delivery, duplicates
from ha_mail.postfix import repeats as service
from ha_mail.store.replicator import moving, quarantine
from ha_mail.store.replicator.home import Home

DATE, SECONDS = "26 Nov 2026 07:09:25 +0000", 1795676965
FORMS = (
    "from {text} (h [192.0.2.1])\n\t(using TLSv1.3)\n\tby mail1 (Postfix) with ESMTPS id {id}\n\tfor <{text}>; Thu, ",
    "from {text} (h [192.0.2.1])\n\tby mail1 (Postfix) with ESMTP id {id};\n\tThu, ",
    "by mail1 (Postfix) with ESMTPSA id {id}\n\tfor <{text}>; Thu, ",
    "by mail1 (Postfix) id {id};\n\tThu, ",
    "by mail1 (Postfix, from userid 0)\n\tid {id}; Thu, ",
)
OLD = f"Received: {FORMS[0].format(id='OLD', text='x')}{DATE}\n"
TEXTS = ("x", "by mail1 (Postfix) with ESMTP id OLD; Mon, 1 Jan 2024 00:00:00 +0000", "by x with LMTP", "ü\u2028")
SENDER_LINES = (
    OLD,
    "X-HA-Mail-Repeated: OLD\n",
    "X-HA-Mail-Repeated: NEW\n",
    "X-HA-Mail-Accepted-For: other@b.test\n",
    "Delivered-To: other@b.test\n",
    "\n",
    "no header\n",
)


def by_dovecot(text="x"):
    return f"from mail1\n\tby mail.test with LMTP\n\tid abc\n\t(envelope-from <{text}>); Thu, {DATE}"


def head(own, below="", marks="", text="x"):
    top = f"Return-Path: <{text}>\nDelivered-To: A@b.test\nReceived: {by_dovecot(text)}\nX-Original-To: {text}\n"
    return f"{top}{marks}Received: {own}\n{below}".encode()


@pytest.fixture(name="logged", autouse=True)
def fixture_logged(monkeypatch, tmp_path):
    lines = []
    monkeypatch.setattr(duplicates, "COUNTERS", str(tmp_path / "count"))
    monkeypatch.setattr(syslog, "syslog", lambda _priority, line: lines.append(line))
    return lines


def test_no_text_of_a_sender_changes_the_identity_or_marks_a_delivery(load, monkeypatch):
    monkeypatch.setattr(delivery.time, "time", lambda: SECONDS)
    already, rng = load("node/bin/delivered-already"), random.Random(1)
    for _ in range(1000):
        text = rng.choice(TEXTS)
        own = rng.choice(FORMS).format(id="NEW", text=text) + DATE + " (UTC)"
        message = head(own, "".join(rng.choices(SENDER_LINES, k=5)), text=text)
        message = message.replace(b"\n", rng.choice([b"\n", b"\r\n"]))
        found = delivery.of_message(message)
        assert found[:2] == ("NEW", "a@b.test")
        assert list(found.headers) == ["return-path", "delivered-to", "received", "x-original-to"]
        assert already.parsed(found.received) == ("mail1", "NEW", SECONDS)
        assert already.answer_for_message("a@b.test", message) == "no"
        fetched = {"hdr.received": f"{by_dovecot(text)}\n{own}\n{OLD[10:]}", "hdr.delivered-to": "a@b.test\nother@b"}
        assert delivery.of_fetched(fetched)[:2] == found[:2]
        cut = delivery.of_message(message[: rng.randrange(len(message))])
        assert cut is None or cut[:2] == found[:2]


def test_a_message_that_another_system_delivered_is_no_evidence(load):
    assert delivery.of_message(head("from x\n\tby mx (Exim) id 1", OLD)) is None
    fetched = [{"hdr.received": "from x by mail1 (Postfix) id OLD", "hdr.delivered-to": "a@b.test"}]
    assert not load("node/bin/delivered-already").stored_for(json.dumps(fetched), "OLD")


@pytest.mark.parametrize(("seconds_later", "is_delivery"), [(-50, True), (40, True), (3600, False)])
def test_a_copy_that_was_uploaded_later_is_no_delivery(seconds_later, is_delivery):
    guid = "00" * 4 + (SECONDS + seconds_later).to_bytes(4, "little").hex() + "ab" * 8
    assert bool(delivery.of_message(head(FORMS[3].format(id="NEW") + DATE), guid)) is is_delivery


@pytest.mark.parametrize(("place", "is_marked"), [("incoming/4Q", True), ("hold/4Q", True), ("active/4X", False)])
def test_a_pass_that_has_left_the_queue_is_not_marked(tmp_path, place, is_marked):
    for name in ("pid/master.pid", place):
        (tmp_path / name).parent.mkdir()
        (tmp_path / name).touch()
    assert service.comes_again("4Q", DATE, str(tmp_path)) is is_marked


def test_a_redirect_is_suppressed_only_after_it_was_queued(load, tmp_path, logged):
    program, sent = load("node/bin/sieve-sendmail"), tmp_path / "sent"

    def redirect(queue_id, target, script=f'echo "$1" >>{sent}'):
        source = delivery.Delivery(queue_id, "a@b.test", "", {})
        return program.redirect_once("a@b.test", str(tmp_path), [source], ["sh", "-c", script, "--", target])

    assert redirect("4Q", "x", "exit 75") == 75
    assert [redirect("4Q", "x"), redirect("4Q", "x"), redirect("4Q", "y"), redirect("4R", "x")] == [0] * 4
    assert sent.read_text().split() == ["x", "y", "x"]
    (line,) = logged
    assert line.startswith("4Q: duplicate redirect suppressed: user=<a@b.test>, evidence: 4Q was redirected to x")
    assert duplicates.counts() == {"delivery": 0, "replay": 0, "redirect": 1}
    assert [name for name in Home(str(tmp_path)).scan().files if "redirects" in name] == [program.REDIRECTS]


@pytest.mark.parametrize(
    ("form", "between", "expected"),
    [(FORMS[4], "", ["NEW", "OLD"]), (FORMS[4], "From: a@b.test\n", ["NEW"]), (FORMS[3], "", ["NEW"])],
)
def test_only_our_own_redirect_links_a_delivery_to_an_earlier_one(form, between, expected):
    earlier = f"{between}X-Sieve-Redirected-From: c@b.test\nDelivered-To: c@b.test\n{OLD}"
    chain = delivery.redirect_chain(head(form.format(id="NEW") + DATE, earlier * 2), 0)
    assert [one.queue_id for one in chain] == expected


def test_colleagues_who_redirect_to_each_other_neither_multiply_nor_lose_a_message(load, tmp_path, logged):
    program, team = load("node/bin/sieve-sendmail"), "abcdef"
    paths, stored = list(team), 0
    for path in paths:
        if path[-1] in path[:-1]:  # Pigeonhole's loop check
            stored += 1
            continue
        (tmp_path / path[-1]).mkdir(exist_ok=True)
        chain = [delivery.Delivery(name, "a@b.test", "", {}) for name in [*path[1:], "4Q"]]
        for other in team.replace(path[-1], ""):
            logged.clear()
            program.redirect_once(path[-1], str(tmp_path / path[-1]), chain, ["true", "--", other])
            paths += [] if logged else [path + other]
    assert stored
    assert len(paths) <= len(team) ** 3


def test_two_messages_with_one_guid_are_both_replicated_and_both_required_for_a_move(tmp_path):
    source, target = Copy(tmp_path, "a").open("first"), Copy(tmp_path, "b")

    def present():
        entries, _digest = moving._inventory(source.mailbox)
        with target.mailbox.locked():
            names = {guid: folder.name for guid, folder in target.mailbox.catalog.folders().items()}
            return [quarantine.is_present(target.mailbox, entry, names) for entry in entries]

    source.append("INBOX", "1" * 32, body=b"one")
    source.sync(target)
    uid = source.append("INBOX", "1" * 32, body=b"two")
    assert present() == [True, False]
    source.sync(target)
    assert present() == [True, True]
    with open(target.home.message("INBOX", uid), "rb") as file:
        assert b"two" in file.read()
