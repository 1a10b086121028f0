"""A refill leaves out deliveries from a time when the store kept no tombstones, once they are on two disks."""

import dataclasses
import json
import os
import pathlib
import time

import pytest
import yaml
from journal_fixtures import (  # noqa: F401 - fixtures
    ANNA,
    BEN,
    DIRECTORY,
    NAME,
    OWNERS,
    QUEUE,
    fixture_nodes,
    fixture_ours,
    fixture_site,
    message_file,
    refilled,
)

from ha_mail.postfix.journal import exemptions, queue_file, refill
from ha_mail.postfix.journal.directory import Directory
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.replay_requests import Request
from ha_mail.postfix.journal.settings import Member


def delivered(ours, seconds_ago, trailer=b""):
    path = Kept.of(ours).path(QUEUE, NAME, "delivered")
    with open(path, "ab") as file:
        file.write(trailer)
    os.utime(path, (time.time() - seconds_ago,) * 2)


def report_sync(settings, **seconds_from_now):
    for node, seconds in seconds_from_now.items():
        Kept.of(settings).note_redundant(node, time.time() + seconds)
    exemptions.note_first_sync(settings)


@pytest.mark.parametrize(
    ("trailer", "synced", "expected"),
    [
        (b"", {"mail2": 100}, []),
        (b"", {}, [ANNA, BEN]),
        (b"", {"mail2": -2000}, [ANNA, BEN]),
        (b"", {"mail2": 300}, [ANNA, BEN]),
        (queue_file.trailer({}), {"mail2": 100}, [ANNA, BEN]),
    ],
    ids=["converted", "never in sync", "not in sync since", "in sync only after the loss", "copy of this release"],
)
def test_deliveries_before_the_conversion(ours, trailer, synced, expected):
    ours = dataclasses.replace(ours, peers=(Member("mail2", "127.0.0.1", "mail2.test"),))
    delivered(ours, 1000, trailer)
    exemptions.note_start(ours)
    report_sync(ours, mail1=100, **synced)
    assert refilled(ours, until=time.time() + 200)[0] == expected


@pytest.mark.parametrize("event", ["move", "conversion", "none"])
def test_deliveries_of_a_message_that_waits_for_another_recipient(site, event):
    site.accept()
    site.path.write_bytes(message_file([ANNA]))
    site.restart()
    site.step()
    for side in (site.ours, site.theirs):
        if event == "move":
            exemptions.note_moved(side, ["a.test/anna", "a.test/ben"])
        elif event == "conversion":
            exemptions.note_start(side)
            report_sync(side, mail1=100, mail2=100)
    site.path.write_bytes(message_file([ANNA, BEN]))
    site.restart()
    site.step()
    for side in (site.ours, site.theirs):
        assert refilled(side, until=time.time() + 200)[0] == ([ANNA, BEN] if event == "none" else [BEN])


def test_a_replay_for_one_recipient_leaves_another_one_exempt(ours):
    delivered(ours, 1000, queue_file.trailer(OWNERS))
    exemptions.note_moved(ours, ["a.test/anna"])
    time.sleep(0.05)
    assert [refilled(ours)[0], refilled(ours)[0]] == [[BEN], [BEN]]


@pytest.mark.parametrize(("seconds_ago", "expected"), [(10, [BEN]), (-10, [ANNA, BEN])], ids=["before", "after"])
def test_deliveries_around_the_move_from_the_shared_store(ours, seconds_ago, expected):
    delivered(ours, seconds_ago, queue_file.trailer(OWNERS))
    exemptions.note_moved(ours, ["a.test/anna"])
    exemptions.note_moved(ours, ["a.test/carl"])
    assert refilled(ours)[0] == expected


@pytest.mark.parametrize(
    ("shared", "just_moved", "expected"),
    [("/srv/mail", [], []), ("/srv/mail", ["a.test/anna", "a.test/ben"], [ANNA]), ("", [], [ANNA, BEN])],
    ids=["migrating", "the database replica is behind", "replicated from the start"],
)
def test_mailboxes_that_the_directory_has_as_not_moved(ours, tmp_path, shared, just_moved, expected):
    (tmp_path / "replicator.json").write_text(json.dumps({"shared": shared}))
    ours = dataclasses.replace(ours, replicator=str(tmp_path / "replicator.json"))
    exemptions.note_moved(ours, just_moved)
    exemptions.note_moved_back(ours, ["a.test/ben"])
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
    (roles,) = {
        tuple(play["vars"]["__upgrade_conversion_roles"])
        for play in plays
        if "__upgrade_conversion_roles" in play.get("vars", {})
    }
    assert "postfix" in roles
