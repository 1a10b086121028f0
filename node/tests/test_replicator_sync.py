"""Syncs between copies of a mailbox: single cases, and seeded histories with crashes, failovers and damage."""

# ruff: noqa: F811  (the fixtures are imported)

import collections
import os
import pathlib
import random
import shutil
from unittest import mock

import pytest
from replicator_copies import NAME, Copy, message_file
from replicator_fixtures import M1, M2, M3, give_bad_sector, pair, quick  # noqa: F401 - fixtures

from ha_mail.store.replicator import disk, index, observe, peer_api, quarantine, sync
from ha_mail.store.replicator.mailbox import sync_token


def test_a_new_message_takes_one_request_and_a_move_sends_no_message(pair):
    primary, replica = pair
    uid = primary.append("INBOX", M2, body=b"x" * 50_000)
    primary.sync(replica)
    primary.move("INBOX", uid, "Work/*Tax\udcff")
    primary.sync(replica)
    assert [operation for operation, _size in primary.requests] == ["apply", "apply"]
    assert primary.requests[1][1] < 1000
    assert replica.contents() == primary.contents() == {"INBOX": {1: M1}, "Work/*Tax\udcff": {1: M2}}
    assert sync_token(primary.home, "b") == sync_token(replica.home, "a") is not None


def test_a_large_message_travels_in_pieces(pair):
    primary, replica = pair
    primary.append("INBOX", M2, body=os.urandom(9 << 20))
    primary.sync(replica)
    assert replica.guids() == [M1, M2]
    assert max(size for _operation, size in primary.requests) <= 5 << 20


def test_a_deleted_folder_stays_deleted_and_leaves_nothing_in_the_quarantine(pair):
    primary, replica = pair
    primary.append("Old", M2)
    primary.sync(replica)
    primary.delete("Old")
    primary.sync(replica, compare=True)
    assert replica.contents() == primary.contents() == {"INBOX": {1: M1}}
    assert not quarantine.entries(replica.home)


def test_a_folder_that_vanishes_without_a_record_returns_with_its_flags(pair):
    primary, replica = pair
    shutil.rmtree(primary.home.folder("INBOX"))
    primary.sync(replica)
    state = index.read(primary.home.folder("INBOX"))
    assert primary.guids() == replica.guids() == [M1]
    assert [(flags, state.keywords_of(uid)) for uid, flags in state.flags.items()] == [(8, ["$Label1"])]


@pytest.mark.parametrize("side", [0, 1])
@pytest.mark.parametrize(
    "damage", [lambda _content: None, lambda content: content[:-20], lambda content: content.replace(b"text", b"tExt")]
)
def test_the_scrub_repairs_a_file_on_either_copy_under_its_uid(pair, side, damage):
    primary, replica = pair
    path = pair[side].home.message("INBOX", 1)
    good = disk.read(path)
    os.unlink(path)
    if damage(good):
        disk.write(path, damage(good))
    primary.syncing(replica).scrub(lambda _size: None)
    assert disk.read(primary.home.message("INBOX", 1)) == disk.read(replica.home.message("INBOX", 1)) == good


def test_a_message_that_no_copy_has_is_reported_and_holds_nothing_back(pair):
    primary, replica = pair
    for copy in pair:
        os.unlink(copy.home.message("INBOX", 1))
    primary.append("INBOX", M2)
    run = primary.syncing(replica)
    run.run(compare=True)
    assert len(run.lost) == 1
    assert primary.guids() == replica.guids() == [M2]


def test_a_damaged_index_is_rebuilt_with_the_flags_of_the_replica(pair):
    primary, replica = pair
    before = index.read(primary.home.folder("INBOX"))
    disk.write(f"{primary.home.folder('INBOX')}/{index.LOG}", bytes(500))
    primary.sync(replica)
    after = index.read(primary.home.folder("INBOX"))
    assert (after.guid, after.uidvalidity, after.flags, after.keywords) == (
        before.guid,
        before.uidvalidity,
        {1: 8},
        {"$Label1": {1}},
    )


def test_the_replica_keeps_what_has_no_tombstone_even_if_the_primary_never_asks_for_it(pair, monkeypatch):
    primary, replica = pair
    monkeypatch.setattr(sync.Sync, "_merge", lambda _self, _remote: None)
    shutil.rmtree(primary.home.folder("INBOX"))
    with pytest.raises(observe.Busy):
        primary.sync(replica)
    assert [entry.guid for entry in quarantine.entries(replica.home)] == [M1]


def test_an_expunge_on_the_replica_has_no_say(pair):
    primary, replica = pair
    replica.expunge("INBOX", 1)
    primary.sync(replica, compare=True)
    assert primary.contents() == replica.contents() == {"INBOX": {1: M1}}


def test_after_a_power_cut_the_log_is_trimmed_and_a_file_without_a_record_is_shown(pair):
    primary, _replica = pair
    log = f"{primary.home.folder('INBOX')}/{index.LOG}"
    durable = disk.read(log)
    primary.append("INBOX", M2)
    disk.write(log, durable + bytes(len(disk.read(log)) - len(durable)))
    primary.restart()
    primary.open("second")
    state = index.read(primary.home.folder("INBOX"))
    assert primary.guids() == [M1, M2]
    assert state.flags[1] == 8
    assert state.position.offset == os.path.getsize(log)


def test_a_former_primary_is_salvaged_and_its_other_changes_count(pair):
    former, successor = pair
    former.create("Old")
    former.home.write_file("sieve/gone.sieve", b"keep;")
    former.sync(successor)
    lost_uid = former.append("INBOX", M2)
    former.expunge("INBOX", 1)
    former.home.rename_folder("Old", "New")
    former.home.write_file("sieve/gone.sieve", None)
    former.home.write_file("sieve/new.sieve", b"stop;")
    former.home.write_file("mail/subscriptions", b"V\t2\n\nNew\n")
    successor.open("second")
    assert successor.append("INBOX", M3) > lost_uid + 9000
    successor.sync(former)
    for copy in pair:
        assert (copy.guids("INBOX"), copy.folders()) == ([M2, M3], ["INBOX", "New"])
        assert (os.listdir(f"{copy.home.path}/sieve"), copy.home.subscriptions()) == (["new.sieve"], ["New"])


def test_a_salvage_does_not_scan_the_mailbox_for_each_folder(pair, monkeypatch):
    former, successor = pair
    for number in range(30):
        former.create(f"old {number}")
    former.sync(successor)
    for number in range(30):
        former.home.rename_folder(f"old {number}", f"renamed {number}")
        former.create(f"new {number}")
        former.append(f"new {number}")
    successor.open("second")
    scans, scan = [], successor.home.scan
    monkeypatch.setattr(successor.mailbox.home, "scan", lambda: scans.append(1) or scan())
    successor.sync(former)
    assert 0 < len(scans) < 20
    assert successor.folders() == former.folders() and len(successor.folders()) == 61 and len(successor.guids()) == 31
    uidvalidities = [
        folder.uidvalidity for folder in successor.mailbox.catalog.folders().values() if folder.name.startswith("new")
    ]
    assert len(set(uidvalidities)) == 30


@pytest.mark.parametrize("purged", [False, True])
def test_a_replayed_delivery_and_its_original_are_one_message(pair, purged):
    former, successor = pair
    former.append("INBOX", M2, queue_id="4Q")
    uid = successor.open("second").append("INBOX", M3, queue_id="4Q")
    successor.observe()
    if purged:
        successor.expunge("INBOX", uid)
    successor.sync(former)
    assert former.guids() == successor.guids() == ([M1] if purged else [M1, M3])
    assert successor.mailbox.catalog.has_tombstone("d:4Q:anna@example.org") == purged


@pytest.mark.parametrize("action", ["kept", "moved", "expunged"])
def test_a_replay_that_is_under_way_during_the_salvage_is_not_doubled(pair, action):
    former, successor = pair
    former.create("Archive")
    former.sync(successor)
    uid = former.append("INBOX", M2, queue_id="4Q")
    former.observe()
    if action == "moved":
        former.move("INBOX", uid, "Archive")
    elif action == "expunged":
        former.expunge("INBOX", uid)
    under_way = [M3]

    def finish_replay():
        while under_way:
            successor.append("INBOX", under_way.pop(), queue_id="4Q")

    syncing = successor.open("second").syncing(former)
    syncing.host = sync.Host(syncing.host.prepare, finish_replay)
    syncing.run()
    finish_replay()
    successor.sync(former)
    assert successor.guids("INBOX") == ([M1, M3] if action == "kept" else [M1])
    assert successor.guids("Archive") == ([M2] if action == "moved" else [])


@pytest.mark.parametrize("is_replay", [True, False], ids=["replay after a rename", "another recipient's copy"])
def test_a_delivery_to_another_address_is_the_same_message_only_if_a_replay_says_so(pair, is_replay):
    former, successor = pair
    former.append("INBOX", M2, queue_id="4Q")
    successor.open("second")
    marks = "X-HA-Mail-Repeated-For: example.org/anna\nX-HA-Mail-Accepted-For: anna@example.org\n" if is_replay else ""
    content = message_file(M3, "4Q", recipient="anne@example.org", marks=marks)
    successor._add("INBOX", lambda path: pathlib.Path(path).write_bytes(content))
    successor.sync(former)
    assert successor.guids() == ([M1, M3] if is_replay else [M1, M2, M3])


def test_copies_of_the_previous_release_are_united_even_if_a_uid_names_two_messages(tmp_path):
    first, second = Copy(tmp_path, "a"), Copy(tmp_path, "b")
    os.makedirs(f"{first.home.path}/mail")
    first.append("INBOX", M1)
    shutil.copytree(first.home.path, second.home.path)
    uidvalidity = index.read(first.home.folder("INBOX")).uidvalidity
    first.append("INBOX", M2)
    first.expunge("INBOX", 1)
    second.append("INBOX", M3)
    first.open("first").sync(second)
    assert first.contents() == second.contents()
    assert first.guids() == [M1, M2, M3]
    assert index.read(second.home.folder("INBOX")).uidvalidity != uidvalidity


def test_a_move_during_a_sync_never_leaves_the_replica_with_neither_copy(pair, monkeypatch):
    primary, replica = pair
    primary.create("Archive")
    primary.sync(replica)
    primary.append("INBOX", M2)
    read_changes = index.read_changes

    def move_first(directory, position):  # after the scan has found Archive unchanged
        monkeypatch.setattr(index, "read_changes", read_changes)
        primary.move("INBOX", 1, "Archive")
        return read_changes(directory, position)

    monkeypatch.setattr(index, "read_changes", move_first)
    primary.sync(replica)
    assert replica.guids("Archive") == [M1]


def test_a_move_of_a_damaged_message_keeps_the_good_file_of_the_replica(pair):
    primary, replica = pair
    good = disk.read(primary.home.message("INBOX", 1))
    disk.write(primary.home.message("INBOX", 1), good.replace(b"text", b"tExt"))
    primary.move("INBOX", 1, "Archive")
    primary.sync(replica)
    primary.syncing(replica).scrub(lambda _size: None)
    assert disk.read(primary.home.message("Archive", 1)) == disk.read(replica.home.message("Archive", 1)) == good


def test_a_move_of_a_truncated_message_is_repaired_from_its_source_on_the_replica(pair):
    primary, replica = pair
    os.truncate(primary.home.message("INBOX", 1), 50)
    primary.copy("INBOX", 1, "Archive")
    primary.sync(replica)
    primary.expunge("INBOX", 1)
    primary.sync(replica)
    assert primary.contents() == replica.contents() == {"INBOX": {}, "Archive": {1: M1}}


def test_a_delivery_to_two_folders_and_its_replay_are_not_doubled(pair):
    former, successor = pair
    former.create("Lists")
    former.sync(successor)
    for copy, guid in ((former, M2), (successor.open("second"), M3)):
        uid = copy.append("INBOX", guid, queue_id="4Q")
        copy.observe()
        copy.copy("INBOX", uid, "Lists")
    successor.sync(former)
    assert (former.guids("INBOX"), former.guids("Lists")) == ([M1, M3], [M3])


@pytest.mark.parametrize("purged", [False, True])
@pytest.mark.parametrize("seen_at_once", [False, True])
def test_a_delivery_that_is_stored_as_two_files_and_its_replay_are_not_doubled(pair, seen_at_once, purged):
    former, successor = pair
    former.create("Lists")
    former.sync(successor)
    for copy in (former, successor.open("second")):
        for nanoseconds_and_seconds, folder in (("ff00000001000000", "Lists"), ("0000000002000000", "INBOX")):
            copy.append(folder, nanoseconds_and_seconds + os.urandom(8).hex(), queue_id="4Q")
            if copy is successor or not seen_at_once:
                copy.observe()
    if purged:
        successor.expunge("Lists", *successor.contents()["Lists"])
    successor.sync(former)
    assert (len(former.guids("INBOX")), len(former.guids("Lists"))) == (2, 0 if purged else 1)


def test_a_restored_message_is_not_overwritten_by_its_damaged_twin(pair):
    primary, replica = pair
    uid = primary.append("INBOX", M2, body=b"rotten")
    primary.sync(replica)
    restored = primary.append("Restored", M2, body=b"intact")
    primary.syncing(replica).scrub(lambda _size: None)
    for copy in pair:
        assert b"intact" in pathlib.Path(copy.home.message("Restored", restored)).read_bytes()
        assert b"rotten" in pathlib.Path(copy.home.message("INBOX", uid)).read_bytes()


@pytest.mark.parametrize("failover", [False, True], ids=["first copy", "salvage"])
def test_a_bad_sector_inside_one_message_does_not_hold_back_the_others(pair, monkeypatch, failover):
    first, second = pair
    path = first.home.message("INBOX", first.append("INBOX", M2, body=b"x" * 100_000))
    first.append("INBOX", M3)
    first.observe()
    primary, replica = (second.open("second"), first) if failover else pair
    with monkeypatch.context() as patch:
        give_bad_sector(patch, path)
        syncing = primary.syncing(replica)
        syncing.run()
        assert first.guids() == second.guids() == [M1, M3] and len(syncing.lost) == 1
    if failover:  # the read error was temporary
        primary.syncing(replica).scrub(lambda _size: None)
        assert first.guids() == second.guids() == [M1, M2, M3]


@pytest.mark.parametrize("offset", [0, 50_000])
def test_every_scrub_reports_a_message_that_cannot_be_salvaged_until_it_can_be_read(pair, monkeypatch, offset):
    former, successor = pair
    path = former.home.message("INBOX", former.append("INBOX", M2, body=b"x" * 100_000))
    former.observe()

    def lost_in_scrub():
        syncing = successor.syncing(former)
        syncing.scrub(lambda _size: None)
        return len(set(syncing.lost))

    successor.open("second")
    with monkeypatch.context() as patch:
        give_bad_sector(patch, path, offset)
        successor.sync(former)
        assert lost_in_scrub() == lost_in_scrub() == 1
    assert lost_in_scrub() == 0
    assert former.guids() == successor.guids() == [M1, M2]


@pytest.mark.parametrize("offset", [0, 50_000])
def test_an_unreplicated_move_of_an_unreadable_file_does_not_destroy_the_good_one(pair, monkeypatch, offset):
    former, successor = pair
    uid = former.append("INBOX", M2, queue_id="4Q", flags=10, keywords=["k"], body=b"x" * 100_000)
    former.sync(successor)
    former.create("Archive")
    former.move("INBOX", uid, "Archive")
    former.observe()
    give_bad_sector(monkeypatch, former.home.message("Archive", 1), offset)
    syncing = successor.open("second").syncing(former)
    syncing.scrub(lambda _size: None)
    assert syncing.lost == []
    for copy in pair:
        assert (copy.guids("INBOX"), copy.guids("Archive")) == ([M1], [M2])
        state = index.read(copy.home.folder("Archive"))
        assert [(flags, state.keywords_of(uid)) for uid, flags in state.flags.items()] == [(10, ["k"])]


def test_a_delivery_that_becomes_readable_after_its_replay_is_not_doubled(pair, monkeypatch):
    former, successor = pair
    path = former.home.message("INBOX", former.append("INBOX", M2, queue_id="4Q"))
    successor.open("second").append("INBOX", M3, queue_id="4Q")
    with monkeypatch.context() as patch:
        give_bad_sector(patch, path, 0)
        successor.sync(former, True)
    successor.syncing(former).scrub(lambda _size: None)
    assert successor.guids() == [M1, M3]


def test_a_bad_sector_in_the_quarantine_does_not_lock_the_user_out(pair, monkeypatch):
    primary, _replica = pair
    path = primary.home.message("INBOX", 2)  # a crash between the file and its log record
    pathlib.Path(path).write_bytes(message_file(M2, body=b"x" * 100_000))
    give_bad_sector(monkeypatch, path)
    primary.restart()
    assert primary.open("second").guids() == [M1]


@pytest.mark.parametrize("sweep_first", [False, True])
def test_the_file_of_an_interrupted_expunge_is_removed_after_a_handover(pair, sweep_first):
    primary, replica = pair
    uid = primary.append("INBOX", M2)
    primary.sync(replica)
    path = pathlib.Path(primary.home.message("INBOX", uid))
    content = path.read_bytes()
    primary.expunge("INBOX", uid)
    path.write_bytes(content)
    primary.sync(replica)
    if sweep_first:
        node = mock.MagicMock()
        node.settings.root = primary.root
        node.table.states = {"seat01": mock.Mock()}
        node.store.use.return_value.__enter__.return_value = primary.mailbox
        with mock.patch.object(peer_api, "_authorize"):
            peer_api._token(node, replica.node, "seat01", NAME)
        assert not primary.mailbox.served
    replica.open(primary.floor).append("INBOX", M3)
    primary.requests.clear()
    replica.requests.clear()
    replica.sync(primary)
    assert "describe" not in primary.requests + replica.requests
    assert primary.guids() == replica.guids() == [M1, M3]
    assert primary.home.uids("INBOX") == replica.home.uids("INBOX") == {1, 3}


def test_a_script_with_a_long_name_can_be_deleted(pair):
    primary, replica = pair
    name = f"sieve/{'受' * 78}.sieve"
    primary.home.write_file(name, b"keep;")
    primary.sync(replica)
    os.unlink(f"{primary.home.path}/{name}")
    primary.sync(replica)
    assert replica.home.read_file(name) is None


def test_copies_of_a_converted_message_are_not_taken_for_its_delivery(tmp_path):
    former, successor = Copy(tmp_path, "a"), Copy(tmp_path, "b")
    os.makedirs(f"{former.home.path}/mail")
    former.append("INBOX", M1, queue_id="4Q")
    former.open("first").sync(successor)
    former.move("INBOX", 1, "Keep")
    uid = successor.open("second").copy("INBOX", 1, "Trash")
    successor.observe()
    successor.expunge("Trash", uid)
    successor.sync(former)
    assert successor.guids() == successor.guids("Keep") == [M1]


class Crash(BaseException):
    pass


class History:
    """Users, syncs and faults at random. Any copy may become the primary, however stale."""

    FOLDERS = ("INBOX", "A", "A/B", "-C")

    def __init__(self, root, seed, monkeypatch, naming=False):
        self.naming = naming
        self.random, self.steps_left = random.Random(seed), None
        self.copies = [Copy(root, node) for node in "abc"]
        self.primary, self.promotions = self.copies[0].open("0"), 0
        self.stored, self.expunged, self.moved = set(), set(), set()
        for module, name in ((os, "link"), (os, "rename"), (os, "replace"), (os, "unlink"), (disk, "sync")):
            monkeypatch.setattr(module, name, self.crashing(getattr(module, name)))

    def crashing(self, function):
        def call(*arguments, **options):
            if self.steps_left is not None:
                self.steps_left -= 1
                if self.steps_left < 0:
                    raise Crash
            return function(*arguments, **options)

        return call

    def interrupted(self, action):
        self.steps_left = self.random.randrange(40) if self.random.random() < 0.4 else None
        try:
            action()
        except Crash:
            for copy in self.copies:
                copy.restart()
            return True
        finally:
            self.steps_left = None
        return False

    def work(self):
        copy, choose = self.primary, self.random.choice
        contents = copy.contents()
        messages = [(name, uid, guid) for name, uids in contents.items() for uid, guid in uids.items() if guid]
        action, folder = choose(["append"] * 4 + ["expunge", "move", "rename", "delete"]), choose(self.FOLDERS)
        if action == "append" or not messages:
            guid = f"{len(self.stored):032x}"
            copy.append(folder, guid, queue_id=choose(["", f"Q{guid}"]))
            self.stored.add(guid)
            if self.naming:
                self.acknowledge(folder)
                return
        elif action == "expunge":
            name, uid, guid = choose(messages)
            copy.expunge(name, uid)
            self.expunged.add(guid)
        elif action == "move":
            name, uid, guid = choose(messages)
            copy.move(name, uid, folder)
            self.moved.add(guid)
        elif action == "rename" and folder not in contents:
            copy.home.rename_folder(choose(sorted(contents)), folder)
        elif action == "delete" and folder in contents and folder != "INBOX" and all(contents[folder].values()):
            copy.delete(folder)
            self.expunged |= set(contents[folder].values())
        copy.observe()

    def acknowledge(self, folder):
        """As the service does for a hook that names the folder."""
        copy, named = self.primary, self.primary.named(folder)
        other = next(other for other in self.copies if other is not copy)
        if self.interrupted(lambda: copy.sync(other, named=named)):
            copy.sync(other, named=named)
        assert other.contents()[folder].keys() == copy.contents()[folder].keys()
        if sync_token(copy.home, other.node) == sync_token(other.home, copy.node) is not None:
            assert other.folders() == copy.folders()

    def promote(self):
        self.primary, self.promotions = self.random.choice(self.copies), self.promotions + 1
        while self.interrupted(lambda: self.primary.open(str(self.promotions))):
            pass

    def lose_a_file(self):
        """Only one that another copy has under the same UID."""
        victim, other = self.random.sample(self.copies, 2)
        try:
            shared = [
                (name, uid)
                for name, uids in victim.contents().items()
                for uid, guid in uids.items()
                if guid and other.contents().get(name, {}).get(uid) == guid and guid not in self.moved
            ]
        except index.Unreadable:
            return
        if shared:
            name, uid = self.random.choice(shared)
            self.moved.add(victim.contents()[name][uid])  # so that it is not lost twice
            os.unlink(victim.home.message(name, uid))

    def sync(self):
        other = self.random.choice([copy for copy in self.copies if copy is not self.primary])
        if not self.interrupted(lambda: self.primary.sync(other)):
            assert {name: uids.keys() for name, uids in other.contents().items()} == {
                name: uids.keys() for name, uids in self.primary.contents().items()
            }
        elif self.random.random() < 0.5:
            self.promote()
        else:
            self.primary.sync(other)

    def run(self):
        for _step in range(40):
            self.random.choices([self.work, self.sync, self.promote, self.lose_a_file], [12, 6, 2, 1])[0]()
        for other in [copy for copy in self.copies if copy is not self.primary] * 2:
            self.primary.sync(other, compare=True)


@pytest.mark.parametrize("seed", range(int(os.environ.get("SEEDS", "12"))))
@pytest.mark.parametrize("naming", [False, True])
def test_random_histories_converge_and_lose_nothing(tmp_path, monkeypatch, seed, naming):
    monkeypatch.setattr(sync.log, "notice", lambda _text: None)
    history = History(tmp_path, seed, monkeypatch, naming)
    history.run()
    first, *others = history.copies
    counts = collections.Counter(first.guids())
    assert all(other.contents() == first.contents() for other in others)
    assert history.stored - history.expunged <= counts.keys()
    for guid in history.stored - history.moved:
        assert counts[guid] == (guid not in history.expunged), guid
    assert not any(quarantine.entries(copy.home) for copy in history.copies)
