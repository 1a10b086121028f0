"""What was imported stays until the inventory names that field."""

import copy
import random

import pytest

from ansible_collections.mail.ha.plugins.module_utils._directory import account_import, addresses, directory, passwords

ANNA, INFO = "anna@a.test", "info@a.test"
EMPTY = {"seats": ["seat01"], "domains": {}, "accounts": {}, "aliases": {}, "mailboxes": {}}
HASH = passwords.make_hash("imported", "SSHA256")
DEFAULTS = {"quota": 2**30, "enabled": True, "forward": [], "keep": True, "send_as": []}
IMPORTED = {"quota": 20 * 2**30, "enabled": False, "forward": ["deputy@other.test"], "keep": False}
CHOICES = {
    "quota": [0, 5],
    "enabled": [True, False],
    "forward": [[], ["x@other.test"]],
    "keep": [True, False],
    "send_as": [[], ["office@a.test"]],
}


def applied(state, changes, errors):
    assert not errors
    state = copy.deepcopy(state)
    for change in changes:
        table = state[{"alias": "aliases"}.get(change["kind"], change["kind"] + "s")]
        table[change["name"]] = table.pop(change["renamed_from"]) if "renamed_from" in change else change["after"]
    return state


def converge(state, complete=directory.with_defaults, **lists):
    state = applied(state, *directory.plan(state, complete(lists), "SSHA256"))
    assert directory.plan(state, complete(lists), "SSHA256") == ([], [])
    return state


def imported(state=EMPTY, **more):
    given = {
        "accounts": [{"address": ANNA, "place": "f", "password_hash": HASH, **IMPORTED, **more}],
        "aliases": [{"address": INFO, "place": "f", "destinations": ["x@other.test"], "enabled": False}],
    }
    state = applied(state, *account_import.plan(state, given)[:2])
    assert account_import.plan(state, given)[:2] == ([], [])
    return state


def settings(state, address=ANNA):
    account = state["accounts"][address]
    return {key: account.get(key, value) for key, value in DEFAULTS.items()} | {"quota": account["quota_bytes"]}


@pytest.mark.parametrize("seed", range(40))
def test_any_sequence_of_partial_entries_resets_and_renames(seed):
    draw, state, address = random.Random(seed), imported(), ANNA
    expected, declared = DEFAULTS | IMPORTED, set()
    for step in range(8):
        named = {key: draw.choice(values) for key, values in CHOICES.items() if draw.random() < 0.2}
        extra = draw.choice([{}, {"password": f"new{step}"}, {"address": f"a{step}@a.test", "renamed_from": address}])
        entry = {"address": address, **named, **extra}
        if is_inventory := draw.random() < 0.7:
            declared |= named.keys()
            expected |= {key: DEFAULTS[key] for key in declared}
        expected |= named
        expected["keep"] |= not expected["forward"]
        state = converge(state, directory.with_defaults if is_inventory else dict, accounts=[entry])
        address = entry["address"]
        assert settings(state, address) == expected


def test_an_alias_stays_disabled_until_the_inventory_names_that():
    entry = {"address": INFO, "destinations": ["y@other.test"]}
    state = converge(imported(), aliases=[entry], domains=[{"name": "a.test"}])
    assert state["aliases"][INFO]["enabled"] is False and state["domains"] == imported()["domains"]
    partial = [{"address": INFO, "enabled": False}]
    assert not addresses.check_directory([{"name": "a.test"}], [], partial)
    state = converge(state, aliases=partial)
    assert state["aliases"][INFO] == {"destinations": ["y@other.test"], "enabled": False}
    assert "enabled" not in converge(state, aliases=[entry])["aliases"][INFO]


def test_importing_only_a_password_leaves_the_settings_declarative():
    state = converge(EMPTY, domains=[{"name": "a.test"}], accounts=[{"address": ANNA, "password": "x", "quota": 5}])
    assert settings(converge(imported(state, listed="settings"), accounts=[{"address": ANNA}])) == DEFAULTS


def test_settings_imported_into_an_existing_account_stay():
    state = converge(EMPTY, domains=[{"name": "a.test"}], accounts=[{"address": ANNA, "password": "x"}])
    assert settings(converge(imported(state), accounts=[{"address": ANNA}])) == DEFAULTS | IMPORTED


def test_an_account_from_ldap_keeps_its_quota():
    entry = {"address": ANNA, "ldap_id": "01", "quota": 5}
    state = converge(EMPTY, dict, domains=[{"name": "a.test"}], accounts=[entry])
    assert settings(converge(state, accounts=[{"address": ANNA, "password": "taken over"}]))["quota"] == 5


def test_an_older_schema_keeps_the_values_without_the_new_column():
    state = converge(imported({**EMPTY, "old_schema": True}), accounts=[{"address": ANNA, "quota": 5}])
    assert settings(state) == DEFAULTS | IMPORTED | {"quota": 5} and "imported_fields" not in str(state)
