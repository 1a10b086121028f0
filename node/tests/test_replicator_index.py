"""The reader of Dovecot's index. Dovecot 2.4.1 wrote the fixture, with small limits so that its log has rotated."""

import contextlib
import json
import pathlib
import random
import shutil

import pytest

from ha_mail.store.replicator import index, index_writer

FIXTURE = pathlib.Path(__file__).parent / "fixtures/dovecot_index"
FLAGS = {"\\Answered": 1, "\\Flagged": 2, "\\Deleted": 4, "\\Seen": 8, "\\Draft": 16, "\\Recent": 0}


@pytest.fixture
def folder(tmp_path):
    return shutil.copytree(FIXTURE, tmp_path / "folder")


def test_it_reads_what_doveadm_reports():
    state, messages = index.read(str(FIXTURE)), json.loads((FIXTURE / "doveadm-fetch.json").read_text())
    assert {uid: (flags, state.keywords_of(uid)) for uid, flags in state.flags.items()} == {
        int(one["uid"]): (
            sum(FLAGS.get(name, 0) for name in one["flags"].split()),
            sorted(set(one["flags"].split()) - FLAGS.keys()),
        )
        for one in messages
    }
    assert (state.guid, state.next_uid, state.expunged) == (messages[0]["mailbox-guid"], 12, {3, 9})


def test_a_transaction_counts_only_when_it_is_complete(folder):
    before, log = index.read(str(folder)), (folder / index.LOG).read_bytes()
    added = index_writer.transaction(index_writer.append([(12, 8, ["new"])]) + index_writer.expunge([1]))
    for size in range(len(added)):
        (folder / index.LOG).write_bytes(log + added[:size])
        assert index.read(str(folder)) == before
    (folder / index.LOG).write_bytes(log + added + bytes(100))
    changes = index.read_changes(str(folder), before.position)
    assert (changes.flags, changes.expunged, changes.position) == ({12: 8}, {1}, index.read(str(folder)).position)


def test_a_log_with_another_history_is_not_continued(folder):
    position, log = index.read(str(folder)).position, (folder / index.LOG).read_bytes()
    (folder / index.LOG).write_bytes(log[:-1] + bytes([log[-1] ^ 1]))
    assert index.read_changes(str(folder), position) is None


@pytest.mark.parametrize("seed", range(5))
def test_random_damage_is_unreadable_or_read_and_invents_no_expunge(folder, seed):
    chance = random.Random(seed)
    for _round in range(200):
        path = folder / chance.choice([index.INDEX, index.LOG, index.OLD_LOG])
        good = path.read_bytes()
        start = chance.randrange(len(good))
        path.write_bytes(
            chance.choice(
                [
                    good[:start],
                    good[:start] + bytes(len(good) - start),
                    good[:start] + chance.randbytes(4) + good[start + 4 :],
                ]
            )
        )
        with contextlib.suppress(index.Unreadable, index.UnknownFormat):
            assert not index.read(str(folder)).expunged & {1, 2, 4, 5, 6, 7, 8, 10, 11}
        path.write_bytes(good)
