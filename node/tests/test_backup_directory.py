"""When a backup host deletes base backups and WAL of the directory."""

import datetime
import json
import os
import pathlib

import pytest

from ha_mail import Problem
from ha_mail.backup import directory, periods
from ha_mail.transfer.settings import Settings

RETENTION_DAYS = 14


def segment(age_days):
    """The first WAL file of a base backup of this age."""
    return f"{1:08X}{0:08X}{100 - int(age_days):08X}"


def write_base_backup(path, age_days):
    path.mkdir(parents=True)
    (path / "backup_label").write_text(f"START WAL LOCATION: 0/2000028 (file {segment(age_days)})\n")
    (path / "backup_manifest").write_text(json.dumps({"WAL-Ranges": [{"Timeline": 1, "End-LSN": "0/2000100"}]}))
    (path / "age").write_text(str(age_days))


class Host:
    """A backup host with stand-ins for PostgreSQL's programs."""

    def __init__(self, folder):
        self.settings = Settings(str(folder), 0, "slot", 1, {}, RETENTION_DAYS)
        self.kept, self.failing, self.wal_kept_from = directory.place(self.settings), "", None
        self.timeline = 1
        (self.kept / "wal").mkdir(parents=True)
        os.makedirs(self.settings.work)

    def add(self, *ages):
        for age in ages:
            time = datetime.datetime.now(datetime.UTC) - datetime.timedelta(age)
            write_base_backup(self.kept / "base" / time.strftime(periods.STAMP), age)

    def ages(self):
        return [float((path / "age").read_text()) for _time, path in directory.copies(self.kept)]

    def tear(self):
        """The databases no longer have the WAL that comes next."""
        (self.kept / "wal" / segment(0)).touch()
        directory._begin_anew(self.settings)

    def old_wal(self):
        return [path.name for path in self.kept.glob("wal-until-*/*")]

    def output(self, path, *arguments, **_options):
        program = os.path.basename(path)
        if program == "pg_basebackup":
            write_base_backup(pathlib.Path(arguments[1].removeprefix("--pgdata=")), 0)
        if program == self.failing:
            raise Problem(f"{program} failed")
        if program == "pg_archivecleanup":
            self.wal_kept_from = arguments[1]
        answers = {
            "IDENTIFY_SYSTEM": f"7|{self.timeline}",
            "TIMELINE_HISTORY 2": "00000002.history|1\t0/2000000\tx\n\n",
        }
        return answers.get(arguments[-1], "")


@pytest.fixture(name="host")
def fixture_host(tmp_path, monkeypatch):
    host = Host(tmp_path)
    monkeypatch.setattr(directory.commands, "output", host.output)
    return host


@pytest.mark.parametrize(
    ("before", "after"),
    [([30, 20, 15, 13, 2], [15, 13, 2, 0]), ([60, 50], [50, 0]), ([13, 0.5], [13, 0.5]), ([], [0])],
    ids=["daily backups", "after a long outage", "nothing is due", "the first backup"],
)
def test_every_moment_of_the_retention_keeps_a_base_backup_and_its_wal(host, before, after):
    host.add(*before)
    directory.refresh(host.settings)
    assert host.ages() == after
    assert host.wal_kept_from == segment(after[0])


def test_after_a_gap_in_the_wal_a_new_base_backup_replaces_the_old_ones(host):
    host.add(3, 0.5)
    host.tear()
    directory.refresh(host.settings)
    assert host.ages() == [0] and not host.old_wal() and not directory.torn(host.settings)


def test_a_replaced_archive_stays_for_the_retention(host):
    host.add(30, 0.5)
    host.tear()
    directory.refresh(host.settings)
    (folder,) = host.kept.glob("replaced/*")
    assert len(directory.copies(folder)) == 2 and [path.name for path in folder.glob("wal-until-*/*")] == [segment(0)]
    os.utime(folder, (0, folder.stat().st_mtime - (RETENTION_DAYS + 1) * 86400))
    directory.refresh(host.settings)
    assert not folder.exists()


def test_a_base_backup_from_an_abandoned_timeline_replaces_nothing(host):
    host.add(0.5)
    host.tear()
    host.timeline = 2
    with pytest.raises(Problem, match="changes that the leader lacks"):
        directory.refresh(host.settings)
    assert host.ages() == [0.5] and directory.torn(host.settings)


@pytest.mark.parametrize(
    "failing",
    ["psql", "pg_basebackup", "pg_verifybackup"],
    ids=["the databases have lost the directory", "the transfer fails", "the new backup is damaged"],
)
def test_nothing_is_deleted_until_a_new_base_backup_is_verified(host, failing):
    host.add(30, 20, 0.5)
    host.tear()
    host.failing = failing
    with pytest.raises(Problem, match=failing):
        directory.refresh(host.settings)
    assert host.ages() == [30, 20, 0.5] and host.wal_kept_from is None
    assert host.old_wal() == [segment(0)] and directory.torn(host.settings)
    host.failing = ""
    directory.refresh(host.settings)
    assert host.ages() == [0]


def test_the_wal_stays_if_the_oldest_base_backup_does_not_name_its_first_file(host):
    host.add(3, 0.5)
    (directory.copies(host.kept)[0][1] / "backup_label").write_text("")
    directory.refresh(host.settings)
    assert host.wal_kept_from is None
