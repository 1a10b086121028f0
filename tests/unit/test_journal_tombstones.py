"""A refill leaves out deliveries from a time when the store kept no tombstones, once they are on two disks."""

import dataclasses
import json
import os
import pathlib
import time

import pytest
import yaml
from ha_mail_journal import queue_file, refill
from ha_mail_journal.directory import Directory
from ha_mail_journal.kept import Kept
from ha_mail_journal.replay_requests import Request
from ha_mail_journal.settings import Member
from test_journal_replay import ANNA, BEN, DIRECTORY, NAME, OWNERS, fixture_ours, refilled  # noqa: F401 - a fixture
from test_queue_journal import QUEUE


def delivered(ours, seconds_ago, trailer=b""):
    path = Kept.of(ours).path(QUEUE, NAME, "delivered")
    with open(path, "ab") as file:
        file.write(trailer)
    os.utime(path, (time.time() - seconds_ago,) * 2)


@pytest.mark.parametrize(("trailer", "peer_redundant_ago", "expected"), [
    (b"", 0, []), (b"", None, [ANNA, BEN]), (b"", 2000, [ANNA, BEN]), (queue_file.trailer({}), 0, [ANNA, BEN])],
    ids=["converted", "never in sync", "not in sync since", "copy of this release"])
def test_deliveries_before_the_conversion(ours, trailer, peer_redundant_ago, expected):
    ours = dataclasses.replace(ours, peers=(Member("mail2", "127.0.0.1", "mail2.test"),))
    delivered(ours, 1000, trailer)
    Kept.of(ours).note_redundant("mail1", time.time())
    if peer_redundant_ago is not None:
        Kept.of(ours).note_redundant("mail2", time.time() - peer_redundant_ago)
    assert refilled(ours)[0] == expected


@pytest.mark.parametrize(("seconds_ago", "expected"), [(10, [BEN]), (-10, [ANNA, BEN])], ids=["before", "after"])
def test_deliveries_around_the_move_from_the_shared_store(ours, seconds_ago, expected):
    delivered(ours, seconds_ago, queue_file.trailer(OWNERS))
    Kept.of(ours).note_moved(["a.test/anna"])
    Kept.of(ours).note_moved(["a.test/carl"])
    assert refilled(ours)[0] == expected


@pytest.mark.parametrize(("shared", "just_moved", "expected"), [
    ("/srv/mail", [], []), ("/srv/mail", ["a.test/anna"], [ANNA]), ("", [], [ANNA, BEN])],
    ids=["migrating", "the database replica is behind", "replicated from the start"])
def test_mailboxes_that_the_directory_has_as_not_moved(ours, tmp_path, shared, just_moved, expected):
    (tmp_path / "replicator.json").write_text(json.dumps({"shared": shared}))
    ours = dataclasses.replace(ours, replicator=str(tmp_path / "replicator.json"))
    Kept.of(ours).note_moved(just_moved)
    delivered(ours, -10, queue_file.trailer(OWNERS))
    directory = Directory([dataclasses.replace(one, moved=False) for one in DIRECTORY.by_name.values()], [], ["a.test"])
    stored = []
    work = refill.Refill(ours, Request("r", "seat01", 0, time.time()))
    work.run(directory, lambda _name, _message, _recipient, target: stored.append(target.address))
    assert stored == expected


def test_a_repeated_delivery_is_repeated_again_only_for_a_request_that_covers_it(ours):
    delivered(ours, 1000)
    assert refilled(ours, since=time.time() - 500)[0] == []
    assert refilled(ours)[0] == [ANNA, BEN]
    assert refilled(ours, since=time.time() - 500)[0] == [ANNA, BEN]
    assert refilled(ours, since=time.time() + 1)[0] == []


def test_the_conversion_configures_postfix_which_removes_forged_replay_headers():
    plays = yaml.safe_load((pathlib.Path(__file__).parents[2] / "playbooks/upgrade.yml").read_text())
    (roles,) = {tuple(play["vars"]["__upgrade_conversion_roles"]) for play in plays
                if "__upgrade_conversion_roles" in play.get("vars", {})}
    assert "postfix" in roles
