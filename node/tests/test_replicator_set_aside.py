"""Message files that cannot be read, and what the scrub and its purge do with them."""

# ruff: noqa: F811  (the fixtures are imported)

import os
import pathlib
import shutil
import struct
import time

import pytest
from replicator_fixtures import M1, M2, M3, give_bad_sector, pair, quick  # noqa: F401

from ha_mail.store.replicator import disk, index, index_writer, scrub


def full_scrub(primary, other, expire=False):
    """As scrubber._scrub; with expire, as if 35 days had passed."""
    syncing = primary.syncing(other)
    syncing.scrub(lambda _size: None)
    for copy in (other, primary):
        scrub.purge(copy.mailbox, time.time() + 1 if expire else time.time() - scrub.RETENTION_SECONDS)
    return syncing.lost


def files_with(guid, *copies):
    return [
        str(path)
        for copy in copies
        for path in pathlib.Path(copy.home.path).rglob("*u.*")
        if path.is_file() and f"Subject: {guid}".encode() in path.read_bytes()
    ]


def set_aside(copy):
    return [name for name in disk.names(f"{copy.home.state}/removed") if name.endswith((".unreadable", ".torn"))]


@pytest.mark.parametrize("offset", [0, 50_000])
def test_the_last_copy_of_a_message_does_not_expire_while_it_is_unreadable(pair, monkeypatch, offset):
    former, successor = pair
    path = former.home.message("INBOX", former.append("INBOX", M2, body=b"x" * 100_000))
    former.observe()
    with monkeypatch.context() as patch:
        give_bad_sector(patch, path, offset)
        successor.open("second").sync(former)
        scrub.purge(former.mailbox, time.time() + 1)
    successor.syncing(former).scrub(lambda _size: None)
    assert former.guids() == successor.guids() == [M1, M2]


@pytest.mark.parametrize("deleted", [False, True])
def test_an_unreadable_file_is_deleted_once_its_message_was_replayed(pair, monkeypatch, deleted):
    former, successor = pair
    path = former.home.message("INBOX", former.append("INBOX", M2, queue_id="4Q"))
    former.observe()
    give_bad_sector(monkeypatch, path, 0)
    successor.open("second").sync(former)
    assert set_aside(former)
    uid = successor.append("INBOX", M3, queue_id="4Q")
    successor.observe()
    if deleted:
        successor.expunge("INBOX", uid)
    successor.sync(former)
    scrub.purge(former.mailbox, time.time() + 1)
    assert not set_aside(former)


@pytest.mark.parametrize("observed", [False, True])
def test_a_truncated_file_that_no_other_copy_has_does_not_expire(pair, tmp_path, observed):
    former, successor = pair
    path = former.home.message("INBOX", former.append("INBOX", M2, body=b"x" * 1000))
    if observed:
        former.observe()
    os.truncate(path, 500)
    successor.open("second").sync(former)
    full_scrub(successor, former, expire=True)
    assert files_with(M2, former)
    retired = tmp_path / ".replication/retired"
    retired.mkdir(parents=True)
    os.rename(former.home.path, retired / "1.former")
    os.rename(successor.home.path, retired / "1.successor")
    scrub.purge_retired(str(tmp_path), time.time())
    assert os.listdir(retired) == ["1.former"]


@pytest.mark.parametrize("damage", ["read error", "torn"])
def test_the_last_copy_on_the_primary_does_not_expire(pair, monkeypatch, damage):
    primary, replica = pair
    path = primary.home.message("INBOX", primary.append("INBOX", M2, body=b"x" * 100_000))
    primary.observe()
    with monkeypatch.context() as patch:
        if damage == "read error":
            give_bad_sector(patch, path)
        else:
            os.truncate(path, 90_000)
        primary.sync(replica)
        assert full_scrub(primary, replica, expire=True)
    assert files_with(M2, *pair)
    if damage == "read error":
        assert full_scrub(primary, replica) == []
        assert primary.guids() == replica.guids() == [M1, M2]


@pytest.mark.parametrize("deleted_from", [(), ("INBOX",), ("INBOX", "Archive")])
def test_the_second_sieve_file_of_a_delivery_returns(pair, monkeypatch, deleted_from):
    former, successor = pair
    former.create("Archive")
    if "Archive" in deleted_from:
        former.append("Archive", "4" * 32)  # an unrelated message
    former.sync(successor)
    former.append("INBOX", M2, queue_id="4Q")
    path = former.home.message("Archive", former.append("Archive", M3, queue_id="4Q"))
    successor.open("second")
    with monkeypatch.context() as patch:
        give_bad_sector(patch, path, 0)
        successor.sync(former)
        assert full_scrub(successor, former) and set_aside(former)
    for folder in deleted_from:
        successor.expunge(folder, max(successor.contents()[folder]))
    assert full_scrub(successor, former) == []
    assert successor.guids("Archive") == [M3]


def test_a_substitute_does_not_inherit_deleted(pair, monkeypatch):
    former, successor = pair
    uid = former.append("INBOX", M2, body=b"x" * 100_000)
    former.create("Archive")
    former.sync(successor)
    former.copy("INBOX", uid, "Archive")
    former.observe()
    give_bad_sector(monkeypatch, former.home.message("Archive", 1))
    successor.open("second")
    with index_writer.locked(successor.home.folder("INBOX")) as locked:  # STORE +FLAGS \Deleted on the source
        locked.commit(index_writer._record(index.FLAG_UPDATE, struct.pack("<IIBB2x", uid, uid, 4, 0)))
    successor.sync(former)
    assert list(index.read(successor.home.folder("Archive")).flags.values()) == [0]


def test_every_scrub_reports_a_torn_message_that_the_catalog_knew(pair):
    former, successor = pair
    path = former.home.message("INBOX", former.append("INBOX", M2, queue_id="4Q", body=b"x" * 1000))
    former.observe()
    os.truncate(path, 500)
    successor.open("second").sync(former)
    assert set_aside(former)
    assert full_scrub(successor, former)


def test_the_tombstone_of_a_move_whose_target_was_lost_does_not_delete_the_last_copy(pair, monkeypatch):
    former, successor = pair
    path = former.home.message("INBOX", former.append("INBOX", M2, queue_id="4Q"))
    former.observe()
    with monkeypatch.context() as patch:
        give_bad_sector(patch, path, 0)
        successor.open("second").sync(former)
        uid = successor.append("INBOX", M3, queue_id="4Q")
        successor.observe()
        successor.move("INBOX", uid, "Archive")
        os.unlink(successor.home.message("Archive", 1))
        assert full_scrub(successor, former)
    assert files_with(M2, *pair) + files_with(M3, *pair)


@pytest.mark.parametrize("action", ["delete", "move"])
@pytest.mark.parametrize("where", ["former", "primary"])
def test_a_file_that_becomes_readable_does_not_revive_its_deleted_replay(pair, monkeypatch, action, where):
    first, second = pair
    path = first.home.message("INBOX", first.append("INBOX", M2, queue_id="4Q"))
    primary, replica = (second.open("second"), first) if where == "former" else (first, second)
    with monkeypatch.context() as patch:
        give_bad_sector(patch, path, 0)
        primary.sync(replica)
        primary.sync(replica, compare=True)
        uid = primary.append("INBOX", M3, queue_id="4Q")  # journal replay
        primary.sync(replica)
        if action == "delete":
            primary.expunge("INBOX", uid)
        else:
            primary.move("INBOX", uid, "Archive")
        primary.sync(replica)
    full_scrub(primary, replica)
    assert primary.guids() == ([M1] if action == "delete" else [M1, M3])


def truncate_on_both(primary, replica, folder, uid):
    for copy in (primary, replica):
        os.truncate(copy.home.message(folder, uid), 100)
    assert full_scrub(primary, replica)


@pytest.mark.parametrize("case", ["control", "other folder, deleted", "same folder, deleted before a scrub", "sieve"])
def test_a_restored_message_is_no_longer_reported_as_lost(pair, monkeypatch, case):
    monkeypatch.setattr("ha_mail.store.replicator.set_aside.CLOCK_MARGIN_SECONDS", 0)  # in place of a day's wait
    primary, replica = pair
    if case == "sieve":
        primary.append("INBOX", "0" * 31 + "1", queue_id="4Q")
    queue_id = "4Q" if case == "sieve" else ""
    uid = primary.append("Work", M2, queue_id=queue_id)
    primary.sync(replica)
    truncate_on_both(primary, replica, "Work", uid)
    folder = "Restored 2026/Work" if case.startswith("other") else "Work"
    uid = primary.append(folder, M2, queue_id=queue_id)
    os.utime(primary.home.message(folder, uid), (time.time() + 86400,) * 2)  # the restore is a day later
    primary.sync(replica)
    if case.startswith("other"):
        assert full_scrub(primary, replica, expire=True) == []
    if "deleted" in case:
        primary.expunge(folder, uid)
        primary.sync(replica)
    full_scrub(primary, replica, expire=True)
    assert full_scrub(primary, replica, expire=True) == []


def test_an_unreadable_second_sieve_file_on_the_primary_does_not_expire(pair, monkeypatch):
    primary, replica = pair
    primary.append("INBOX", M3, queue_id="4Q")
    path = primary.home.message("Work", primary.append("Work", M2, queue_id="4Q", body=b"x" * 100_000))
    with monkeypatch.context() as patch:
        give_bad_sector(patch, path)
        primary.sync(replica)
        full_scrub(primary, replica, expire=True)
    assert files_with(M2, primary, replica)


def test_an_unreadable_stray_of_a_replicated_message_is_not_reported(pair, monkeypatch):
    primary, replica = pair
    uid = primary.append("INBOX", M2)
    path = replica.home.message("INBOX", uid)  # apply was cut between the link and the index
    shutil.copyfile(primary.home.message("INBOX", uid), path)
    give_bad_sector(monkeypatch, path, 0)
    primary.sync(replica)
    assert primary.guids() == replica.guids() == [M1, M2]
    full_scrub(primary, replica, expire=True)
    assert full_scrub(primary, replica, expire=True) == []


def test_a_move_just_before_a_read_error_is_no_deletion(pair, monkeypatch):
    primary, replica = pair
    uid = primary.append("INBOX", M2, body=b"x" * 100_000)
    primary.observe()
    primary.move("INBOX", uid, "Archive")
    primary.observe()
    with monkeypatch.context() as patch:
        give_bad_sector(patch, primary.home.message("Archive", 1))
        primary.sync(replica)
        assert full_scrub(primary, replica, expire=True)
    full_scrub(primary, replica)
    assert primary.guids("Archive") == [M2]


@pytest.mark.parametrize("replayed_to", ["", "INBOX", "Work"])
def test_a_new_file_with_a_readable_header_keeps_its_id_and_flags(pair, monkeypatch, replayed_to):
    primary, replica = pair
    uid = primary.append("INBOX", M2, queue_id="4Q", flags=10, keywords=["Tax"], body=b"x" * 100_000)
    with monkeypatch.context() as patch:
        give_bad_sector(patch, primary.home.message("INBOX", uid))
        primary.sync(replica)
        if replayed_to:
            primary.append(replayed_to, M3, queue_id="4Q")
        full_scrub(primary, replica)
        assert bool(full_scrub(primary, replica)) != bool(replayed_to)
    full_scrub(primary, replica)
    assert primary.guids() == [M1, M3 if replayed_to else M2]
    if not replayed_to:
        state, uid = index.read(primary.home.folder("INBOX")), max(primary.contents()["INBOX"])
        assert (state.flags[uid], state.keywords_of(uid)) == (10, ["Tax"])


def test_an_unreadable_file_that_only_the_replica_had_does_not_expire(pair, monkeypatch):
    primary, replica = pair
    path = replica.home.message("INBOX", replica.append("INBOX", M2))
    primary.append("INBOX", M3)
    with monkeypatch.context() as patch:
        give_bad_sector(patch, path, 0)
        primary.sync(replica)
        full_scrub(primary, replica, expire=True)
    assert files_with(M2, *pair)
