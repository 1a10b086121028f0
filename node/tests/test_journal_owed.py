"""A node is not fully redundant while its journal owes a replay."""

import dataclasses
import json
import pathlib

import pytest
from journal_fixtures import fixture_ours  # noqa: F401 - fixture

from ha_mail import Problem
from ha_mail.postfix.journal import owed_replays, replay_requests
from ha_mail.postfix.journal import settings as journal_settings
from ha_mail.postfix.journal.owed_replays import Progress
from ha_mail.postfix.journal.settings import Member
from ha_mail.store.replicator import cli, status
from ha_mail.store.replicator.replays import Replays

IN_SYNC = {
    "cut_off": False,
    "different": {},
    "peers": {},
    "further": {},
    "seats": {},
    "counters": {"catch_up_requests": 0},
}


@pytest.fixture(name="configuration")
def fixture_configuration(ours, tmp_path, monkeypatch):
    path = tmp_path / "queue-journal.json"
    path.write_text(json.dumps(dataclasses.asdict(ours)))
    monkeypatch.setattr(journal_settings, "CONFIGURATION", str(path))
    return path


def ask():
    return IN_SYNC | {"replays": cli.open_replays()}


@pytest.mark.usefixtures("configuration")
def test_the_replicator_reports_a_replay_until_it_is_complete(ours):
    assert "A replay for seat01 is open" in status.text(ask())
    with pytest.raises(Problem, match=r"seat01 is open.*journalctl -u ha-mail-queue-replay"):
        status.wait(ask, 0)
    owed_replays.publish(ours, {"r": Progress(is_complete=True)})
    status.wait(ask, 0)
    owed_replays.publish(ours, {})
    replay_requests.complete(ours, replay_requests.pending(ours)[0])
    status.wait(ask, 0)


def test_a_node_without_a_journal_owes_nothing(configuration):
    configuration.unlink()
    status.wait(ask, 0)


@pytest.mark.usefixtures("configuration")
def test_an_unreadable_list_is_no_evidence(ours):
    pathlib.Path(ours.requests).write_text("[{")
    with pytest.raises(Problem, match="not known whether a replay is open"):
        status.wait(ask, 0)


@pytest.mark.usefixtures("configuration")
def test_wait_lasts_as_long_as_a_replay_makes_progress(ours):
    now = [0]

    def sleep(_seconds):
        now[0] += 1
        owed_replays.publish(ours, {"r": Progress(False, min(now[0], 20), f"Attempt {now[0]} was deferred.")})

    with pytest.raises(Problem, match="Attempt 25 was deferred"):
        status.wait(ask, 5, clock=lambda: now[0], sleep=sleep)


@pytest.mark.parametrize("mode", ["active", "passive", "closed", "former"])
def test_only_the_active_site_is_held_up(ours, tmp_path, mode):
    state = tmp_path / "site.json"
    state.write_text(json.dumps({"mode": mode, "epoch": 1, "standby": True, "valid_until": 0}))
    ours = dataclasses.replace(ours, far=(Member("far1", "", ""),), site_state=str(state))
    assert bool(owed_replays.problems(ours, owed_replays.read(ours))) == (mode == "active")


def test_a_request_counts_before_the_journal_can_read_it(tmp_path):
    replays = Replays(str(tmp_path / "durable"), str(tmp_path / "published"))
    replays.save()
    assert replays.is_published()
    replays.add("1", "seat01", 0)
    assert not replays.is_published()
    assert status.outstanding(IN_SYNC | {"spreading_replays": True})
    replays.save()
    assert replays.is_published()
