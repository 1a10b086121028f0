"""Which messages Postfix may have delivered before, and how Dovecot is asked for them: the programs of roles postfix and dovecot."""

import concurrent.futures
import datetime
import email.utils
import json
import os
import shlex
import sqlite3
import time

import pytest

DATE = "26 Nov 2026 07:09:25 +0000"
ARRIVED = 1795676965


@pytest.fixture(name="repeats", scope="module")
def fixture_repeats(load):
    return load("node/ha_mail/postfix/repeats.py")


def record(kind, text):
    length, size = len(text), b""
    while length > 0x7F:
        size += bytes([length & 0x7F | 0x80])
        length >>= 7
    return kind + size + bytes([length]) + text


@pytest.mark.parametrize(("recipients", "twice"), [
    ([b"jo@a.test"], False), ([b"jo@a.test", b"kim@a.test"], False), ([b"jo@a.test", b"kim@a.test", b"Jo@a.test"], True),
    ([b"x" * 200 + b"@a.test", b"x" * 200 + b"@a.test"], True)])
def test_whoever_is_reached_by_two_addresses_of_a_message_gets_one_copy(repeats, queue, recipients, twice):
    envelope = b"".join(record(b"O", b"team@a.test") + record(b"DR"[number % 2:][:1], address) for number, address in enumerate(recipients))
    path = queue / f"active/4jZ{len(recipients)}{recipients[0][0]}{twice}"
    path.write_bytes(record(b"C", b"   1  2  3") + record(b"S", b"shop@b.test") + envelope + record(b"M", b"") + record(b"N", b"Rfoo") * 2)
    os.utime(path, (ARRIVED, ARRIVED))
    assert repeats.comes_again(path.name, DATE, str(queue)) is twice


@pytest.fixture(name="already")
def fixture_already(load, monkeypatch, tmp_path):
    module = load("node/bin/delivered-already")
    monkeypatch.setattr(module, "PLACES", str(tmp_path / "place"))
    monkeypatch.setattr(module.reservations, "DIRECTORY", str(tmp_path / "reserved"))
    return module


@pytest.fixture(name="queue")
def fixture_queue(tmp_path):
    """A queue whose Postfix started long ago, with one message that has just arrived."""
    for name, time in (("pid/master.pid", ARRIVED - 1000), ("active/4jZabc", ARRIVED + 1)):
        path = tmp_path / name
        path.parent.mkdir()
        path.touch()
        os.utime(path, (time, time))
    return tmp_path


def test_what_has_just_arrived_is_new(repeats, queue):
    assert not repeats.comes_again("4jZabc", DATE, queue)
    assert repeats.reply(f"4jZabc {DATE}", queue) == "NOTFOUND "


def test_what_was_put_off_comes_again(repeats, queue):
    os.utime(queue / "active/4jZabc", (ARRIVED + 5, ARRIVED + 5))
    assert repeats.reply(f"4jZabc {DATE}", queue) == "OK PREPEND X-HA-Mail-Repeated: 4jZabc"


def test_what_is_older_than_this_postfix_comes_again(repeats, queue):
    os.utime(queue / "pid/master.pid", (ARRIVED + 0.3, ARRIVED + 0.3))
    assert repeats.comes_again("4jZabc", DATE, queue)


def test_a_long_first_pass_is_not_marked(repeats, queue):
    """Each recipient that is done touches the queue file, as a deferral does."""
    for stage in ("incoming", "deferred"):
        (queue / stage).mkdir()
    history = repeats.History(str(queue))

    def marked_after(*places):
        for old, new in zip(places, places[1:], strict=False):
            (queue / old).rename(queue / new)
        os.utime(queue / places[-1], (ARRIVED + 600, ARRIVED + 600))
        return repeats.comes_again(places[-1].partition("/")[2], DATE, str(queue), history)

    for name, detour in (("4jZone", "deferred"), ("4jZtwo", "incoming")):
        (queue / "incoming/1.2").touch()
        assert not marked_after("incoming/1.2", f"incoming/{name}", f"active/{name}")
        assert marked_after(f"active/{name}", f"{detour}/{name}", f"active/{name}")
    assert marked_after("active/4jZabc"), "its arrival was not seen"


def test_what_arrived_before_a_freeze_comes_again(repeats, queue, monkeypatch):
    monkeypatch.setattr(time, "time", lambda: ARRIVED + 1)
    history = repeats.History(str(queue))
    assert not repeats.comes_again("4jZabc", DATE, queue, history)
    monkeypatch.setattr(time, "time", lambda: ARRIVED + 30)
    assert repeats.comes_again("4jZabc", DATE, queue, history)


def test_time_zones_are_understood(repeats, queue):
    assert not repeats.comes_again("4jZabc", "26 Nov 2026 12:39:25 +0530", queue)


@pytest.mark.parametrize("key", ["4jZabc 31 Feb 2026 07:09:25 +0000", "4jZabc "])
def test_in_doubt_it_comes_again(repeats, queue, key):
    assert repeats.reply(key, queue).startswith("OK PREPEND")


def test_without_a_postfix_nothing_can_be_said(repeats, tmp_path):
    assert repeats.reply(f"4jZabc {DATE}", tmp_path).startswith("TEMP ")


def test_a_key_names_no_other_file(repeats, queue):
    assert repeats.reply(f"../pid/master.pid {DATE}", queue).startswith("PERM ")


def received(arrived=ARRIVED):
    """The header of a message that arrived then."""
    return f"from x by mail1.nodes.test (Postfix) with ESMTP id 4jZabc for <a@b.test>; {email.utils.format_datetime(datetime.datetime.fromtimestamp(arrived, datetime.UTC))}"


@pytest.fixture(name="mailbox")
def fixture_mailbox(monkeypatch, tmp_path):
    """What Dovecot is to answer: a script."""
    def mailbox(script):
        (tmp_path / "doveadm").write_text(f'#!/bin/sh\n[ "$1" = user ] && exec echo {tmp_path}/b.test/a+2\n{script}\n')
        (tmp_path / "doveadm").chmod(0o700)
    monkeypatch.setenv("PATH", f"{tmp_path}:/bin:/usr/bin")
    return mailbox


def fetched(recipient="a@b.test", queue_id="4jZabc"):
    """A script that prints what doveadm does for a message that was forwarded on its way."""
    mail = {"hdr.received": f"from x\n\tby mail.test with LMTP\nfrom y\n\tby mail1.nodes.test (Postfix) with ESMTP id {queue_id}\n"
                            "by mail1.nodes.test (Postfix, from userid 0)\n\tid 4jZabc; Thu", "hdr.delivered-to": f"{recipient}\na@b.test"}
    return f"printf %s {shlex.quote(json.dumps([mail]))}"


FOUND, NOTHING = fetched(), "echo []"


@pytest.mark.parametrize(("script", "answer"), [
    (FOUND, "yes"), (NOTHING, "no"), ("true", ""), ("exit 75", ""), (f"{FOUND}; exit 75", ""), ("exec sleep 5", ""),
    (fetched("before-a-rename@b.test"), "yes"), (fetched("a+lists@b.test"), "no"), (fetched(queue_id="4jZlater"), "no")])
def test_only_an_answer_is_an_answer_however_old_the_message(already, mailbox, monkeypatch, script, answer):
    monkeypatch.setattr(already, "DEADLINE", 2)
    mailbox(script)
    assert already.answer("a@b.test", "a@b.test", received(time.time() - 86400)) == answer


def test_a_deleted_delivery_is_not_stored_again(already, mailbox, tmp_path):
    mailbox(NOTHING)
    path = tmp_path / "b.test/a+2" / already.CATALOG
    path.parent.mkdir(parents=True)
    catalog = sqlite3.connect(path)
    catalog.executescript("PRAGMA journal_mode=WAL; CREATE TABLE tombstones(id TEXT PRIMARY KEY);"
                          "INSERT INTO tombstones VALUES ('d:4jZabc:a+x@b.test'), ('d:4jZabcd:a@b.test')")
    assert already.answer("a@b.test", "A+X@b.test", received()) == "yes"
    assert already.answer("a@b.test", "a@b.test", received()) == "no"
    catalog.close()
    path.write_bytes(b"damaged" * 100)
    assert already.answer("a@b.test", "a+y@b.test", received()) == ""


def test_one_attempt_at_a_time_may_store_a_delivery(already, mailbox, monkeypatch):
    def ask(script):
        mailbox(script)
        return already.answer("a@b.test", "a@b.test", received())

    assert [ask(script) for script in ("exit 75", NOTHING, NOTHING, FOUND, NOTHING)] == ["", "no", "", "yes", ""]
    later = time.monotonic() + already.reservations.RESERVED_SECONDS + 1
    monkeypatch.setattr(time, "monotonic", lambda: later)
    assert ask(NOTHING) == "no", "the first attempt has failed"


def test_a_replay_is_stored_only_in_the_mailbox_that_it_names(already, mailbox):
    mailbox(NOTHING)
    assert already.answer("a@b.test", "a@b.test", received(), "b.test/a") == ""
    assert already.answer("a@b.test", "a@b.test", received(), "b.test/a+2") == "no"


def test_no_more_searches_than_there_is_room_for(already, mailbox, monkeypatch, tmp_path):
    """Two at once; who finds no place in time is put off without a search, and a place is free when its search has ended."""
    monkeypatch.setattr(already.os, "sched_getaffinity", lambda _pid: range(5))
    monkeypatch.setattr(already, "WAIT", 1.5)
    mailbox(f"echo search >>{tmp_path}/searches; sleep 2; {FOUND}")
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        found = [pool.submit(already.answer, "a@b.test", "a@b.test", received(time.time())) for _ in range(4)]
        assert sorted(item.result() for item in found) == ["", "", "yes", "yes"]
    assert (tmp_path / "searches").read_text(encoding="ascii").count("search") == 2
    monkeypatch.setattr(already, "WAIT", 4)
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        found = [pool.submit(already.answer, "a@b.test", "a@b.test", received(time.time())) for _ in range(4)]
        assert [item.result() for item in found] == ["yes"] * 4


@pytest.mark.parametrize("header", [
    "from client (client [192.0.2.1]) (using TLSv1.3) by mail1.nodes.test (Postfix) with ESMTPS id 4jZabc for <a@b.test>; Thu, " + DATE + " (UTC)",
    "by mail1.nodes.test (Postfix, from userid 0)\tid 4jZabc; Thu, " + DATE + " (UTC)",
])
def test_dovecot_is_asked_for_that_very_message(already, header):
    command = already.question("a@b.test", *already.parsed(header))
    assert command[:9] == ["doveadm", "-o", "doveadm_port=0", "-f", "json", "fetch", "-u", "a@b.test", "--"]
    assert command[10:] == ["savedsince", str(ARRIVED - 60),
                            "header", "received", "by mail1.nodes.test (Postfix", "header", "received", "id 4jZabc"]


def test_what_a_client_says_of_itself_is_not_believed(already):
    header = f"from x by mail9.nodes.test (Postfix) id 4old; Mon, 1 Jan 2024 00:00:00 +0000 (h [192.0.2.1]) by mail1.nodes.test (Postfix) with ESMTP id 4jZabc; Thu, {DATE}"
    assert already.question("a@b.test", *already.parsed(header))[-1] == "id 4jZabc"


def test_another_header_is_no_question(already, mailbox):
    mailbox(NOTHING)
    header = "from x by y with SMTP id 1; Thu, " + DATE
    with pytest.raises(ValueError, match="not a Received header of Postfix"):
        already.parsed(header)
    assert already.answer("a@b.test", "a@b.test", header) == ""
