"""Backups, restores and the restore test leave probe accounts alone."""

import pytest
from backup_stand_in import Site, user

from ansible_collections.mail.ha.plugins.module_utils._directory.probe_accounts import CANDIDATES, marked_hash
from ha_mail import Problem
from ha_mail.backup import accounts, archive, history, probes, prove, state
from ha_mail.transfer import mailboxes, replicator

PROBE, UNMARKED = "s1@probe.test", "{SSHA512}" + "A" * 108
ANNA, TODAY = {"anna@a.test": UNMARKED}, {PROBE: marked_hash(PROBE, "new")}


def lists(hashes):
    return {
        "mail_domains": [{"name": name} for name in sorted({address.partition("@")[2] for address in hashes})],
        "mail_accounts": [
            {"address": address, "password_hash": stored, "quota": "1", "enabled": True}
            for address, stored in hashes.items()
        ],
        "mail_aliases": [],
        "mailboxes": {address: f"id of {address}" for address in hashes},
    }


def wanted(then, now, as_it_was=True, is_new_site=False):
    ownership = accounts.Ownership(lambda _address, name: [] if is_new_site else [name], (), is_new_site)
    return accounts.wanted(then, now, ownership, as_it_was)


@pytest.mark.parametrize("as_it_was", [True, False])
@pytest.mark.parametrize("is_new_site", [True, False])
@pytest.mark.parametrize(
    ("then", "now"),
    [
        ({}, TODAY),
        (TODAY, {}),
        ({PROBE: marked_hash(PROBE, "old")}, TODAY),
        ({PROBE: UNMARKED}, TODAY),
        ({"gone@probe.test": marked_hash("gone@probe.test", "new")}, TODAY),
    ],
)
def test_a_restore_is_the_same_as_without_probe_accounts(then, now, as_it_was, is_new_site):
    expected = wanted(lists(ANNA), lists({}), as_it_was, is_new_site)
    assert wanted(lists(ANNA | then), lists(now), as_it_was, is_new_site) == expected


def test_a_user_with_such_an_address_is_restored_but_never_into_a_probe_account():
    then = lists({PROBE: UNMARKED}) | {"mailboxes": {PROBE: "her id"}}
    assert wanted(then, lists({}))["back"] == [PROBE]
    with pytest.raises(Problem, match="another owner"):
        wanted(then, lists(TODAY))


def test_a_request_for_a_probe_account_is_refused():
    probes.refuse_restore(lists(TODAY | ANNA))
    with pytest.raises(Problem, match="--tags prober"):
        probes.refuse_restore(lists(TODAY))


@pytest.fixture(name="site")
def fixture_site(monkeypatch, tmp_path):
    """user0 is a probe account, and user1 a user."""
    site, ask = Site(monkeypatch.setattr, tmp_path, 2), mailboxes.ask
    rows = {
        CANDIDATES: [
            ["user0@example.org", marked_hash("user0@example.org", "secret"), "example.org/user0"],
            ["user1@example.org", UNMARKED, "example.org/user1"],
        ],
        prove.STORED: [["example.org/user0"], ["example.org/user1"]],
    }
    monkeypatch.setattr(mailboxes, "ask", lambda query, *_: rows.get(query) or ask(query))
    return site


def test_purged_probe_messages_hold_no_snapshot_and_are_not_counted(site):
    assert site.back_up() == []
    holds, site.messages[user(0)] = history.holds(site.settings), 0
    assert site.back_up() == [] and history.holds(site.settings) == holds
    assert state.read(site.settings)["run"]["mailboxes"] == 1


def test_the_restore_test_neither_chooses_nor_misses_a_probe_mailbox(site, monkeypatch):
    stored = {"example.org/user0", "example.org/user1"}
    monkeypatch.setattr(replicator, "stored", lambda *_: stored)
    monkeypatch.setattr(prove, "_prove_directory", lambda *_: stored)
    monkeypatch.setattr(prove, "_prove_mailboxes", lambda *_: [])
    monkeypatch.setattr(archive, "times", lambda *_: [None])
    monkeypatch.setattr(archive, "check", lambda *_: None)
    monkeypatch.setattr(archive, "directories", lambda *_: {"example.org/user1"})
    report = prove.everything(site.settings)
    assert (report["mailboxes"], report["problems"], report["warnings"]) == (["user1@example.org"], [], [])
