"""Syncs of writes for which Dovecot named the folder."""

import os
from unittest import mock

import pytest
from replicator_copies import Copy

from ha_mail.store.replicator import disk, index
from ha_mail.store.replicator.home import Home
from ha_mail.store.replicator.mailbox import sync_token
from ha_mail.store.replicator.replica import Replica
from ha_mail.store.replicator.sync_queue import SyncQueue


@pytest.fixture
def pair(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "fsync", lambda _descriptor: None)
    monkeypatch.setattr(os, "fdatasync", lambda _descriptor: None)
    primary, replica = Copy(tmp_path, "a").open("first"), Copy(tmp_path, "b")
    for name in ("INBOX", "Archive"):
        primary.append(name)
    primary.sync(replica)
    return primary, replica


def sync(primary, replica, *names):
    """Returns the requests."""
    primary.requests.clear()
    primary.sync(replica, named=primary.named(*names))
    return [operation for operation, _size in primary.requests]


def look_equal(primary, replica):
    return sync_token(primary.home, replica.node) == sync_token(replica.home, primary.node) is not None


def test_appends_and_copies_need_no_scan_and_leave_nothing_for_the_sweep_or_a_handover(pair):
    primary, replica = pair
    for write, requests in (
        (lambda: primary.append("INBOX"), ["extend"]),
        (lambda: primary.copy("Archive", 1, "INBOX"), ["extend"]),
        (lambda: primary.append("INBOX", body=bytes(2 << 20)), ["extend", "stage", "extend"]),
        (lambda: os.utime(primary.home.folder("INBOX"), (1, 1)), []),
    ):
        write()
        primary.restart()
        replica.restart()
        with mock.patch.object(Home, "scan", side_effect=AssertionError):
            assert sync(primary, replica, "INBOX") == requests
        assert replica.contents() == primary.contents() and look_equal(primary, replica)
    primary.mailbox.set_served(False)
    replica.open("first").append("Archive")
    assert sync(replica, primary, "Archive") == ["apply"]
    assert replica.contents() == primary.contents()


def test_the_work_in_the_catalog_does_not_grow_with_the_folders(pair):
    primary, replica = pair

    def steps():
        count = []
        primary.append("INBOX")
        for copy in pair:
            copy.mailbox.catalog.database.set_progress_handler(lambda: count.append(1), 1)
        sync(primary, replica, "INBOX")
        return len(count)

    few = steps()
    for number in range(100):
        primary.create(f"f{number}")
    primary.sync(replica)
    assert steps() < few + 100


@pytest.mark.parametrize("side", [0, 1])
def test_the_sweep_still_finds_a_change_in_another_folder(pair, side):
    primary, replica = pair
    os.unlink(pair[side].home.message("Archive", 1))
    os.utime(pair[side].home.folder("Archive"), (1, 1))  # file times are coarse
    primary.append("INBOX")
    assert sync(primary, replica, "INBOX") == ["extend"]
    assert not look_equal(primary, replica)


def test_an_expunge_takes_the_copy_of_its_move_along(pair):
    primary, replica = pair
    primary.move("INBOX", 1, "Archive")
    with mock.patch.object(Home, "scan", side_effect=OSError), pytest.raises(OSError):
        sync(primary, replica, "INBOX")
    assert not primary.mailbox.catalog.tombstones(), "a tombstone without the copy could reach another peer"
    assert sync(primary, replica, "INBOX") == ["apply"]
    assert replica.contents() == primary.contents()


@pytest.mark.parametrize(
    "change",
    [
        lambda copy: copy.append("Archive"),
        lambda copy: copy.expunge("Archive", 1),
        lambda copy: copy.delete("Archive"),
        lambda copy: copy.home.rename_folder("Archive", "Other"),
        lambda copy: copy.home.write_file("sieve/a.sieve", b"keep;"),
    ],
)
def test_what_the_sync_to_another_peer_has_found_is_sent_too(pair, change):
    primary, replica = pair
    change(primary)
    primary.observe()
    primary.append("INBOX")
    sync(primary, replica, "INBOX")
    assert replica.contents() == primary.contents() and look_equal(primary, replica)
    assert replica.home.scan().files.keys() == primary.home.scan().files.keys()


def test_a_new_folder_and_one_that_took_the_name_of_another_are_found(pair):
    primary, replica = pair
    primary.append("New")
    assert sync(primary, replica, "New") == ["apply"]
    primary.append("New")
    named = primary.named("New")
    primary.home.rename_folder("New", "Renamed")
    primary.home.rename_folder("Archive", "New")
    primary.sync(replica, named=named)
    assert replica.contents() == primary.contents()


def test_a_replica_whose_named_folder_is_damaged_is_compared(pair):
    primary, replica = pair
    disk.write(f"{replica.home.folder('INBOX')}/{index.LOG}", bytes(500))
    primary.append("INBOX")
    assert "describe" in sync(primary, replica, "INBOX")
    assert replica.contents() == primary.contents()


def test_a_replica_that_served_hands_in_its_other_folders(pair):
    primary, replica = pair
    replica.mailbox.set_served(True)
    replica.append("Archive")
    primary.append("INBOX")
    sync(primary, replica, "INBOX")
    assert len(primary.guids("Archive")) == 2 and replica.contents() == primary.contents()


def test_a_peer_of_the_previous_release_gets_all_folders(pair, monkeypatch):
    primary, replica = pair
    apply = Replica.apply
    monkeypatch.setattr(Replica, "apply", lambda *request: ({"kept": apply(*request)[0]["kept"]}, []))
    primary.append("INBOX")
    primary.sync(replica)
    primary.append("INBOX")
    assert sync(primary, replica, "INBOX") == ["apply"]


def test_a_job_has_names_only_if_all_its_changes_had_one_and_it_has_not_failed():
    one, two = frozenset({("A", 1)}), frozenset({("B", 2)})
    for reports, expected in (([one, two], one | two), ([one, None, two], None), ([None, one], None)):
        queue = SyncQueue(1)
        for named in reports:
            queue.add("m", "s", named=named)
        job = queue.take({"s"}, 0)
        assert job.named == expected
        queue.add("m", "s", named=frozenset({("C", 3)}))
        queue.retry(job, 0)
        assert queue.take({"s"}, 0).named is None
