"""The learnt data never endangers the backup of mail. tests/e2e/test_valkey.py restores it."""

import dataclasses
import datetime
from unittest import mock

import pytest
from backup_stand_in import Site

from ha_mail import Problem
from ha_mail.backup import learnt, report, state
from ha_mail.spam.valkey.client import encode


def test_without_valkey_the_backup_is_complete_and_a_day_of_that_is_reported(monkeypatch, tmp_path):
    site = Site(monkeypatch.setattr, tmp_path, 2)
    site.settings = dataclasses.replace(site.settings, valkey={"hosts": [], "port": 1, "password": ""})
    assert site.back_up() == [] and site.saves == 1
    known, now = state.read(site.settings), datetime.datetime.now(datetime.UTC)
    assert known["run"]["complete"] and "Found 0 Valkey primaries" in known["run"]["warnings"][0]
    assert report.overdue(known, now, now) == []
    assert "spam filter" in report.overdue(known, now + datetime.timedelta(hours=25), now)[-1]


def test_a_truncated_file_is_refused(tmp_path):
    path, data = tmp_path / "keys", encode([b"RS", 0, b"\r\n"]) + encode([])
    path.write_bytes(data)
    assert list(learnt.records(path)) == [(b"RS", 0, b"\r\n")]
    for length in range(len(data)):
        path.write_bytes(data[:length])
        with pytest.raises(Problem, match="damaged"):
            list(learnt.records(path))


def test_an_interrupted_restore_is_finished_by_the_next(monkeypatch, tmp_path):
    settings = Site(monkeypatch.setattr, tmp_path, 2).settings
    data = {learnt.CREATED_KEY: 1000, b"new": b""}
    commands = {"GET": data.get, "SET": data.__setitem__, "SCAN": lambda *_: (b"0", list(data))}
    client = mock.Mock(call=lambda name, *values: commands[name](*values))
    monkeypatch.setattr(learnt, "connect", lambda _settings: client)
    monkeypatch.setattr(learnt, "_bring", lambda _settings, before, _target, skip_empty: before == 1000)
    monkeypatch.setattr(learnt, "records", lambda _path: [(b"first", 0, b""), (b"second", 0, b"")])
    monkeypatch.setattr(learnt, "_replace", mock.Mock(side_effect=[Problem("failover"), None]))
    with pytest.raises(Problem, match="failover"):
        learnt.restore(settings, None, False)
    data[b"first"] = b""
    assert learnt.restore(settings, None, False)["changed"] == 1
