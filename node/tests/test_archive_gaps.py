"""Cases in which a message could escape a search, an erasure or a hold, or a check could pass on a damaged archive."""

import gzip
import json
import shutil
import sqlite3
import tarfile
import time
import types

import pytest
from archive_site import NOON, mail, queue_file

from ha_mail import Problem
from ha_mail.archive import chain, creation, feed, heads, holds, mailboxes, records, second_copy, store, verifier

ANNA = "anna@a.test"


@pytest.fixture(autouse=True)
def right_clocks(monkeypatch):
    monkeypatch.setattr(feed, "clock_offsets", lambda _settings: {"mail1": 0})


def take_in(archive, owner="anna", content=None):
    envelope = {
        "source": "mailbox",
        "time": NOON,
        "folder": "INBOX",
        "accounts": {f"{owner}@a.test": f"a.test/{owner}"},
    }
    record = records.prepare("message", envelope, content or mail(), "mailbox/abc")
    return mailboxes._store(archive.settings, types.SimpleNamespace(name=f"a.test/{owner}"), [record])


def hold(archive, since=""):
    with store.session(archive.settings) as session:
        holds.place(session, store.SCHEDULE, {"case": "1", "address": ANNA, "since": since, "before": ""}, False)


def test_a_repaired_message_is_in_a_rebuilt_index(archive):
    numbers = [archive.add(), archive.add()]
    archive.push()
    archive.file(numbers[0]).write_bytes(b"x")
    assert not archive.problems("check", "repair", "reindex")
    assert archive.found(address=ANNA) == numbers


def test_a_damaged_table_of_the_index_fails_the_check(archive):
    archive.add()
    path = archive.root / "index/index.sqlite"
    [(page,)] = sqlite3.connect(path).execute("SELECT rootpage FROM sqlite_master WHERE name = 'messages_by_time'")
    with path.open("r+b") as file:
        file.seek((page - 1) * 4096)
        file.write(bytes(4096))
    assert "reindex=true" in archive.problems("check")


def test_expired_mail_outside_the_period_of_a_hold_is_not_taken_in_again(archive):
    archive.configure(retention={"*": "30d"})
    hold(archive, since="2026-06-01")
    assert take_in(archive) == 1
    archive.run("expire", confirm=1)
    assert take_in(archive) == 0


def test_a_lost_record_is_taken_in_again_from_its_mailbox(archive):
    take_in(archive)
    archive.file(store.end(archive.settings).number).unlink()
    archive.push()
    assert take_in(archive) == 1


def test_a_former_owner_of_an_address_is_found_and_erased_by_the_header(archive):
    take_in(archive, "ben", b"From: anna@a.test\r\n\r\nhers\r\n")
    hers = store.end(archive.settings).number
    archive.event("account", table="accounts", old={"address": ANNA}, new={}, time=time.time() + 1)
    archive.event("account", table="accounts", mailboxes={"a.test/anna+2": ANNA}, time=time.time() + 2)
    successors = archive.add(arrived=int(time.time()) + 5)
    assert (archive.found(address="a.test/anna"), archive.found(address="a.test/anna+2")) == ([hers], [successors])
    assert not archive.problems("erase", address="a.test/anna", confirm=1)
    assert not archive.file(hers).exists() and archive.file(successors).exists()


@pytest.mark.parametrize("length", [-4, 3])
def test_a_hold_keeps_a_torn_copy(archive, length):
    data = queue_file(mail())[:length]
    envelope = {"source": "damaged", "key": "k", "time": NOON, **feed.readable_parties(data)}
    with store.session(archive.settings) as session:
        session.append([records.prepare("message", envelope, feed.crlf(data), "k@mail1")])
    hold(archive)
    assert "The hold 1 keeps 1" in archive.run("erase", before="2026-02-01").text


@pytest.mark.parametrize(("form", "name"), [("mbox", "messages.mbox"), ("eml", "messages/0000000099.eml")])
def test_the_owner_of_the_key_cannot_add_a_message_to_an_export(archive, form, name):
    archive.add()
    with tarfile.open(archive.run("export", "to-file", address=ANNA, format=form).details["file"]) as packed:
        packed.extractall(archive.folder)
    folder, key = archive.folder / "archive-export", heads.public_key(archive.settings)
    summary = json.loads(verifier.read_signed((folder / "export.txt").read_bytes(), key, ""))
    with (folder / name).open("ab") as file:
        file.write(b"From MAILER-DAEMON x\nSubject: never archived\n\nx\n\n")
    summary["files"][name] = chain.digest((folder / name).read_bytes())
    (folder / "export.txt").write_text(heads.sign(archive.settings, json.dumps(summary) + "\n"))
    with pytest.raises(verifier.Failure):
        verifier.verify(folder, key, archive.root / "heads")


@pytest.mark.parametrize("may_be_last_copies", [False, True])
def test_a_rebuild_leaves_no_file_of_an_interrupted_push(archive, monkeypatch, may_be_last_copies):
    archive.push()
    for _number in range(6):
        archive.add(mail(body="zebra"))
    with monkeypatch.context() as patch, pytest.raises(Problem):
        patch.setattr(second_copy.Mirror, "send_manifest", lambda *_arguments: open("/nonexistent"))  # noqa: SIM115
        archive.push()
    shutil.rmtree(archive.root)
    archive.root.mkdir()
    if may_be_last_copies:
        monkeypatch.setattr(second_copy, "COPY_WAIT_SECONDS", 0)
    creation.initialise(archive.settings)
    assert ("has 6 records" in archive.problems("check")) == may_be_last_copies
    assert not [path for path in archive.folder.glob("*/records/*/*") if b"zebra" in gzip.decompress(path.read_bytes())]
