"""What an unplanned promotion does to a mailbox: its UIDs jump to a block of the holder, and the jump is a delta."""

# ruff: noqa: F811  (the fixtures are imported)

import itertools
import json
import os
import random
import shutil
import types

import pytest
from replicator_copies import Copy
from replicator_fixtures import M1, M2, pair, quick  # noqa: F401 - fixtures

from ha_mail.store.replicator import election, index, index_writer, uid_blocks
from ha_mail.store.replicator.election import Inputs, Role, State, View
from ha_mail.store.replicator.seat_store import SeatStore


def offset(promotions, block):
    return uid_blocks.Promotion("s1", "floor", promotions, block).offset


def operations(copy):
    return [operation for operation, _size in copy.requests]


@pytest.mark.parametrize("later_count", [1, 2])
def test_two_holders_that_are_promoted_in_turn_without_a_sync_give_out_different_uids(pair, later_count):
    a, b = pair
    first = {b.open("second", 1).append("INBOX") for _ in range(143)}
    second = {a.open("third", later_count).append("INBOX") for _ in range(143)}
    assert not first & second
    assert later_count == 1 or min(second) > max(first), "with the count of a witness the UIDs ascend"


def test_a_holder_that_was_rolled_back_does_not_return_to_its_block(pair, tmp_path):
    _a, b = pair
    b.restart()
    shutil.copytree(b.root, tmp_path / "snapshot")
    given = b.open("second", 1).append("INBOX")
    shutil.rmtree(b.root)
    os.rename(tmp_path / "snapshot", b.root)
    b.restart()
    assert b.open("third", 2).append("INBOX") > given + uid_blocks.GAP


@pytest.mark.parametrize("seed", range(20))
def test_no_order_of_promotions_and_syncs_reuses_a_uid(seed):
    chance, next_uids, given = random.Random(seed), [1] * 4, []
    for _promotion in range(200):
        holder = chance.randrange(4)
        start = uid_blocks.jump(next_uids[holder], offset(chance.randrange(100), holder))
        assert start >= next_uids[holder] + uid_blocks.GAP
        next_uids[holder] = start + chance.randrange(uid_blocks.GAP)
        given.append((start, next_uids[holder]))
        other = chance.randrange(4)
        next_uids[other] = max(next_uids[other], next_uids[holder])
    given.sort()
    assert all(end <= following for (_, end), (following, _) in itertools.pairwise(given))


def test_a_promotion_every_day_takes_seventy_years_to_use_up_the_uids():
    next_uid = 1
    for day in range(70 * 365):
        next_uid = uid_blocks.jump(next_uid, offset(day, day % 4)) + 1000
    assert next_uid < uid_blocks.HIGHEST_JUMP


def test_near_the_highest_uid_a_folder_gets_a_new_uidvalidity_instead(pair):
    a, _b = pair
    with index_writer.locked(a.home.folder("INBOX")) as locked:
        locked.commit(index_writer.set_next_uid(uid_blocks.HIGHEST_JUMP))
    before = index.read(a.home.folder("INBOX"))
    after = index.read(a.open("second", 1).home.folder("INBOX"))
    assert after.next_uid == before.next_uid and after.uidvalidity > before.uidvalidity


def test_the_four_holders_of_two_sites_have_four_blocks():
    sites = (["mail1", "mail2", "mail3"], ["b1", "b2"])
    blocks = {
        uid_blocks.block_of(node, own[:2], [name for name in own if name != node], other)
        for own, other in (sites, sites[::-1])
        for node in own[:2]
    }
    assert blocks == {0, 1, 2, 3}


def test_the_count_survives_the_loss_of_the_mail_disk_and_the_previous_release_reads_the_files(tmp_path):
    settings = types.SimpleNamespace(root=f"{tmp_path}/mail", state=str(tmp_path), seats={"s1": ["a", "b"]})
    store, states = SeatStore(settings, "disk"), {"s1": State(epoch=(5, "a"), promotions=7)}
    store.save(states)
    store.save_epochs(states)
    stored = json.loads((tmp_path / "mail/.replication/seats.json").read_text())
    assert sorted(stored["seats"]["s1"]) == ["complete_until", "epoch", "filled", "floor", "own"]
    shutil.rmtree(settings.root)
    assert SeatStore(settings, "new disk").load()["s1"].promotions == 7


def test_a_promotion_that_a_rollback_hid_and_the_primary_missed_does_not_keep_its_row(tmp_path):
    settings = types.SimpleNamespace(root=f"{tmp_path}/mail", state=str(tmp_path), seats={"s1": ["a", "b"]})
    store = SeatStore(settings, "disk")
    store.save({"s1": State(epoch=(5, "a"), floor="5.a", promotions=1)})
    store.save_epochs({"s1": State(epoch=(6, "b"), floor="6.b", promotions=2)})
    resumed = State(role=Role.PRIMARY, epoch=(7, "a"), floor="5.a", promotions=1)
    inputs = Inputs("b", ("a", "b"), 10, 10, {"a": View(resumed)})
    assert election.step(store.load()["s1"], inputs).promotions == 3


def test_the_jump_and_a_delivery_reach_the_former_primary_without_a_comparison(pair):
    a, b = pair
    b.open("second", 1).append("INBOX", M2)
    b.sync(a)
    assert operations(b) == ["apply"]
    assert a.contents() == b.contents() and not a.mailbox.served
    assert index.read(a.home.folder("INBOX")) == index.read(b.home.folder("INBOX"))


def test_a_former_primary_with_a_last_change_refuses_the_delta_and_is_salvaged(pair):
    a, b = pair
    a.append("INBOX", M2)
    b.open("second", 1).sync(a)
    assert "describe" in operations(b)
    assert a.guids() == b.guids() == [M1, M2]


def test_a_copy_that_has_changed_since_its_last_sync_is_compared(pair):
    a, b = pair
    b.append("INBOX", M2)
    b.open("second", 1).sync(a)
    assert operations(b)[0] == "describe"
    assert a.guids() == b.guids() == [M1, M2]


def test_an_additional_copy_is_compared(pair, tmp_path):
    a, b = pair
    extra = Copy(tmp_path, "c")
    a.append("INBOX", M2)
    a.sync(extra)
    b.open("second", 1).sync(extra)
    assert extra.guids() == b.guids() == [M1, M2]
