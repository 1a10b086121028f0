"""Expiry, erasure and legal holds."""

import calendar
import contextlib
import os
import time

import pytest
from archive_site import NOON, mail

from ha_mail.archive import chain, directory, feed, heads, mailboxes, records, removal, store
from ha_mail.transfer.store import Message as StoredMessage

DAY = 86400


@pytest.fixture(autouse=True)
def agreeing_clocks(monkeypatch):
    monkeypatch.setattr(feed, "clock_offsets", lambda _settings: {"mail1": 0.5})


def old(archive, word="text", days=400, **envelope):
    return archive.add(mail(word, word), source="mailbox", arrived=int(time.time()) - days * DAY, **envelope)


def present(archive, numbers):
    return [archive.file(number).exists() for number in numbers]


def test_unheld_mail_leaves_files_index_and_second_copy_and_held_mail_stays(archive):
    archive.configure(retention={"a.test": "1y"})
    numbers = [
        old(archive, "zyxwvutsrq", recipients=["ben@a.test"]),
        old(archive, "held", recipients=["anna@a.test", "ben@a.test"]),
        old(archive, "young", days=300, recipients=["ben@a.test"]),
        old(archive, "unlimited", recipients=["ben@a.test", "cleo@b.test"]),
        archive.add(mail("late"), arrived=1000, recipients=["ben@a.test"]),
    ]
    assert not archive.problems("hold", case="Case 1", address="Anna@A.test")
    assert b"zyxwvutsrq" in (archive.root / "index/index.sqlite").read_bytes()
    assert archive.run("expire", "look").text == "1 messages would be expired. The hold case 1 keeps 1."
    assert "confirm=1" in archive.problems("expire", confirm=2) and all(present(archive, numbers))
    assert not archive.problems("expire", confirm=1)
    assert present(archive, numbers) == [False, True, True, True, True]
    assert [archive.file(number, copy=True).exists() for number in numbers] == present(archive, numbers)
    assert not any(b"xwvutsrq" in path.read_bytes() for path in archive.root.glob("index/*"))
    assert not archive.found(words="zyxwvutsrq") and not archive.problems("check", "reindex")
    assert not archive.run("expire").changed


def test_nothing_expires_without_a_retention_or_in_the_first_week_of_one(archive, monkeypatch):
    number, now = old(archive, days=9000), time.time()
    assert not archive.problems("nightly") and not archive.run("expire").changed
    archive.configure(retention={"*": "30 Days"}, second_copy="")
    for night in range(9):
        assert archive.file(number).exists()
        monkeypatch.setattr(time, "time", lambda night=night: now + night * (DAY - 60))
        assert not archive.problems("nightly")
    assert not archive.file(number).exists()


def test_nothing_expires_at_night_until_a_failed_check_has_passed(archive, monkeypatch):
    monkeypatch.setattr(removal, "NEW_RETENTION_SECONDS", 0)
    archive.configure(retention={"*": "1y"}, second_copy="")
    due, damaged = old(archive), archive.file(old(archive, "young", days=1))
    content = damaged.read_bytes()
    damaged.unlink()
    assert archive.problems("check")
    damaged.write_bytes(content)
    assert "Nothing expires until" in archive.problems("nightly") and archive.file(due).exists()
    assert not archive.problems("check") and not archive.problems("nightly")
    assert not archive.file(due).exists()


def test_the_nightly_run_deletes_temporary_files_only_after_a_day(archive):
    for name, age in (("abandoned", DAY + 3600), ("in-use", DAY - 3600)):
        folder, file = archive.root / "work" / name, archive.root / "work" / f"{name}.zip"
        (folder / "mail").mkdir(parents=True)
        file.touch()
        for path in (folder, file):
            os.utime(path, (time.time() - age,) * 2)
    assert not archive.problems("nightly")
    assert sorted(os.listdir(archive.root / "work")) == ["in-use", "in-use.zip"]


def test_a_hold_covers_later_mail_follows_a_rename_and_beats_erasure_and_removal(archive):
    archive.run("hold", case="one", address="anna@a.test")
    assert not archive.run("hold", case="ONE", address="a.test/anna").changed
    archive.event("account", mailboxes={"a.test/anna": "anna.new@b.test"}, time=NOON - 10)
    archive.event("account", table="accounts", old={"address": "anna.new@b.test"})
    numbers = [
        archive.add(recipients=["Anna.New+tag@b.test"]),
        archive.add(sender="anna.new@b.test", recipients=["x@foreign.test"]),
        archive.add(recipients=["ben@a.test"]),
    ]
    assert archive.found(address="anna@a.test") == numbers[:2]
    assert "Held messages were not erased" in archive.problems("erase", subject="hello", confirm=1)
    assert present(archive, numbers) == [True, True, False] and not archive.problems("check")


def test_a_hold_keeps_to_its_days(archive):
    numbers = [archive.add(arrived=NOON + days * DAY) for days in range(4)]
    archive.run("hold", case="one", address="anna@a.test", since="2026-01-02", before="2026-01-04")
    archive.run("erase", address="anna@a.test", confirm=2)
    assert present(archive, numbers) == [False, True, True, False]


def test_a_release_takes_two_people(archive):
    number = archive.add()
    archive.run("hold", case="one", address="anna@a.test")
    assert "expected one that has a hold: one" in archive.problems("release", case="two")
    assert archive.run("release", case="one", person="dana").changed
    assert "another person" in archive.problems("release", case="one", person="Dana")
    assert archive.run("release", "look", case="one", person="eli").text == "The hold would be released."
    assert archive.problems("erase", address="anna@a.test", confirm=1) and archive.file(number).exists()
    assert archive.run("release", case="one", person="eli").changed
    assert not archive.run("release", case="one", person="eli").changed
    assert not archive.problems("erase", address="anna@a.test", confirm=1) and not archive.file(number).exists()
    trail = [(event["type"], event["data"]["person"]) for event in archive.run("audit").details["events"]]
    assert trail[-3:-1] == [("release-request", "dana"), ("release", "eli")] and trail[-1][0] == "erasure"


def test_an_address_with_two_owners_is_not_held_or_erased_by_guessing(archive):
    first = archive.add(arrived=NOON - DAY)
    archive.event("account", mailboxes={"a.test/anna+2": "anna@a.test"}, time=time.time() + 5)
    second = archive.add(arrived=int(time.time()) + 10)
    assert "a.test/anna, a.test/anna+2" in archive.problems("erase", address="anna@a.test", confirm=2)
    assert "several accounts" in archive.problems("hold", case="one", address="anna@a.test")
    assert not archive.problems("erase", address="a.test/anna+2", confirm=1)
    assert present(archive, [first, second]) == [True, False]


def test_erasure_takes_no_mail_of_other_people(archive):
    now = int(time.time())
    renamed = {"table": "accounts", "old": {"address": "anna@a.test"}, "new": {"address": "new@a.test"}}
    archive.event("account", mailboxes={"a.test/anna": "new@a.test"}, time=now + 5, **renamed)
    numbers = [
        archive.add(mail(headers="Cc: anna@a.test\n"), recipients=["ben@a.test"], arrived=now),
        archive.add(recipients=[("anna@a.test", "ben@a.test")], arrived=now + 10),
        *(archive.add(sender=f"+49{digits}@fax.test", recipients=["ben@a.test"]) for digits in (30, 40)),
    ]
    assert "all mail of ben@a.test" in archive.problems("erase", address="ben+shop@a.test", confirm=4)
    for address in ("new@a.test", "+4930@fax.test"):
        assert not archive.problems("erase", address=address, confirm=1)
    assert present(archive, numbers) == [False, True, False, True]
    assert "No message meets" in archive.run("erase", address="+4930@fax.test").text


def test_each_erasure_leaves_no_word_in_the_index(archive):
    archive.configure(second_copy="")
    words = ["zyxwvutsrq", "qponmlkjih", "hgfedcbazz"]
    for word in words:
        archive.add(mail(word, word))
    for word in words:
        assert word[2:].encode() in (archive.root / "index/index.sqlite").read_bytes()
        assert not archive.problems("erase", words=word, confirm=1)
        assert word[2:].encode() not in (archive.root / "index/index.sqlite").read_bytes()


class Mailbox:
    """Stands in for doveadm."""

    name, address = "a.test/anna", "anna@a.test"

    def __init__(self, contents, guid=""):
        self.contents, self.guid, self.names, self.reads = contents, guid, {}, 0

    def live(self, _settings):
        return contextlib.nullcontext(self)

    def folders(self):
        return []

    def messages(self):
        return [
            StoredMessage("f", uid, self.guid or f"guid{uid}", len(text), 1000) for uid, text in self.contents.items()
        ]

    def texts(self, messages):
        self.reads += len(messages)
        return [(message, self.contents[message.uid]) for message in messages]


@pytest.fixture(name="take_in")
def fixture_take_in(archive, monkeypatch):
    monkeypatch.setattr(mailboxes, "FEED_WAIT_SECONDS", 0)

    def take_in(stored):
        monkeypatch.setattr(directory, "mailboxes", lambda _settings: {stored.name: stored})
        count, problems = mailboxes.take_in(archive.settings, None, store.SCHEDULE)
        assert not problems
        return count

    return take_in


def test_different_messages_with_one_guid_and_size_are_all_taken_in(archive, take_in):
    stored = Mailbox({1: mail("a"), 2: mail("b"), 3: mail("a")}, guid="same")
    assert take_in(stored) == 2
    stored.contents = {4: mail("c"), 5: mail("b")}
    assert (take_in(stored), take_in(stored), stored.reads) == (1, 0, 5)
    archive.file(max(archive.found(address=stored.address))).unlink()
    archive.push()
    assert take_in(stored) == 1, "its record was lost"


def test_equal_bodies_and_message_ids_do_not_make_one_message(archive, take_in):
    sent = mail("same", headers="Message-ID: <1@x>\n")
    first, second, third = (
        b"Received: from a\r\n\tby m (Postfix) with ESMTP id %d\r\n" % id_ + sent for id_ in range(3)
    )
    archive.add(first)
    delivery = (
        b"Return-Path: <>\nDelivered-To: anna@a.test\nReceived: from m\n\tby m with LMTP\nX-Original-To: a@a.test\n"
    )
    assert take_in(Mailbox({1: delivery + first, 2: sent})) == 0
    assert take_in(Mailbox({3: delivery + second, 4: delivery + third, 5: b"Bcc: c@c.test\r\n" + sent})) == 3


@pytest.mark.parametrize("is_erased", [False, True])
def test_records_with_the_keys_of_earlier_releases_count(archive, take_in, is_erased):
    stored = Mailbox({1: mail("a"), 2: mail("b")}, guid="same")
    key = "mailbox/" + chain.digest(f"{stored.name} same {len(mail('a'))}".encode())[:40]
    envelope = {"source": "mailbox", "time": 1000, "folder": "", "accounts": {stored.address: stored.name}}
    with store.session(archive.settings) as session:
        session.append([records.prepare("message", envelope, mail("a"), key)])
    if is_erased:
        assert not archive.problems("erase", address=stored.address, confirm=1)
    assert take_in(stored) == (0 if is_erased else 1)


def test_a_mailbox_adds_only_what_smtp_has_not_brought_and_expired_mail_only_under_a_hold(archive, monkeypatch):
    monkeypatch.setattr(mailboxes, "FEED_WAIT_SECONDS", 0)
    archive.add(mail("same", headers="Message-ID: <1@x>\n"), arrived=int(time.time()))
    delivered = b"Received: by us\n" + mail("same", headers="Message-ID: <1@x>\n").replace(b"\r", b"")
    stored = Mailbox({1: delivered, 2: delivered + b"edited\n"})
    monkeypatch.setattr(directory, "mailboxes", lambda _settings: {stored.name: stored})
    assert archive.run("take-in").text.startswith("1 messages") and not archive.run("take-in").changed
    archive.configure(retention={"*": "1y"})
    assert not archive.problems("expire", confirm=1) and not archive.run("take-in").changed
    assert "1 messages were taken in" in archive.run("hold", case="one", address=stored.address).text


@pytest.mark.parametrize("reindex", [False, True])
def test_nothing_is_removed_if_a_hold_cannot_be_read(archive, reindex):
    archive.configure(retention={"*": "1y"})
    number = old(archive)
    archive.run("hold", case="one", address="anna@a.test")
    archive.file(number + 1).unlink()
    if reindex:
        store.drop_index(archive.settings)
    assert "holds cannot be read" in archive.problems("expire", confirm=1)
    assert "holds cannot be read" in archive.problems("erase", subject="text", confirm=1)
    assert archive.file(number).exists()


def test_a_hold_that_is_placed_during_a_run_stops_it(archive):
    archive.configure(retention={"*": "1y"})
    number, evidence = old(archive), removal.Evidence(archive.settings)
    plan = removal.plan_expiry(archive.settings, evidence)
    archive.run("hold", case="one", address="anna@a.test")
    with pytest.raises(removal.Problem, match="holds changed"):
        removal.expire(archive.settings, evidence, plan, store.SCHEDULE)
    assert archive.file(number).exists()


def test_expiry_refuses_after_a_clock_jump_until_a_person_accepts_it(archive, monkeypatch):
    archive.configure(retention={"*": "1y"})
    number, now = archive.add(), time.time()
    monkeypatch.setattr(time, "time", lambda: now + 800 * DAY)
    for _night in range(2):
        assert "clock has jumped" in archive.problems("expire", confirm=1) + archive.problems("nightly")
        assert "clock has jumped" in archive.problems("nightly")
    for offsets, message in (({"mail1": 0, "mail2": -800 * DAY}, "clock of mail2"), ({}, "No mail server")):
        with monkeypatch.context() as patch:
            patch.setattr(feed, "clock_offsets", lambda _settings, offsets=offsets: offsets)
            assert message in archive.problems("expire", "accept-clock", confirm=1)
    assert archive.file(number).exists()
    assert not archive.problems("expire", "accept-clock", confirm=1) and not archive.file(number).exists()
    assert not archive.problems("nightly")


def test_an_erasure_that_the_second_copy_missed_fails_and_is_completed_later(archive, tmp_path):
    number = archive.add()
    archive.push()
    archive.copy.rename(tmp_path / "away")
    assert "follows in the second copy" in archive.problems("erase", subject="hello", confirm=1)
    (tmp_path / "away").rename(archive.copy)
    content = archive.file(number, copy=True).read_bytes()
    archive.push()
    assert not archive.file(number, copy=True).exists()
    archive.file(number, copy=True).write_bytes(content)
    assert "was removed here" in archive.problems("check")
    assert not archive.problems("check", "repair") and not archive.file(number, copy=True).exists()


@pytest.fixture(name="returned")
def fixture_returned(archive):
    """Two messages. The first was erased by the last entry, and its file is there again."""
    archive.configure(second_copy="")
    numbers = [archive.add(mail("erased")), archive.add(mail("other"))]
    content = archive.file(numbers[0]).read_bytes()
    assert not archive.problems("erase", subject="erased", confirm=1)
    archive.file(numbers[0]).write_bytes(content)
    return numbers


def test_the_file_of_an_erased_message_is_deleted_only_by_a_repair(archive, returned):
    assert "is still there" in archive.problems("check") and present(archive, returned) == [True, True]
    assert not archive.problems("check", "repair") and present(archive, returned) == [False, True]


def test_a_repair_deletes_nothing_on_the_word_of_a_damaged_record(archive, returned):
    [erasure] = (
        entry
        for entry in chain.entries(archive.root, chain.START, chain.end(archive.root).number)
        if entry.type == "erasure"
    )
    archive.file(erasure.number).write_bytes(records.prepare("erasure", {"numbers": returned}).compressed)
    assert archive.file(erasure.number).name in archive.problems("check", "repair")
    assert present(archive, returned) == [True, True]


@pytest.mark.parametrize(
    ("evidence", "has_second_copy"),
    [("head", True), ("head", False), ("damaged head", False), ("copy", True), ("broken link", True)],
)
def test_a_repair_discards_nothing_for_a_rewritten_chain(archive, evidence, has_second_copy):
    if not has_second_copy:
        archive.configure(second_copy="")
    kept, replaced = archive.add(mail("kept")), archive.add(mail("replaced by an erasure"))
    if evidence == "broken link":
        archive.add(mail("after it"))
    head = None if evidence == "copy" else heads.seal(archive.settings)
    archive.push()
    if evidence == "broken link":
        archive.add(mail("not pushed, so that the push finds the break first"))
    if evidence == "damaged head":
        head.write_text("damaged")
    original = archive.file(replaced).read_bytes()
    entries = list(chain.entries(archive.root, chain.START, chain.end(archive.root).number))
    forged = records.prepare("erasure", {"numbers": [kept]})
    archive.file(replaced).write_bytes(forged.compressed)
    entries[replaced - 1] = entries[replaced - 1]._replace(
        type="erasure", key="", file=chain.digest(forged.compressed), content=forged.content_hash
    )
    for path in archive.root.glob("manifest/*"):
        path.unlink()
    chain.append(archive.root, entries)
    problems = archive.problems("check", "repair")
    assert "The chain was rewritten" in problems if evidence == "head" else problems
    assert archive.file(kept).exists()
    if has_second_copy:
        assert archive.file(kept, copy=True).exists()
        assert archive.file(replaced, copy=True).read_bytes() == original


def test_periods():
    leap_day = calendar.timegm((2024, 2, 29, 12, 0, 0))
    assert removal.expires_at(leap_day, "1y") == calendar.timegm((2025, 3, 1, 12, 0, 0))
    assert removal.expires_at(leap_day, "4 Years") == calendar.timegm((2028, 2, 29, 12, 0, 0))
    assert removal.expires_at(leap_day, "99999y") == float("inf")
    retention, hosted = {"a.test": "1d", "b.test": "3d"}, {"a.test", "b.test", "c.test"}
    for domains, days in ((["a.test", "foreign.test"], 1), (["a.test", "b.test"], 3), (["a.test", "c.test"], 1e999)):
        assert removal.due_at(retention, hosted, domains, 0) == days * DAY
    assert removal.due_at(retention, hosted, ["foreign.test"], 0) == float("inf")
