"""Random bits flip in the files of either copy. After a scrub, both copies are what they were."""

import os
import pathlib
import random
import shutil

import pytest
from replicator_copies import Copy, message_file
from replicator_fixtures import flip, quick  # noqa: F401 - fixtures

from ha_mail.store.replicator import disk, index

# Dovecot wrote it, with an index file and a rotated log.
DOVECOT_INDEX = pathlib.Path(__file__).parent / "fixtures/dovecot_index"
SQLITE_HEADER_BYTES = 100
SMALL_FILES = {"sieve/main.sieve": b'if size :over 1M { discard; }\n', "mail/subscriptions": b"V\t2\n\nINBOX\nWork\n"}


def mailbox(root):
    primary, replica = Copy(root, "a").open("first"), Copy(root, "b")
    primary.others = [replica]
    shutil.copytree(DOVECOT_INDEX, primary.home.folder("INBOX"), ignore=shutil.ignore_patterns("*.json"))
    for uid in index.read(primary.home.folder("INBOX")).flags:
        disk.write(primary.home.message("INBOX", uid), message_file(f"{uid:02x}" * 16, f"Q{uid}"))
    primary.append("Work", flags=2, keywords=["tax"])
    for name, content in SMALL_FILES.items():
        primary.home.write_file(name, content)
    primary.sync(replica)
    return primary, replica


def work(copy, chance):
    uid = chance.choice(sorted(copy.contents()["INBOX"]))
    copy.append("INBOX", flags=chance.randrange(32), keywords=["work"][: chance.randrange(2)])
    chance.choice([copy.expunge, lambda *place: copy.move(*place, "Work"), lambda *_place: None])("INBOX", uid)


def texts(copy):
    """Without dbox's own header and metadata, of which only the structure and the GUID are verified."""
    return {
        (name, uid): disk.read(copy.home.message(name, uid)).split(b"\n", 2)[2].rpartition(b"\n\x01\x03\n")[0]
        for name, messages in copy.contents().items()
        for uid in messages
    }


def everything(copy):
    return copy.view(), texts(copy), {name: copy.home.read_file(name) for name in SMALL_FILES}


@pytest.mark.parametrize("seed", range(int(os.environ.get("SEEDS", "12"))))
def test_the_scrub_undoes_random_bit_flips(tmp_path, seed):
    chance = random.Random(seed)
    primary, replica = pair = mailbox(tmp_path)
    for _round in range(8):
        work(primary, chance)
        primary.sync(replica)
        expected, victim = everything(primary), chance.choice(pair)
        victim.restart()
        home = pathlib.Path(victim.home.path)
        patterns = ["mail/**/u.*", "mail/**/dovecot.index", "mail/**/dovecot.index.log*", *SMALL_FILES]
        # The catalog is the evidence for damage to the other files, so it is damaged alone.
        is_catalog = chance.random() < 0.25
        for pattern in (
            [".replication/catalog.sqlite"] if is_catalog else chance.sample([*patterns, ".replication/synced.*"], 2)
        ):
            path = chance.choice(sorted(home.glob(pattern)))
            offsets = [offset for offset, byte in enumerate(path.read_bytes()) if byte or not is_catalog]
            # A catalog whose own header names another format is refused.
            offsets = [offset for offset in offsets if offset >= SQLITE_HEADER_BYTES * is_catalog]
            flip(path, chance.choice(offsets), chance.randrange(8))
        assert primary.scrub(replica) == []
        assert everything(primary) == everything(replica) == expected
