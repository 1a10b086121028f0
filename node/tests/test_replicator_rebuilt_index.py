"""Users keep working in a folder whose index Dovecot has rebuilt while the replica is down."""

# ruff: noqa: F811  (the fixtures are imported)

import os
import struct

import pytest
from replicator_fixtures import M1, M2, M3, pair, quick  # noqa: F401 - fixtures

from ha_mail.store.replicator import disk, index, index_check, index_writer

ANSWERED, FLAGGED, SEEN = 1, 2, 8


def log_of(copy):
    return f"{copy.home.folder('INBOX')}/{index.LOG}"


def change_flags(copy, uid, add=0, remove=0):
    with index_writer.locked(copy.home.folder("INBOX")) as locked:
        locked.commit(index_writer._record(index.FLAG_UPDATE, struct.pack("<IIBB2x", uid, uid, add, remove)))


def flags_of(copy):
    return {guid: flags for guid, flags, _keywords in copy.view()["INBOX"][2].values()}


def rebuild(copy, damaged=False, guid=None):
    """As Dovecot 2.4.1. If it meets damage, it uses two sequence numbers, and loses the flags and UIDNEXT."""
    state, old = index.read(copy.home.folder("INBOX")), disk.read(log_of(copy))
    records = index_writer.append([(uid, 0 if damaged else flags, []) for uid, flags in state.flags.items()])
    records += b"" if damaged else index_writer.set_next_uid(state.next_uid)
    guid = guid or state.guid
    log = bytearray(index_writer.new_log(guid, state.uidvalidity, records))
    struct.pack_into("<I12xQ", log, 8, state.position.sequence + 1 + damaged, index.highest_modseq(old))
    struct.pack_into("<I", log, log.index(bytes.fromhex(guid)) - 4, state.rebuilds + 1)
    disk.write(log_of(copy), bytes(log))


@pytest.fixture
def flagged(pair):
    primary, replica = pair
    change_flags(primary, 1, add=SEEN)
    primary.append("INBOX", M2, flags=FLAGGED)
    primary.sync(replica)
    return pair


@pytest.mark.parametrize("fails_over", [False, True])
@pytest.mark.parametrize("observed", [False, True])
@pytest.mark.parametrize("how", [{}, {"damaged": True}, {"damaged": True, "guid": "ab" * 16}], ids=str)
def test_expunges_and_moves_after_a_rebuild_last(flagged, how, observed, fails_over):
    primary, replica = flagged
    primary.append("Archive", M3)
    primary.sync(replica)
    rebuild(primary, **how)
    primary.expunge("INBOX", 1)
    primary.move("INBOX", 2, "Archive")
    primary.move("Archive", 1, "INBOX")
    if observed:
        primary.observe()
        primary.restart()
    if fails_over:
        replica.open("second").sync(primary)
    else:
        primary.sync(replica)
    assert primary.view() == replica.view()
    assert (replica.guids("INBOX"), replica.guids("Archive")) == ([M3], [M2])


def test_a_delivery_after_a_rebuild_gets_its_id_and_its_tombstone(flagged):
    primary, _replica = flagged
    rebuild(primary)
    uid = primary.append("INBOX", M3, queue_id="4Abc")
    primary.observe()
    (row,) = primary.mailbox.catalog.rows("guid = ?", M3)
    assert "4Abc" in row.delivery
    primary.expunge("INBOX", uid)
    primary.observe()
    assert primary.mailbox.catalog.has_tombstone(row.delivery)


def test_a_message_that_is_moved_back_under_its_old_uid_survives(flagged):
    primary, replica = flagged
    primary.move("INBOX", 2, "Archive")
    primary.sync(replica)
    rebuild(primary, damaged=True)
    primary.move("Archive", 1, "INBOX")
    assert primary.contents()["INBOX"][2] == M2
    primary.sync(replica)
    assert primary.view() == replica.view() and replica.guids() == replica.guids("INBOX") == [M1, M2]
    assert 2 not in replica.contents()["INBOX"]


def test_a_rebuilt_folder_can_be_renamed(flagged):
    primary, replica = flagged
    rebuild(primary, damaged=True)
    primary.observe()
    primary.home.rename_folder("INBOX", "Old")
    primary.sync(replica)
    assert primary.view() == replica.view()
    assert replica.view()["Old"][2] == {1: (M1, SEEN, ["$Label1"]), 2: (M2, FLAGGED, [])}


@pytest.mark.parametrize("observed", [False, True])
@pytest.mark.parametrize(
    ("damaged", "expected"),
    [(None, {M1: 0, M2: FLAGGED | ANSWERED}), (0, {M1: SEEN, M2: ANSWERED}), (1, {M1: SEEN, M2: FLAGGED})],
)
def test_a_second_rebuild_keeps_the_flags_that_any_copy_has(flagged, observed, damaged, expected):
    primary, replica = flagged
    rebuild(primary, damaged == 0)
    if observed:
        primary.observe()
    change_flags(primary, 1, remove=SEEN)
    change_flags(primary, 2, add=ANSWERED)
    rebuild(primary, damaged == 1)
    primary.sync(replica)
    assert flags_of(primary) == flags_of(replica) == expected


@pytest.mark.parametrize("damaged", [False, True])
def test_flags_that_return_with_the_peer_spare_those_that_were_cleared(flagged, damaged):
    primary, replica = flagged
    rebuild(primary, damaged)
    primary.open("second")
    change_flags(primary, 1, add=SEEN)
    change_flags(primary, 1, remove=SEEN)
    primary.sync(replica)
    assert flags_of(primary) == flags_of(replica) == {M1: 0, M2: FLAGGED}


@pytest.mark.parametrize("loss", ["none", "torn tail"])
def test_no_flags_are_taken_from_a_peer_that_is_only_behind(flagged, loss):
    primary, replica = flagged
    change_flags(primary, 1, remove=SEEN)
    if loss == "none":
        rebuild(primary)
    else:
        size = os.path.getsize(log_of(primary))
        change_flags(primary, 2, add=ANSWERED)
        primary.observe()
        os.truncate(log_of(primary), size)
    primary.open("second").sync(replica)
    assert flags_of(primary) == flags_of(replica) == {M1: 0, M2: FLAGGED}


def test_a_rotation_that_a_crash_interrupted_is_no_damage(flagged):
    primary, replica = flagged
    os.link(log_of(primary), f"{primary.home.folder('INBOX')}/{index.OLD_LOG}")
    primary.sync(replica, compare=True)
    primary.append("INBOX", M3)
    assert primary.scrub(replica) == [] and primary.view() == replica.view()
    assert disk.names(f"{primary.home.state}/removed") == []


@pytest.mark.parametrize("after_force_resync", [False, True])
def test_the_uid_of_a_message_that_the_replica_never_had_is_not_used_again(flagged, after_force_resync):
    primary, replica = flagged
    uidvalidity = primary.view()["INBOX"][1]
    if after_force_resync:
        rebuild(primary)
    uid = primary.append("INBOX")
    primary.observe()
    primary.expunge("INBOX", uid)
    primary.observe()
    rebuild(primary, damaged=True, guid="ab" * 16)
    assert primary.append("INBOX", M3) == uid
    primary.sync(replica)
    assert primary.view() == replica.view() and replica.view()["INBOX"][1] == uidvalidity
    assert replica.guids() == [M1, M2, M3] and uid not in replica.contents()["INBOX"]


@pytest.mark.parametrize(
    ("guid", "resyncs"), [(None, False), ("ab" * 16, False), ("ab" * 16, True)], ids=["log", "index", "twice"]
)
def test_reading_a_message_whose_flags_a_rebuild_lost_keeps_those_of_a_replica_that_is_behind(flagged, guid, resyncs):
    primary, replica = flagged
    primary.append("INBOX", M3)
    primary.observe()
    rebuild(primary, damaged=True, guid=guid)
    change_flags(primary, 2, add=SEEN)
    if resyncs:
        rebuild(primary)
    change_flags(primary, 1, add=SEEN | ANSWERED)
    change_flags(primary, 1, remove=SEEN)
    primary.sync(replica)
    assert flags_of(primary) == flags_of(replica) == {M1: ANSWERED, M2: FLAGGED | SEEN, M3: 0}
    assert replica.view()["INBOX"][2][1][2] == ["$Label1"]


def force_resync(copy):
    """Dovecot records the modification sequences of the messages that it takes over, but not under their UIDs."""
    rebuild(copy)
    with index_writer.locked(copy.home.folder("INBOX")) as locked:
        locked.commit(index_writer._record(index.MODSEQ_UPDATE, struct.pack("<IQ", 1, 2)))


@pytest.mark.parametrize("fails_over", [False, True])
@pytest.mark.parametrize("meanwhile", ["observe", "force-resync", "expunge"])
@pytest.mark.parametrize("how", [{}, {"guid": "ab" * 16}], ids=str)
def test_a_lost_file_gets_no_tombstone_from_another_message_with_its_uid(flagged, how, meanwhile, fails_over):
    primary, replica = flagged
    primary.expunge("INBOX", 2)  # the rebuild discards the record, so that only the file is gone
    rebuild(primary, damaged=True, **how)
    assert primary.append("INBOX", M3) == 2
    if meanwhile == "observe":
        primary.observe()
    elif meanwhile == "force-resync":
        force_resync(primary)
    else:
        primary.expunge("INBOX", 1)
    primary.move("INBOX", 2, "Archive")
    if fails_over:
        replica.open("second").sync(primary)
    else:
        primary.sync(replica)
    assert primary.view() == replica.view()
    assert (replica.guids("INBOX"), replica.guids("Archive")) == ([M2] if meanwhile == "expunge" else [M1, M2], [M3])


def test_an_expunge_right_after_a_force_resync_lasts(flagged):
    primary, replica = flagged
    force_resync(primary)
    primary.expunge("INBOX", 2)
    primary.sync(replica)
    assert primary.view() == replica.view() and replica.guids() == [M1]


def test_the_index_file_vouches_for_its_uids_after_several_rebuilds(flagged):
    primary, replica = flagged
    catalog, guid = primary.mailbox.catalog, primary.view()["INBOX"][0]
    head = struct.pack("<28xI40x", 2)  # written before the second message came
    with catalog.transaction():
        index_check.store_seals(catalog, guid, {index.INDEX: index_check.Seal(0, head.hex(), 0)})
    force_resync(primary)
    force_resync(primary)
    primary.expunge("INBOX", 1)
    primary.expunge("INBOX", 2)
    primary.sync(replica)
    assert primary.view() == replica.view() and replica.guids() == [M2]


def reuse_a_uid_and_resync(primary, replica):
    """A delivery is rolled back with its file. Dovecot does not notice, so the reuse is in the log that it discards."""
    before = disk.read(log_of(primary))
    assert primary.append("INBOX", M2) == 2
    primary.sync(replica)
    os.truncate(log_of(primary), len(before))
    os.unlink(primary.home.message("INBOX", 2))
    assert primary.append("INBOX", M3) == 2
    force_resync(primary)


def test_a_lost_file_gets_no_tombstone_from_a_message_that_a_single_rebuild_lists_under_its_uid(pair):
    primary, replica = pair
    reuse_a_uid_and_resync(primary, replica)
    primary.observe()
    primary.expunge("INBOX", 2)
    primary.sync(replica)
    assert primary.view() == replica.view() and replica.guids() == [M1, M2]
