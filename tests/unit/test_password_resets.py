"""Which runs may reset a generated password, and which changes close sessions."""

import shutil
from unittest import mock

import pytest

from ansible_collections.mail.ha.plugins.action import mail_password_files
from ansible_collections.mail.ha.plugins.module_utils._directory import (
    directory,
    directory_moves,
    password_sources,
    passwords,
    revocations,
)
from ansible_collections.mail.ha.plugins.plugin_utils._operations import password_files

ANNA, SMITH = "anna@a.test", "smith@a.test"


def hashed(password):
    return passwords.make_hash(password, "SSHA256")


def run(folder, account, *requested, entry=None):
    files = password_files.PasswordFiles(folder, encrypted=False)
    plan = files.plan(
        [entry or {"address": ANNA}],
        set(requested),
        lambda entries: [password_sources.compare(one, {ANNA: account}) for one in entries],
    )
    if not plan.refusal(folder):
        files.save_record([])
        files.generate(plan.resets)
    return plan


@pytest.fixture(name="account")
def fixture_account(tmp_path):
    """An account whose password file in tmp_path is in effect."""
    account = {"password": hashed("first")}
    (tmp_path / ANNA).write_text("first\n")
    assert run(tmp_path, account) == password_files.Plan()
    return account


@pytest.mark.parametrize("entry", [None, {"address": SMITH, "renamed_from": ANNA}])
def test_a_clone_is_refused_but_a_deleted_file_is_a_reset(tmp_path, account, entry):
    assert "Found no password file" in run(tmp_path / "clone", account, entry=entry).refusal(tmp_path)
    assert run(tmp_path, account, entry=entry) == password_files.Plan()
    (tmp_path / ANNA).unlink()
    assert run(tmp_path, account, entry=entry).resets
    assert run(tmp_path, account, entry=entry) == password_files.Plan(), "an interrupted reset can be repeated"


@pytest.mark.parametrize("make", [False, "false", True])
@pytest.mark.parametrize("reset", ["option", "deleted file", None])
def test_an_awx_job_generates_no_password_that_would_be_lost(tmp_path, account, make, reset):
    if reset == "deleted file":
        (tmp_path / ANNA).unlink()
    before = {path: path.read_text() for path in tmp_path.iterdir()}
    arguments = {"path": str(tmp_path), "accounts": [{"address": ANNA}], "reset": [ANNA] if reset == "option" else []}
    task = mock.Mock(args=arguments, async_val=0, check_mode=False)
    templar = mock.Mock(template=lambda value: value)
    action = mail_password_files.ActionModule(task, mock.Mock(), None, mock.Mock(path_dwim=str), templar)
    stored = {"accounts": [password_sources.compare({"address": ANNA}, {ANNA: account})]}
    with mock.patch.object(action, "_execute_module", return_value=stored):
        result = action.run(task_vars={"mail_secrets_make": make})
    assert result.get("failed", False) == bool(reset and make is not True)
    assert ({path: path.read_text() for path in tmp_path.iterdir()} != before) == bool(reset and make is True)


def test_an_outdated_file_is_refused(tmp_path, account):
    copy = shutil.copytree(tmp_path, tmp_path / "copy")
    (tmp_path / ANNA).write_text("second\n")
    assert not run(tmp_path, account).refused
    account["password"] = hashed("second")
    assert not run(tmp_path, account).refused
    outdated = {password_files.OUTDATED: [ANNA]}
    assert run(copy, account).refused == outdated
    (copy / password_files.RECORD).unlink()
    assert run(copy, account).refused == outdated
    shutil.copy(copy / ANNA, tmp_path)
    assert run(tmp_path, account).refused == outdated
    assert run(copy, account, ANNA).resets and len((copy / ANNA).read_text().strip()) == 24


def test_a_rehash_and_the_users_own_change_do_not_outdate_a_file(tmp_path, account):
    account.update(password=hashed("her own"), administrator_password=hashed("first"))
    assert run(tmp_path, account) == password_files.Plan()


def test_accounts_that_need_no_file_yet(tmp_path):
    assert run(tmp_path, None).new == [ANNA]
    assert run(tmp_path, {"password": hashed("reset"), "imported_password": hashed("old")}).exempt == [ANNA]
    ldap = {"password": password_sources.LDAP_PREFIX + "01", "administrator_password": ""}
    assert run(tmp_path, ldap).exempt == [ANNA]
    refused = run(tmp_path, ldap, ANNA, SMITH).refused
    assert refused == {password_files.FROM_LDAP: [ANNA], password_files.UNLISTED: [SMITH]}


@pytest.mark.parametrize(
    ("entry", "expected"),
    [
        ({"password": "second"}, {ANNA: "a.test/anna"}),
        ({"password_hash": hashed("second")}, {ANNA: "a.test/anna"}),
        ({"address": SMITH, "renamed_from": ANNA, "password": "second"}, {ANNA: "a.test/anna"}),
        ({"address": SMITH, "renamed_from": ANNA}, {ANNA: None}),
        ({"enabled": False}, {ANNA: None}),
        ({"state": "absent"}, {ANNA: None}),
        ({"password": "first"}, {}),
        ({"seat": "seat02", "quota": 5}, {}),
        ({"address": SMITH, "password": "new"}, {}),
    ],
)
def test_which_changes_close_sessions(entry, expected):
    state = {
        "seats": ["seat01", "seat02"],
        "domains": {"a.test": {"catch_all": None, "enabled": True}},
        "accounts": {ANNA: {"password": hashed("first"), "quota_bytes": 0, "seat": "seat01", "enabled": True}},
        "aliases": {},
    }
    accounts = [{"address": ANNA, **entry}]
    changes, errors = directory.plan(state, {"accounts": accounts}, "SSHA512")
    assert changes and not errors
    assert revocations.needed(accounts, changes, directory_moves.disturbed(state, changes), is_paused=True) == expected
