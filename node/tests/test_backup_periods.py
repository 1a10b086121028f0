"""Backups at one of two sites: when they idle, and how the WAL of different histories is kept apart."""

import dataclasses
import datetime
import os
import pathlib
import shutil
import time
from typing import Any
from unittest import mock

import pytest

from ha_mail import Problem
from ha_mail.backup import archive, directory, history, periods, recovery, report, state, words
from ha_mail.sites import status_client
from ha_mail.transfer.settings import Settings

SEGMENT, START, DAY = "000000020000000000000007", 1_900_000_000, 86400


def moment(seconds: int) -> datetime.datetime:
    return datetime.datetime.fromtimestamp(START + seconds, datetime.UTC)


class Host:
    """A backup host with a clock, and what its site's agents say."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.settings = Settings(str(folder), 0, "slot", 1, {}, 14, site_agents=("mail1:1",))
        self.kept, self.now = directory.place(self.settings), 0
        self.status: dict[str, Any] | None = {"mode": "active", "epoch": 1}
        os.makedirs(self.settings.work)

    def enter(self, now: int, epoch: int) -> None:
        self.now, self.status = now, {"mode": "active", "epoch": epoch}
        periods.enter(self.settings, self.kept)

    def archive(self, content: str) -> None:
        (self.kept / "base" / moment(self.now).strftime(periods.STAMP)).mkdir(parents=True)
        periods.note_copy(self.settings, self.kept, moment(self.now))
        (self.kept / "wal").mkdir()
        (self.kept / "wal" / SEGMENT).write_text(content)

    def segment_at(self, seconds: int) -> str:
        return (periods.folder_of(self.kept, moment(seconds)) / "wal" / SEGMENT).read_text()


@pytest.fixture(name="host")
def fixture_host(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Host:
    host = Host(tmp_path)
    monkeypatch.setattr(status_client, "ask", lambda *_: host.status)
    monkeypatch.setattr(time, "time", lambda: START + host.now)
    host.enter(0, 1)
    host.archive("first")
    host.enter(100, 1)
    return host


def test_each_period_keeps_its_own_file_of_the_same_name(host: Host) -> None:
    for now, epoch, content in ((500, 3, "second"), (900, 5, "third")):
        host.enter(now, epoch)
        host.archive(content)
        host.enter(now + 100, epoch)
    assert [host.segment_at(seconds) for seconds in (50, 100, 500, 600, 950)] == [
        "first",
        "first",
        "second",
        "second",
        "third",
    ]
    assert list(history.holds(host.settings)) == [START + 500, START + 900]
    for seconds in (101, 499, 700):
        with pytest.raises(Problem, match="this site was not active"):
            host.segment_at(seconds)


def test_a_restore_records_a_switch_back_and_otherwise_takes_no_lock(host: Host) -> None:
    with state.lock(host.settings, "directory"):
        periods.catch_up(host.settings, host.kept)
    host.now, host.status = 500, {"mode": "active", "epoch": 3}
    periods.catch_up(host.settings, host.kept)
    with pytest.raises(Problem, match="this site was not active"):
        host.segment_at(300)


def test_a_crash_while_a_period_is_set_aside_splits_nothing(host: Host) -> None:
    rename = pathlib.Path.rename

    def crash(path: pathlib.Path, target: pathlib.Path) -> None:
        rename(path, target)
        raise KeyboardInterrupt

    with mock.patch.object(pathlib.Path, "rename", crash), pytest.raises(KeyboardInterrupt):
        host.enter(500, 3)
    host.enter(600, 3)
    assert host.segment_at(50) == "first" and len(directory.copies(periods.folder_of(host.kept, moment(50)))) == 1
    assert not directory.copies(host.kept)


def test_an_earlier_period_stays_for_its_days_however_long_ago_it_ended(host: Host) -> None:
    host.enter(100 * DAY, 3)
    [folder] = host.kept.glob("earlier/*")
    os.utime(folder, (time.time(), time.time()))
    for days, exists in ((114, True), (115, False)):
        host.now = days * DAY
        periods.thin(host.settings, host.kept)
        assert folder.exists() == exists


def test_a_single_site_keeps_no_record_and_its_archive_is_set_aside_for_a_second_one(host: Host) -> None:
    (host.kept / periods.RECORD).unlink()
    periods.enter(dataclasses.replace(host.settings, site_agents=()), host.kept)
    assert sorted(path.name for path in host.kept.iterdir()) == ["base", "wal"]
    host.enter(500, 1)
    assert host.segment_at(499) == "first" and not (host.kept / "wal").exists()


@pytest.mark.parametrize(
    ("epoch", "system", "is_refused"),
    [(3, "7", True), (1, "7", False), (3, "8", False)],
    ids=["after a switch and back", "in the same epoch", "after the directory was lost"],
)
def test_a_new_host_does_not_take_the_last_snapshot_for_the_time_of_the_other_site(
    host: Host, monkeypatch: pytest.MonkeyPatch, epoch: int, system: str, is_refused: bool
) -> None:
    last, record = archive.Snapshot(moment(100), "id", "/present", "7"), (host.kept / periods.RECORD).read_text()
    monkeypatch.setattr(archive, "read", lambda _settings, _snapshot, path: {"directory/period.json": record}[path])
    monkeypatch.setattr(recovery, "_from_archive", lambda _copies, snapshot: snapshot)
    shutil.rmtree(host.kept)
    host.enter(30 * DAY, epoch)
    host.archive("new host")
    copies = mock.Mock(settings=host.settings, snapshots=[last], systems=archive.Systems(host.settings, system))
    assert recovery._source(copies, moment(50)) == last
    if is_refused:
        with pytest.raises(Problem, match="the other site may have been active"):
            recovery._source(copies, moment(20 * DAY))
    else:
        assert recovery._source(copies, moment(20 * DAY)) == last


def test_a_copy_that_was_made_across_a_switch_is_not_kept(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    def switch(*_command: str, seconds: int) -> None:
        (host.kept / "base/half").mkdir(exist_ok=True)
        host.status = {"mode": "active", "epoch": 5}

    monkeypatch.setattr(directory.commands, "output", switch)
    host.status = {"mode": "active", "epoch": 3}
    with pytest.raises(Problem, match="The active site changed"):
        directory.refresh(host.settings)
    assert not directory.copies(host.kept)


@pytest.mark.parametrize(
    ("mode", "command", "code"),
    [("passive", "run", 0), ("closed", "prove", 0), ("passive", "site", 1), ("", "run", 1)],
)
def test_a_site_that_is_not_active_touches_nothing(
    host: Host, monkeypatch: pytest.MonkeyPatch, mode: str, command: str, code: int
) -> None:
    host.status = {"mode": mode, "epoch": 2} if mode else None
    monkeypatch.setattr(words.settings, "read", lambda: host.settings)
    for name in ("umask", "chdir"):
        monkeypatch.setattr(os, name, lambda _value: None)
    work = mock.Mock()
    with mock.patch.dict(os.environ), mock.patch.multiple(words, run=work, prove=work, _restore=work):
        assert words.main([command]) == code
    assert not work.mock_calls and periods.idle_mode(host.settings) == mode


def test_backups_are_due_from_when_the_site_was_last_idle() -> None:
    known = dict.fromkeys(("saved", "well_proved", "learnt_failing_since"), moment(0).isoformat())
    assert len(report.overdue(known, moment(9 * DAY), moment(0))) == 3
    assert report.overdue(known, moment(9 * DAY + 3600), moment(0), moment(9 * DAY)) == []
    assert len(report.overdue(known, moment(9 * DAY + 4 * 3600), moment(0), moment(9 * DAY))) == 1


@pytest.mark.parametrize(
    ("modes", "expected"),
    [(["closed", "", "active"], "active"), (["closed", "former"], "former"), (["", "closed"], "closed"), ([""], None)],
)
def test_one_closed_node_does_not_speak_for_its_site(
    monkeypatch: pytest.MonkeyPatch, modes: list[str], expected: str | None
) -> None:
    monkeypatch.setattr(status_client, "_fetch", lambda mode, *_: {"mode": mode, "epoch": 1} if mode else None)
    assert (status_client.ask(modes, "") or {}).get("mode") == expected
