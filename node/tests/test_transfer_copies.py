"""Which files of a mailbox's copy are replaced or deleted. tests/e2e/test_backup_contents.py has Dovecot's view."""

import os
from unittest import mock

import pytest

from ha_mail.transfer import collisions, store, transfer
from ha_mail.transfer.store import Folder, Message, Scripts

FIRST, SECOND, OTHER = Message("X", 1, "aa", 3, 1000), Message("X", 2, "aa", 3, 1000), Message("X", 3, "bb", 3, 1000)
TEXTS = {FIRST: b"one", SECOND: b"two", OTHER: b"six"}
# A line of a text may look like the metadata that follows it.
STORED = b"head\nGaa\n" + collisions.METADATA_MAGIC + b"Gaa\n" + collisions.METADATA_MAGIC + b"R3e8\nG%s\nV3\n\n"


def mailbox(texts):
    """A text of None stands for a message that is expunged between the listing and the reading."""
    return mock.Mock(
        messages=lambda: list(texts), texts=lambda wanted: [(one, texts[one]) for one in wanted if texts[one]]
    )


def contents(folder):
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.fixture(name="folder")
def fixture_folder(tmp_path):
    """The files of one folder. Those of its messages are hard links, as after a copy."""
    for name in ("folder", "source"):
        (tmp_path / name).mkdir()
    for message in TEXTS:
        (tmp_path / f"source/u.{message.uid}").write_bytes(STORED % message.guid.encode())
        os.link(tmp_path / f"source/u.{message.uid}", tmp_path / f"folder/u.{message.uid}")
    for name in ("dovecot.index.log", "dovecot.index.backup", "dovecot.index.cache"):
        (tmp_path / "folder" / name).write_bytes(b"index")
    return tmp_path / "folder"


def copy_in(folder):
    copy = mailbox(TEXTS)
    copy.names, copy.runner.rows.return_value = {"X": "INBOX"}, [[str(folder)]]
    return copy


@pytest.mark.parametrize(
    ("copied", "live", "wrong"),
    [
        pytest.param(TEXTS | {SECOND: b"one"}, TEXTS, [SECOND], id="the text of another"),
        pytest.param({SECOND._replace(size=9): b"a longer"}, {SECOND: b"two"}, [SECOND], id="the size of another"),
        pytest.param(TEXTS, TEXTS, [], id="equal"),
        pytest.param(TEXTS, TEXTS | {SECOND: b"two\r"}, [], id="dsync dropped a carriage return"),
        pytest.param(TEXTS, TEXTS | {SECOND: None}, [], id="the original is gone"),
        pytest.param(TEXTS, {SECOND._replace(guid="cc", size=9): b"a longer"}, [], id="its UID is another message"),
    ],
)
def test_a_message_is_repaired_only_if_its_original_is_there_and_differs(copied, live, wrong):
    assert collisions.miscopied(mailbox(copied), mailbox(live), []) == wrong


@pytest.mark.parametrize(("next_uid", "wrong"), [(2, [SECOND]), (3, [])])
def test_a_message_that_was_verified_is_left_alone(next_uid, wrong):
    verified = [Folder("INBOX", 1, next_uid, 1, 1, 1, "X")]
    assert collisions.miscopied(mailbox(TEXTS | {SECOND: b"one"}), mailbox(TEXTS), verified) == wrong


def test_a_repair_replaces_only_the_wrong_message_and_not_its_hard_links(folder):
    copy, before = copy_in(folder), contents(folder.parent)
    collisions.repair(copy, mailbox(TEXTS), [SECOND])
    copy.expunge.assert_called_once_with("X", {2: SECOND})
    after = contents(folder.parent)
    assert after.pop("folder/u.2").endswith(b"%016X\ntwo" % 3 + collisions.METADATA_MAGIC + b"R3e8\nV3\nGaa\n\n")
    del before["folder/u.2"], before["folder/dovecot.index.backup"]
    assert after == before


def test_a_label_replaces_only_the_guid_of_its_message_and_not_that_of_its_hard_links(folder):
    before = contents(folder.parent)
    collisions.store_labels(copy_in(folder), TEXTS)
    assert contents(folder.parent) == before
    collisions.store_labels(copy_in(folder), [FIRST, SECOND._replace(guid="cc", stored_guid="aa"), OTHER])
    del before["folder/dovecot.index.cache"]
    assert contents(folder.parent) == before | {"folder/u.2": STORED % b"cc"}


@pytest.fixture(name="copy")
def fixture_copy(tmp_path):
    """It has a message and two scripts, of which "old" is active."""
    (tmp_path / "mail").mkdir()
    (tmp_path / "mail/u.1").write_bytes(b"message")
    copy = store.Copy("anna@a.test", str(tmp_path))
    copy.set_scripts(Scripts({"old": b"stop;", "both": b"keep;"}, "old"))
    return copy


def test_deleted_and_deactivated_scripts_leave_a_copy_and_its_mail_stays(copy, tmp_path):
    copy.set_scripts(Scripts({"both": b"discard;"}, ""))
    assert contents(tmp_path) == {"mail/u.1": b"message", "sieve/both.sieve": b"discard;"}
    assert not os.path.lexists(tmp_path / store.ACTIVE_SCRIPT)


def test_unchanged_scripts_are_not_written_again(copy, tmp_path):
    os.utime(tmp_path / "sieve/old.sieve", (1, 1))
    copy.set_scripts(Scripts({"old": b"stop;", "both": b"keep;"}, "old"))
    assert (tmp_path / "sieve/old.sieve").stat().st_mtime == 1


def test_the_name_of_a_script_overwrites_nothing_outside_their_directory(copy, tmp_path):
    (tmp_path / "other.sieve").write_bytes(b"kept")
    with pytest.raises(ValueError, match="expected the name of a Sieve script"):
        copy.set_scripts(Scripts({"../other": b"stop;"}, ""))
    assert (tmp_path / "other.sieve").read_bytes() == b"kept"


def test_dsync_gets_no_log_from_which_to_repeat_the_deletion_of_a_folder(copy, tmp_path, monkeypatch):
    for name in ("dovecot.mailbox.log", "dovecot.mailbox.log.2", "dovecot.list.index.log"):
        (tmp_path / "mail" / name).touch()
    seen = []
    monkeypatch.setattr(copy, "dsync", lambda *_: seen.extend(contents(tmp_path / "mail")) or mock.Mock(returncode=0))
    transfer.send(copy, mock.Mock())
    assert sorted(seen) == ["dovecot.list.index.log", "u.1"]
