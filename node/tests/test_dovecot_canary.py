"""When the canary runs, and which Dovecot it admits. molecule/replicator runs the test itself."""

import asyncio
import os
import pathlib
import time
import types

import pytest

from ha_mail import Problem
from ha_mail.dovecot import canary, canary_record, health


@pytest.fixture
def node(monkeypatch, tmp_path):
    state = types.SimpleNamespace(version="1", failure="", runs=0, pauses=[])

    def run_test():
        state.runs += 1
        return state.failure

    monkeypatch.setattr(canary_record, "DIRECTORY", str(tmp_path / "canary"))
    monkeypatch.setattr(canary, "installed", lambda: {"dovecot-core": state.version})
    monkeypatch.setattr(canary, "run_test", run_test)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(time, "sleep", state.pauses.append)
    return state


def succeeds(*arguments):
    try:
        canary.main(list(arguments))
    except Problem:
        return False
    return True


def test_each_version_is_tested_once(node):
    assert succeeds() and succeeds() and succeeds("admit") and node.runs == 1
    node.version = "2"
    assert succeeds("admit") and succeeds("admit") and node.runs == 2
    assert succeeds("again") and node.runs == 3


def test_the_versions_from_before_the_canary_keep_serving_but_stop_a_playbook(node):
    node.failure = "no hook"
    assert succeeds("admit") and node.runs == 0
    assert not succeeds() and not succeeds()
    assert succeeds("admit") and not canary_record.fault()
    node.version = "2"
    assert not succeeds("admit")


@pytest.mark.parametrize("remedy", ["repair", "rollback", "accept"])
def test_a_failure_lasts_until_it_is_remedied(node, remedy):
    assert succeeds()
    node.version, node.failure = "2", "no hook"
    assert not succeeds("admit") and not node.pauses
    assert not succeeds("admit") and node.pauses == [canary.RETRY_SECONDS]
    assert asyncio.run(health.Health(1).find_out()).startswith("Dovecot 2 has failed the replication canary: no hook.")
    if remedy == "accept":
        assert succeeds("accept")
    else:
        node.version, node.failure = "1" if remedy == "rollback" else "2", ""
    assert succeeds("admit") and succeeds() and not canary_record.fault()


@pytest.mark.parametrize("content", ["", "[]", "7", '[{"dovecot-core": "1"}, "other", ""]'])
def test_a_damaged_record_admits_nothing_untested(node, content):
    assert succeeds()
    pathlib.Path(canary_record.DIRECTORY, "record.json").write_text(content)
    node.failure = "no hook"
    assert not succeeds("admit")


def test_unpacked_packages_count_and_removed_ones_do_not(monkeypatch):
    listing = "unpacked dovecot-core 1:2.4\nnot-installed dovecot-gssapi \nconfig-files dovecot-ldap 1:2.3\n"
    monkeypatch.setattr(canary.commands, "output", lambda *_command: listing)
    assert canary.installed() == {"dovecot-core": "1:2.4"}
