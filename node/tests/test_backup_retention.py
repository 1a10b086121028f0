"""When a backup host deletes copies of mailboxes, snapshots and temporary directories."""

import dataclasses
import datetime
import json
import os
import pathlib
import time

import pytest
from backup_stand_in import Site

from ha_mail import Problem
from ha_mail.backup import archive, history, manifest, remotes, state
from ha_mail.transfer import mailboxes
from ha_mail.transfer.settings import Place, Settings

REMOTE = Place("remote", "/nonexistent")
SNAPSHOT_TIMES = {"first": 1000, "second": 2000, "third": 3000}


@pytest.fixture(name="site")
def fixture_site(monkeypatch, tmp_path):
    """Three mailboxes were backed up, and the accounts of user1 and user2 have been removed since."""
    site = Site(monkeypatch.setattr, tmp_path, 3)
    assert site.back_up() == []
    site.accounts, site.expired, ask = 1, [], mailboxes.ask
    monkeypatch.setattr(
        mailboxes, "ask", lambda query: ([name] for name in site.expired) if query == mailboxes.EXPIRED else ask(query)
    )
    return site


def copies(site):
    return sorted(os.listdir(site.settings.mailbox("example.org")))


def test_a_copy_is_deleted_only_when_the_directory_names_it_as_expired(site):
    assert site.back_up() == [] and copies(site) == ["user0", "user1", "user2"]
    site.expired = ["example.org/user2", "example.org/never-backed-up"]
    assert site.back_up() == [] and copies(site) == ["user0", "user1"]


def test_a_name_that_is_no_mailbox_deletes_nothing(site):
    site.expired = ["", "example.org", "example.org/", "example.org/user0/../user1"]
    assert site.back_up() == [] and copies(site) == ["user0", "user1", "user2"]


def test_a_recreated_directory_does_not_expire_the_copies_of_the_lost_one(site):
    site.system, site.expired = "2", ["example.org/user2"]
    assert site.back_up() == [] and "user2" in copies(site)


def test_a_copy_with_a_damaged_manifest_does_not_expire(site):
    site.expired = ["example.org/user2"]
    pathlib.Path(site.settings.mailbox("example.org/user2"), manifest.FILE).write_text("{")
    assert site.back_up() == [] and "user2" in copies(site)


class Restic:
    """A repository of three snapshots, of which the tiers keep the last."""

    def __init__(self):
        self.snapshots, self.failing = list(SNAPSHOT_TIMES), ""

    def __call__(self, _settings, command, *ids, options=(), **_rest):
        if command == self.failing:
            raise Problem(f"{command} failed")
        times = {name: datetime.datetime.fromtimestamp(SNAPSHOT_TIMES[name], datetime.UTC) for name in self.snapshots}
        listed = [{"id": name, "time": when.isoformat(), "paths": ["/present"]} for name, when in times.items()]
        if command == "forget" and not ids:
            assert "--dry-run" in options, "restic would remove held snapshots too"
            return 0, json.dumps([{"keep": listed[-1:], "remove": listed[:-1] or None}]), ""
        self.snapshots = [name for name in self.snapshots if command != "forget" or name not in ids]
        return 0, json.dumps(listed), ""


@pytest.fixture(name="restic")
def fixture_restic(monkeypatch):
    monkeypatch.setattr(archive, "restic", Restic())
    return archive.restic


@pytest.fixture(name="settings")
def fixture_settings(tmp_path):
    (tmp_path / "work").mkdir()
    return Settings(str(tmp_path), 1, "slot", 1, {"daily": 1}, 1, places=(REMOTE,))


def test_a_held_snapshot_is_forgotten_only_after_its_hold_has_ended(settings, restic, monkeypatch):
    history.hold(settings, SNAPSHOT_TIMES["second"] + 1)
    remotes.prune_archive(settings)
    assert restic.snapshots == ["second", "third"]
    later = time.time() + (history.HOLD_DAYS + 1) * 86400
    monkeypatch.setattr(time, "time", lambda: later)
    remotes.prune_archive(settings)
    assert restic.snapshots == ["third"]


def test_without_a_tier_every_snapshot_stays(settings, restic):
    remotes.prune_archive(dataclasses.replace(settings, keep={"daily": 0}))
    assert restic.snapshots == list(SNAPSHOT_TIMES)


def test_nothing_is_forgotten_while_a_restore_reads_the_archive(settings, restic):
    with state.lock(settings, "archive", shared=True):
        remotes.prune_archive(settings)
    assert restic.snapshots == list(SNAPSHOT_TIMES)
    remotes.prune_archive(settings)
    assert restic.snapshots == ["third"]


def test_a_new_host_forgets_nothing_before_it_has_the_holds_of_the_previous_one(settings, restic):
    state.note(settings, to_pull=[REMOTE.name])
    remotes.prune_archive(settings)
    assert restic.snapshots == list(SNAPSHOT_TIMES)


def test_nothing_is_forgotten_if_the_holds_cannot_be_read(settings, restic):
    history.hold(settings, SNAPSHOT_TIMES["second"])
    pathlib.Path(settings.present, history.HOLDS).write_text("{")
    with pytest.raises(ValueError, match="Expecting"):
        remotes.prune_archive(settings)
    assert restic.snapshots == list(SNAPSHOT_TIMES)


def test_a_remote_repository_is_not_pruned_before_a_new_host_has_pulled_it(settings, restic, monkeypatch):
    monkeypatch.setattr(remotes, "seconds_until_next_run", lambda _settings: 60)
    state.note(settings, to_pull=[REMOTE.name])
    restic.failing = "copy"
    assert remotes.update_all(settings, state.now()) == ["copy failed"]
    assert restic.snapshots == list(SNAPSHOT_TIMES)
    state.note(settings, to_pull=[])
    assert remotes.update_all(settings, state.now()) == ["copy failed"]
    assert restic.snapshots == ["third"], "a full repository refuses the copy, and has to be pruned"


def test_only_the_temporary_directories_of_ended_processes_are_deleted(settings):
    above_every_process_id = 2**22 + 1
    for name in (f"{above_every_process_id}-restore", "other"):
        pathlib.Path(settings.work, name, "mail").mkdir(parents=True)
    with state.scratch(settings) as in_use:
        state.remove_abandoned(settings)
        assert sorted(os.listdir(settings.work)) == [os.path.basename(in_use), "other"]


@pytest.mark.parametrize(
    ("target", "only", "deletes"), [("work", [], True), ("work", ["a.test/anna"], False), ("new", [], False)]
)
def test_restic_deletes_in_a_target_only_to_make_all_of_it_equal(settings, monkeypatch, target, only, deletes):
    given, path = [], f"{settings.folder}/{target}"
    monkeypatch.setattr(archive, "restic", lambda *_, options, **_rest: given.extend(options))
    snapshot = archive.Snapshot(datetime.datetime.now(datetime.UTC), "first", "/present", "1")
    assert archive.bring(settings, snapshot, "mail", path, only=only)
    assert f"--target={path}" in given and ("--delete" in given) == deletes
