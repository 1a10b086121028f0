"""A damaged index is repaired from another copy, and a format that is not known is refused."""

# ruff: noqa: F811  (the fixtures are imported)

import os
import pathlib
import random
import struct
import zlib

import pytest
from replicator_fixtures import M1, M2, M3, flip, give_bad_sector, overwrite, pair, quick  # noqa: F401 - fixtures

from ha_mail.store.replicator import disk, index, index_repair, index_writer, sync


@pytest.fixture
def filled(pair):
    """With flags, keywords and two expunges."""
    primary, replica = pair
    for _number in range(19):
        primary.append("INBOX", flags=10, keywords=["work"])
    primary.sync(replica)
    primary.expunge("INBOX", 2)
    primary.expunge("INBOX", 12)
    primary.sync(replica)
    primary.others = [replica]
    return pair


def path_of(copy, name=index.LOG):
    return f"{copy.home.folder('INBOX')}/{name}"


def after_append(copy, number):
    return [end for kind, _body, end in index.records(disk.read(path_of(copy)), 40) if kind == index.APPEND][number]


DAMAGE = {
    "record size": lambda copy: flip(path_of(copy), after_append(copy, 5), 7),
    "record type": lambda copy: flip(path_of(copy), after_append(copy, 5) + 6, 6),
    "flags": lambda copy: flip(path_of(copy), after_append(copy, 5) - 4, 2),
    "expunged UID": lambda copy: flip(path_of(copy), os.path.getsize(path_of(copy)) - 20, 0),
    "version": lambda copy: flip(path_of(copy), 0, 1),
    "sequence": lambda copy: flip(path_of(copy), 8, 0),
    "folder GUID": lambda copy: flip(path_of(copy), 125, 0),
    "first sector": lambda copy: overwrite(path_of(copy), 0, bytes(512)),
    "second sector": lambda copy: overwrite(path_of(copy), 512, bytes(512)),
    "last sector": lambda copy: overwrite(path_of(copy), 1024, bytes(512)),
}


@pytest.mark.parametrize("side", [0, 1])
@pytest.mark.parametrize("damage", DAMAGE)
def test_the_scrub_restores_a_damaged_log(filled, side, damage):
    primary, replica = filled
    good = disk.read(path_of(primary))
    DAMAGE[damage](filled[side])
    assert disk.read(path_of(filled[side])) != good
    assert primary.scrub(replica) == []
    assert disk.read(path_of(primary)) == disk.read(path_of(replica)) == good


@pytest.mark.parametrize("damage", [name for name in DAMAGE if name != "version"])
def test_what_a_session_wrote_after_the_damage_is_kept(filled, damage):
    primary, replica = filled
    path, size = path_of(primary), os.path.getsize(path_of(primary))
    primary.append("INBOX", M2, flags=1)
    primary.expunge("INBOX", 3)
    good, expected = disk.read(path), primary.view()
    os.truncate(path, size)
    DAMAGE[damage](primary)
    with open(path, "ab") as file:
        file.write(good[size:])
    primary.sync(replica, named=frozenset([("INBOX", expected["INBOX"][1])]))
    assert primary.view() == replica.view() == expected


def test_damage_in_records_that_were_never_observed_hides_no_later_message(filled):
    primary, replica = filled
    before, size = primary.view()["INBOX"], os.path.getsize(path_of(primary))
    uids = primary.append("INBOX", M2), primary.append("INBOX", M3)
    flip(path_of(primary), size, 7)
    primary.sync(replica)
    expected = (*before[:2], before[2] | {uids[0]: (M2, 0, []), uids[1]: (M3, 0, [])})
    assert primary.view()["INBOX"] == replica.view()["INBOX"] == expected


@pytest.mark.parametrize("planned", [False, True])
@pytest.mark.parametrize("damage", DAMAGE)
def test_a_promoted_replica_restores_its_log_from_the_peer_or_by_the_checksum(filled, damage, planned):
    former, successor = filled
    expected = former.view()
    successor.others = [former] if "sector" in damage else []
    DAMAGE[damage](successor)
    assert successor.open(former.floor if planned else "second").view() == expected


@pytest.mark.parametrize("damage", ["second sector", "last sector"])
def test_flags_that_a_promoted_replica_could_not_restore_return_with_the_peer(filled, damage):
    former, successor = filled
    expected = sorted(former.view()["INBOX"][2].values())
    DAMAGE[damage](successor)
    assert len(successor.open("second").guids()) == 18
    successor.sync(former)
    assert sorted(successor.view()["INBOX"][2].values()) == expected
    assert successor.view() == former.view()


@pytest.mark.parametrize("keeps_guid", [False, True])
def test_an_index_that_dovecot_rebuilt_does_not_replace_that_of_the_replica(filled, keeps_guid):
    """Dovecot 2.4.1 starts a log without a predecessor, and may give out the UID of an expunged message again."""
    primary, replica = filled
    primary.expunge("INBOX", 20)
    primary.sync(replica)
    guid, uidvalidity, messages = primary.view()["INBOX"]
    identity = (guid, uidvalidity) if keeps_guid else (os.urandom(16).hex(), uidvalidity + 1)
    log = index_writer.new_log(*identity, index_writer.append([(uid, 0, []) for uid in sorted(messages)]))
    disk.write(path_of(primary), log[:8] + struct.pack("<I", 3) + log[12:])
    assert primary.append("INBOX", M2) == 20
    primary.expunge("INBOX", 3)
    with index_writer.locked(primary.home.folder("INBOX")) as locked:
        locked.commit(index_writer.add_flags([(4, 1, [])]))
    primary.sync(replica)
    del messages[3]
    messages[4] = (messages[4][0], 11, ["work"])
    salvaged = max(primary.contents()["INBOX"])
    assert salvaged == 21
    assert primary.view() == replica.view() == {"INBOX": (guid, uidvalidity, messages | {salvaged: (M2, 0, [])})}


@pytest.mark.parametrize("side", [0, 1])
def test_a_folder_whose_guid_dsync_has_changed_is_not_damaged(pair, side):
    primary, replica = pair
    primary.others, replica.others = [replica], [primary]
    primary.create("Work")
    primary.sync(replica)
    with open(f"{primary.home.folder('Work')}/{index.LOG}", "ab") as file:
        file.write(index_writer.new_log(M3, 4711)[40:])
    primary.append("Work", M2, flags=8)
    expected = primary.view()
    primary.sync(replica)
    pair[side].open("second").sync(pair[1 - side], compare=True)
    assert primary.view() == replica.view() == expected


def test_a_replica_that_is_behind_does_not_undo_flags_that_a_rebuild_kept(filled):
    primary, replica = filled
    guid, uidvalidity, messages = primary.view()["INBOX"]
    primary.append("INBOX", M2, flags=1)
    primary.observe()
    log = index_writer.new_log(guid, uidvalidity, index_writer.append([(uid, 1, []) for uid in [*messages, 21]]))
    disk.write(path_of(primary), log[:8] + struct.pack("<I", 3) + log[12:])
    expected = primary.view()
    primary.sync(replica)
    assert primary.view() == replica.view() == expected


def force_resync(copy, messages, modseq, sequence=3):
    """As Dovecot 2.4.1: the new log starts with the highest modification sequence that it could read."""
    guid, uidvalidity, _messages = copy.view()["INBOX"]
    log = index_writer.new_log(guid, uidvalidity, index_writer.append(messages))
    header = bytearray(disk.read(path_of(copy))[:40])
    struct.pack_into("<I12xQ", header, 8, sequence, modseq)
    disk.write(path_of(copy), header + log[40:])


@pytest.mark.parametrize("observed", [False, True])
@pytest.mark.parametrize(
    ("modseq", "sequence", "flags"),
    [(4, 3, 0), (3, 3, 8), (2, 3, 8), (4, 4, 8)],
    ids=["ahead", "level", "cut", "after a corrupted log"],
)
def test_force_resync_keeps_changes_of_flags_that_the_replica_lacks(pair, observed, modseq, sequence, flags):
    primary, replica = pair
    with index_writer.locked(primary.home.folder("INBOX")) as locked:
        locked.commit(index_writer._record(index.FLAG_UPDATE, struct.pack("<IIBB2x", 1, 1, 0, 8)))
    if observed:
        primary.observe()
    force_resync(primary, [(1, 0, [])], modseq, sequence)
    primary.sync(replica)
    assert primary.view() == replica.view() and primary.view()["INBOX"][2][1][1] == flags


@pytest.mark.parametrize("rest", [b"", bytes(30)], ids=["short", "zeros"])
def test_a_torn_tail_that_the_catalog_had_seen_keeps_the_uidvalidity(filled, rest):
    primary, replica = filled
    before, durable, replica.is_down = primary.view()["INBOX"], disk.read(path_of(primary)), True
    primary.append("INBOX", M2)
    primary.observe()
    disk.write(path_of(primary), durable + rest)
    primary.restart()
    after = primary.open("second").view()["INBOX"]
    assert after[:2] == before[:2] and after[2].items() > before[2].items() and M2 in primary.guids()


def test_a_log_is_trimmed_only_after_the_sessions_have_ended(filled):
    primary, replica = filled
    good, sizes = disk.read(path_of(primary)), []
    with open(path_of(primary), "ab") as file:
        file.write(index_writer.transaction(index_writer.expunge([1]))[:-4])
    torn = os.path.getsize(path_of(primary))
    syncing = primary.syncing(replica)
    syncing.host = sync.Host(lambda: None, lambda: sizes.append(os.path.getsize(path_of(primary))))
    syncing.run(compare=True)
    assert sizes == [torn] and disk.read(path_of(primary)) == good


def test_a_bad_sector_in_the_log_is_repaired(filled, monkeypatch):
    primary, replica = filled
    expected = primary.view()
    give_bad_sector(monkeypatch, path_of(primary), 600)
    assert primary.scrub(replica) == [] and primary.view() == replica.view() == expected


def test_any_single_bit_is_corrected():
    content = random.Random(1).randbytes(40)
    for bit in range(8 * len(content)):
        damaged = (int.from_bytes(content, "little") ^ 1 << bit).to_bytes(len(content), "little")
        assert index_repair.correct_bit(damaged, zlib.crc32(content)) == content
    assert index_repair.correct_bit(bytes(40), zlib.crc32(content)) is None


def write_new_record(copy):
    with index_writer.locked(copy.home.folder("INBOX")) as locked:
        locked.commit(index_writer._record(0x400000, bytes(8)))


def write_new_log(copy):
    os.rename(path_of(copy), path_of(copy, index.OLD_LOG))
    disk.write(path_of(copy), b"\3" + index_writer.new_log("a" * 32, 1)[1:])


def write_new_stray(copy):
    disk.write(path_of(copy, "u.2"), b"3 a new layout")


def rebuild_with(write, sequence=3):
    """Dovecot silently rebuilds an index of another version, so that is how a new format arrives."""

    def rebuild(copy):
        guid, uidvalidity, _messages = copy.view()["INBOX"]
        log = index_writer.new_log(guid, uidvalidity, index_writer.append([(1, 2, [])]))
        disk.write(path_of(copy), log[:8] + struct.pack("<I", sequence) + log[12:])
        write(copy)

    return rebuild


def write_new_index(copy):
    disk.write(path_of(copy, index.INDEX), b"\x09" + bytes(range(1, 200)))


def continue_in_new_format(copy):
    copy.append("INBOX")
    overwrite(path_of(copy), 0, b"\3")


FORMATS = {
    "transaction log of format 3": continue_in_new_format,
    "of format 9": rebuild_with(write_new_index),
    "format 9": rebuild_with(write_new_index, sequence=2),
    "type 0x400000": rebuild_with(write_new_record),
    "dbox file of version 3": lambda copy: overwrite(copy.home.message("INBOX", copy.append("INBOX")), 0, b"3"),
    "file of version 3": write_new_stray,
    "log of format 3": write_new_log,
    "index of format 9": write_new_index,
    "record of type 0x400000": write_new_record,
}


def files_of(copy):
    return {path: path.read_bytes() for path in pathlib.Path(copy.home.folder("INBOX")).iterdir()}


@pytest.mark.parametrize("side", [0, 1])
@pytest.mark.parametrize("action", ["sync", "scrub", "open"])
@pytest.mark.parametrize("name", FORMATS)
def test_an_unknown_format_is_refused_and_left_untouched(pair, name, action, side):
    primary, replica = pair
    FORMATS[name](pair[side])
    before = [files_of(copy) for copy in pair]
    actions = {
        "sync": lambda: primary.sync(replica, compare=side == 1 or name == "file of version 3"),
        "scrub": lambda: primary.scrub(replica),
        "open": lambda: pair[side].open("second"),
    }
    for _attempt in range(2):
        with pytest.raises(index.UnknownFormat, match=name):
            actions[action]()
    assert [files_of(copy) for copy in pair] == before


@pytest.mark.parametrize("moved", [False, True])
@pytest.mark.parametrize("bit", range(8))
def test_a_flipped_bit_in_the_version_of_a_known_message_is_repaired(pair, moved, bit):
    primary, replica = pair
    flip(primary.home.message("INBOX", 1), 0, bit)
    if moved:
        primary.move("INBOX", 1, "Archive")
    assert primary.scrub(replica) == []
    assert primary.guids() == replica.guids() == [M1]


def test_the_records_that_change_no_message_are_known(pair, tmp_path):
    """Those of enum mail_transaction_type in Dovecot 2.4.1."""
    primary, replica = pair
    with index_writer.locked(primary.home.folder("INBOX")) as locked:
        for kind in (0x80, 0x200, 0x1000, 0x8000, 0x10000, 0x100000):
            locked.commit(index_writer._record(kind | 0x20000000, bytes(12)))
    primary.sync(replica)
    assert disk.read(path_of(replica)) == disk.read(path_of(primary))
