"""What one backup fetches, holds and reports, and how it speaks to doveadm."""

import dataclasses
import datetime
import io
import random
import sys
from unittest import mock

import pytest
from backup_stand_in import Site, user

from ha_mail import Problem
from ha_mail import doveadm as calls
from ha_mail.backup import archive, fetch, history, manifest, prove, remotes, state
from ha_mail.transfer import doveadm, store
from ha_mail.transfer.store import Folder, Message


@pytest.fixture(name="site")
def fixture_site(monkeypatch, tmp_path):
    monkeypatch.setattr(fetch, "SEAT_SECONDS", 0)
    monkeypatch.setattr(fetch.time, "sleep", lambda _seconds: None)
    site = Site(monkeypatch.setattr, tmp_path, 120)
    assert site.back_up() == [] and site.dsyncs == 120
    return site


def copy_of(site, number):
    return manifest.read(site.settings.mailbox(f"example.org/user{number}"))


def warnings(site):
    return state.read(site.settings)["run"]["warnings"]


def test_only_changed_mailboxes_are_opened(site):
    site.messages[user(3)] = 21
    assert site.back_up() == [] and site.dsyncs == 1 and manifest.count(copy_of(site, 3).folders) == 21
    assert site.back_up() == [] and site.dsyncs == 0 and len(history.holds(site.settings)) == 1


def test_a_copy_of_an_earlier_release_is_checked_once(site):
    old = dataclasses.replace(copy_of(site, 3), collisions_checked=False)
    manifest.write(site.settings, site.settings.mailbox("example.org/user3"), old)
    assert site.back_up() == [] and site.dsyncs == 1
    assert site.back_up() == [] and site.dsyncs == 0


def test_an_unserved_seat_is_tried_once_and_named(site):
    saved = state.read(site.settings)["saved"]
    site.down, site.messages[user(2)] = {"seat01"}, 21
    summary, names = site.back_up()
    assert "incomplete: 10 of 120" in summary and "user1@example.org, user13@example.org" in names
    assert (site.pings, site.dsyncs, site.saves) == (1, 1, 2) and state.read(site.settings)["saved"] == saved
    assert len(history.read(site.settings, history.SUMMARY)["lacks"]) == 10


def test_a_command_that_fails_once_is_repeated(site, monkeypatch):
    site.messages[user(1)] = 21
    scripts = mock.Mock(side_effect=[doveadm.Refused("User lookup failed", "TEMPFAIL"), store.Scripts({}, "")])
    monkeypatch.setattr(store.Live, "scripts", scripts)
    assert site.back_up() == [] and manifest.count(copy_of(site, 1).folders) == 21


def test_a_mailbox_that_the_server_cannot_read_is_not_fetched_in_full(site):
    site.messages[user(1)], site.dsync_errors[user(1)] = 21, ["dsync-server(u): Error: read failed"] * 9
    assert "user1@example.org: dsync failed" in site.back_up()[1] and site.dsyncs == fetch.DSYNC_ATTEMPTS
    since = copy_of(site, 1).incomplete_since
    assert since in history.holds(site.settings)
    site.back_up()
    assert copy_of(site, 1).incomplete_since == since
    site.dsync_errors.clear()
    assert site.back_up() == [] and not copy_of(site, 1).incomplete_since


def test_a_damaged_copy_stays_until_there_is_a_new_one(site):
    site.messages[user(1)], site.dsync_errors[user(1)] = 21, ["Error: Corrupted dbox file"] * 9
    assert site.back_up() and manifest.count(copy_of(site, 1).folders) == 20
    assert site.back_up() == [] and manifest.count(copy_of(site, 1).folders) == 21


def test_copies_that_a_power_cut_may_have_torn_are_fetched_in_full(site, monkeypatch):
    site.messages[user(1)] = 21
    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(fetch.mailboxes, "expired", mock.Mock(side_effect=KeyboardInterrupt))
        site.back_up()
    monkeypatch.setattr(manifest, "boot", lambda: "the next boot")
    assert site.back_up() == [] and site.dsyncs == 1
    assert site.back_up() == [] and site.dsyncs == 0


@pytest.mark.parametrize(
    "left, promotion, reason",
    [
        (9, "first", "shrank from 20 to 9 messages"),
        (10, "first", ""),
        (20, "second", ""),
        (19, "second", "is served by a copy that was behind, and lacks 1 messages"),
    ],
)
def test_the_snapshot_before_a_loss_is_held(site, left, promotion, reason):
    site.messages[user(1)], site.promotion = left, promotion
    assert site.back_up() == [] and warnings(site) == [f"user1@example.org {reason}."] * bool(reason)
    assert len(history.holds(site.settings)) == 1 + bool(reason)


def test_a_new_directory_holds_the_last_snapshot_of_the_old_one(site):
    site.system = "2"
    assert site.back_up() == [] and len(history.holds(site.settings)) == 2 and copy_of(site, 1).system == "2"


def test_retention_removes_no_held_snapshot():
    snapshots = [
        archive.Snapshot(datetime.datetime.fromtimestamp(time, datetime.UTC), str(time), "", "")
        for time in (10, 20, 30, 40)
    ]
    assert [one.id for one in remotes.removable(snapshots[:3], snapshots, [5, 29.5])] == ["10", "30"]


def inbox(messages=1, next_uid=2, uidvalidity=100, guid="a", name="INBOX"):
    created = (1_800_000_000 + uidvalidity).to_bytes(4, "little").hex()
    return Folder(name, messages, next_uid, uidvalidity, 1, 0, f"{guid * 8}{created}{'0' * 16}")


@pytest.mark.parametrize(
    "before, now, reason",
    [
        ([inbox()], [inbox(0, 1, 200, "b")], "is a new mailbox"),
        ([inbox(0, 1, 200, "b")], [inbox()], ""),
        ([inbox()], [inbox(name="Old"), inbox(0, 1, 200, "b")], ""),
        ([inbox(5, 6)], [inbox(4, 5)], "is in an older state"),
        ([inbox(9, 10)], [inbox(0, 10), inbox(9, guid="d", name="Deleted")], ""),
        ([inbox(30, 31)], [inbox(0, 31), inbox(30, guid="d", name="Deleted")], "shrank from 30 to 0"),
    ],
)
def test_what_counts_as_damage(before, now, reason):
    found = manifest.damage(before, now, "Deleted")
    assert found.startswith(reason) and bool(found) == bool(reason)


def test_a_copy_is_compared_with_the_mailbox():
    assert fetch.differences([inbox()], [inbox()], [inbox()]) == []
    assert (
        fetch.differences([inbox()], [inbox()], [inbox(0)]) == ["INBOX"] == fetch.differences([inbox()], [inbox()], [])
    )
    assert fetch.differences([inbox()], [inbox()], [inbox(), inbox(guid="b", name="Gone")]) == ["Gone"]
    assert fetch.differences([inbox()], [inbox(2, 3), inbox(guid="b", name="New")], [inbox()]) == [], (
        "it changed meanwhile"
    )
    assert fetch.differences([inbox()], [inbox(2, 3)], [inbox(0, 1)]) == ["INBOX"]


def test_the_restore_test_compares_what_can_be_compared():
    def contents(folder, checksums, flags=frozenset()):
        messages = [Message(folder.guid, uid, str(uid), 1, 0, flags) for uid in checksums]
        return prove.Contents(
            [folder], messages, {(folder.guid, uid): text for uid, text in checksums.items()}, store.Scripts({}, "")
        )

    restored = contents(inbox(), {1: "x"})
    assert prove.differences(restored, restored, [inbox()]) == []
    newer = contents(inbox(2, 3), {1: "x", 2: "older than the backup"})
    assert prove.differences(restored, newer, newer.folders) == ["INBOX"]
    assert prove.differences(restored, contents(inbox(), {1: "x"}, frozenset("F")), [inbox()]) == ["INBOX"]
    assert prove.differences(restored, contents(inbox(2, 3), {1: "x", 2: "new"}, frozenset("F")), [inbox()]) == []
    assert prove.differences(restored, contents(inbox(2, 3), {1: "y", 2: "new"}), [inbox()]) == ["INBOX"]


def test_any_value_survives_the_protocol_in_any_packets(site):
    draw = random.Random(38)
    for _round in range(300):
        values = [bytes(draw.choices(b"\0\1\t\r\n01tn+-a", k=draw.randint(0, 9))) for _ in range(draw.randint(0, 6))]
        code = draw.choice([b"+", b"-NOTFOUND"])
        output, packets = b"".join(doveadm.escape(value) + b"\t" for value in values) + b"\n" + code + b"\n", b""
        while output:
            size = draw.randint(1, 12)
            packets += (
                doveadm.PACKET.pack(1, 5) + b"\4why\n" + doveadm.PACKET.pack(0, len(output[:size])) + output[:size]
            )
            output = output[size:]
        remote, found = doveadm.Remote(site.settings, "seat", "anna"), []
        remote._socket, remote._input = mock.Mock(), io.BytesIO(packets)
        try:
            found.extend(remote.values("mailbox create", "-S a\tb\n"))
        except doveadm.Refused as error:
            assert (error.code, "why" in str(error)) == ("NOTFOUND", True)
        else:
            assert code == b"+"
        assert found == values and not remote._input.read()
        remote._socket.sendall.assert_called_once_with(b"\tanna\tmailbox create\t--\t-S a\1tb\1n\n")


def test_uid_sets_have_exactly_the_uids():
    draw = random.Random(1)
    for _round in range(50):
        uids = draw.sample(range(2**31, 2**31 + 3000), draw.randint(0, 2000))
        sets = list(store.uid_sets(uids))
        ranges = [list(map(int, part.split(":"))) for one in sets for part in one.split(",")]
        assert [uid for first, last in ranges for uid in range(first, last + 1)] == sorted(uids) and all(
            len(one) < 3500 for one in sets
        )


def test_names_are_no_options_and_no_patterns():
    assert calls.command("mailbox create", "-S", user="-a@b.test") == [
        "doveadm",
        "mailbox",
        "create",
        "-u",
        "-a@b.test",
        "--",
        "-S",
    ]
    for refused in (
        lambda: calls.command("fetch", user="*"),
        lambda: calls.command("fetch", user=""),
        lambda: calls.folder_mask("%"),
    ):
        with pytest.raises(Problem, match="expected"):
            refused()
    assert archive.literal("a/[b]*") == "/a/\\[b]\\*"


def test_a_mailbox_with_more_errors_than_a_pipe_holds(monkeypatch):
    script = "import signal, sys; signal.alarm(10); sys.exit('a message is missing\\n' * 50_000 + 'the last one too')"
    monkeypatch.setattr(doveadm.Local, "_command", lambda *_words: [sys.executable, "-c", script])
    with pytest.raises(Problem, match=r"cannot be read: .* the last one too$"):
        doveadm.Local("anna@example.org", "/nowhere").checksums()
