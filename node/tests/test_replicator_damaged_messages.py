"""A damaged message file is noticed in every transfer, and never replaces an intact one."""

# ruff: noqa: F811  (the fixtures are imported)

import os
import types
from unittest import mock

import pytest
from replicator_copies import NAME, Copy
from replicator_fixtures import M1, M2, M3, flip, pair, quick, trio  # noqa: F401 - fixtures

from ha_mail.store.replicator import disk, message, observe, transfer
from ha_mail.store.replicator.mailbox import Store
from ha_mail.store.replicator.primary import Primary
from ha_mail.store.replicator.replica import Replica


def content(copy, uid=1, folder="INBOX"):
    return disk.read(copy.home.message(folder, uid))


def rot(copy, uid=1, folder="INBOX", bit=0):
    flip(copy.home.message(folder, uid), content(copy, uid, folder).index(b"\n\ntext") + 2, bit)


def lose_catalog(copy):
    copy.restart()
    for suffix in ("", "-wal", "-shm"):
        disk.remove(f"{copy.home.state}/catalog.sqlite{suffix}")


def test_a_refill_takes_a_changed_message_from_the_additional_copy(trio, tmp_path):
    primary, _replica, additional = trio
    good, refilled = content(primary), Copy(tmp_path, "new")
    primary.others = [refilled, additional]
    rot(primary)
    primary.sync(refilled)
    assert content(primary) == content(refilled) == content(additional) == good


def test_the_scrub_asks_every_copy_before_it_adopts_a_change(trio):
    primary, replica, additional = trio
    good = content(primary)
    rot(primary)
    rot(replica)
    assert primary.scrub(replica, additional) == []
    assert [content(copy) for copy in trio] == [good] * 3


def test_a_copy_that_is_behind_repairs_a_message_that_was_moved_since(trio):
    primary, replica, _additional = trio
    good = content(primary)
    primary.move("INBOX", 1, "Archive")
    primary.sync(replica)
    for copy in (primary, replica):
        rot(copy, folder="Archive")
    assert primary.scrub(replica) == []
    assert content(primary, folder="Archive") == content(replica, folder="Archive") == good


@pytest.mark.parametrize("refill", [False, True])
def test_while_a_copy_is_down_nothing_is_adopted_or_overwritten_and_nothing_is_held_back(trio, tmp_path, refill):
    primary, replica, additional = trio
    good, additional.is_down = content(primary), True
    rot(primary)
    rot(replica, bit=1)
    theirs = content(primary if refill else replica)
    if refill:
        replica = primary.others[0] = Copy(tmp_path, "new")
    primary.append("INBOX", M2)
    assert len(primary.scrub(replica)) == 1
    assert replica.guids() == [M1, M2] and content(replica) == theirs
    additional.is_down = False
    assert primary.scrub(replica, additional) == []
    assert content(primary) == content(replica) == content(additional) == good


def test_a_message_that_no_copy_has_intact_is_reported_once_and_stays(trio):
    primary, *others = trio
    for copy in trio:
        rot(copy)
    primary.append("INBOX", M2)
    assert len(primary.scrub(*others)) == 1
    assert primary.scrub(*others) == []
    assert [copy.guids() for copy in trio] == [[M1, M2]] * 3


def test_after_the_loss_of_the_catalog_the_checksum_of_the_replica_counts(pair):
    primary, replica = pair
    good = content(primary)
    lose_catalog(primary)
    rot(primary)
    assert primary.open().scrub(replica) == []
    assert content(primary) == content(replica) == good


def test_a_damaged_checksum_in_the_catalog_loses_nothing(pair):
    primary, replica = pair
    primary.mailbox.catalog.database.execute("UPDATE messages SET checksum = checksum + 1")
    assert primary.scrub(replica) == []
    assert primary.mailbox.catalog.rows("1") == replica.mailbox.catalog.rows("1")


def damaging(operation, times):
    """A network that flips a bit in the text of messages."""

    def network(name, contents):
        if name != operation or not times or not any(b"\n\ntext" in part for part in contents):
            return contents
        times.pop()
        return [part.replace(b"\n\ntext", b"\n\ntexu") for part in contents]

    return network


@pytest.mark.parametrize("operation", ["apply", "extend", "stage", "fetch"])
def test_a_transfer_that_arrives_damaged_is_repeated(pair, operation):
    former, successor = pair
    uid = former.append("INBOX", M2, body=b"text" * (500_000 if operation == "stage" else 1))
    good, times = content(former, uid), [1]
    primary, replica = (successor.open("second"), former) if operation == "fetch" else pair
    primary.network = damaging(operation, times)
    primary.sync(replica, named=primary.named("INBOX") if operation == "extend" else None)
    assert not times
    assert [content(copy, max(copy.contents()["INBOX"])) for copy in pair] == [good] * 2


def test_a_file_without_a_checksum_does_not_arrive_damaged(pair, tmp_path):
    primary, refilled = pair[0], Copy(tmp_path, "new")
    lose_catalog(primary)
    primary.network = damaging("stage", [1])
    primary.open().sync(refilled)
    assert content(refilled) == content(primary)


def test_a_damaged_download_does_not_count_as_a_damaged_copy(pair):
    primary, replica = pair
    good = content(primary)
    rot(primary)
    primary.network = damaging("fetch", [1] * 100)
    with pytest.raises(observe.Busy, match="another checksum"):
        primary.scrub(replica)
    primary.network = damaging("fetch", [])
    assert primary.scrub(replica) == [] and content(primary) == content(replica) == good


def test_the_replica_refuses_a_changed_message_from_a_primary_of_the_previous_release(pair):
    primary, replica = pair
    name = f"{M1}.{message.read(primary.home.message('INBOX', 1)).checksum}"
    rot(primary)
    receiver = Replica(replica.mailbox, "a", lambda: None)
    with pytest.raises(transfer.DamagedTransfer):
        receiver.handle("stage", {"pieces": [(name, 0, True)]}, [content(primary)])
    assert os.listdir(receiver.incoming.directory) == []


def test_a_salvage_takes_no_changed_file_and_keeps_it(pair):
    former, successor = pair
    uid = former.append("INBOX", M2)
    former.append("INBOX", M3)
    former.observe()
    rot(former, uid)
    successor.open("second")
    assert len(successor.scrub(former)) == len(successor.scrub(former)) == 1
    assert successor.guids() == [M1, M3]
    assert [name for name in disk.names(f"{former.home.state}/removed") if name.endswith(".unreadable")]


def test_a_changed_file_that_the_former_primary_moved_does_not_replace_the_intact_one(pair):
    former, successor = pair
    good = content(former)
    rot(former)
    former.move("INBOX", 1, "Archive")
    assert successor.open("second").scrub(former) == []
    assert [content(copy, max(copy.contents()["Archive"]), "Archive") for copy in pair] == [good] * 2


def test_a_lost_file_requests_one_replay_of_its_mailbox(pair):
    own, replica = pair
    node = Primary.__new__(Primary)
    node.store, node.counters, node.replays, node.links = Store(own.root), mock.Mock(), mock.Mock(), {"b": None}
    node._prepare, node.targets = lambda *_arguments: None, lambda _seat: []
    node.call = lambda _link, _mailbox, _seat, request: own.calling(replica)(*request)
    node.sessions = types.SimpleNamespace(end_mailbox=lambda _mailbox: None)
    for requests, uid in ((1, 1), (2, own.append("INBOX", M2))):
        own.sync(replica)
        for copy in pair:
            os.truncate(copy.home.message("INBOX", uid), 60)
        own.restart()
        for _scrub in range(3):
            with node.syncing(NAME, "seat01", "b") as sync:
                sync.scrub(lambda _size: None)
            assert sync.lost
        assert [call.args[1:] for call in node.replays.add.call_args_list] == [("seat01", 0, NAME)] * requests
        sync.mailbox.close()
        node.store = Store(own.root)


@pytest.mark.parametrize("target", ["Archive", "Work"])
def test_imported_messages_with_one_guid_keep_their_texts_when_they_are_moved_together(pair, target):
    primary, replica = pair
    texts = [b"first text", b"second text"]
    uids = [primary.append("Imported", M2, body=text) for text in texts]
    primary.sync(replica)
    for uid in uids:
        primary.move("Imported", uid, target)
    assert primary.scrub(replica) == []
    for copy in pair:
        assert all(text in disk.read(copy.home.message(target, uid)) for uid, text in enumerate(texts, 1))
