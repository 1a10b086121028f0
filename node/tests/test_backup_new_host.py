"""A restore on a new backup host, which has to get the archive from a remote repository first."""

import os
from unittest import mock

import pytest

from ha_mail import Problem
from ha_mail.backup import archive, directory, periods, recovery, remotes
from ha_mail.transfer import mailboxes
from ha_mail.transfer.settings import Place, Settings


@pytest.fixture(name="settings")
def fixture_settings(monkeypatch, tmp_path):
    settings = Settings(str(tmp_path), 1, "slot", 4, {"daily": 1}, 1, places=(Place("far", "sftp:backup@far:/srv"),))
    os.makedirs(settings.work)
    for module, name in ((periods, "catch_up"), (directory, "refresh"), (remotes, "create_archive"), (remotes, "pull")):
        monkeypatch.setattr(module, name, mock.Mock())
    monkeypatch.setattr(archive, "times", lambda _settings: [])
    monkeypatch.setattr(mailboxes, "system", lambda: "1")
    return settings


def test_a_repository_that_refuses_the_host_is_not_taken_for_an_empty_one(settings):
    assert recovery.changes(settings, None, [], [])["changes"] == 0
    remotes.pull.side_effect = Problem("Permission denied.")
    with pytest.raises(
        Problem, match=r"never got the backups that far .*denied.*id_ed25519\.pub.*Nothing was restored"
    ):
        recovery.changes(settings, None, [], [])
