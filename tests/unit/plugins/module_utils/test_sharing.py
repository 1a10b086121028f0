"""Members, restricted lists and alias domains in the directory's plan."""

import pytest

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, directory, sharing, spelling

ANNA, BEN, INFO = (f"{name}@a.test" for name in ("anna", "ben", "info"))
READER = {"address": ANNA, "rights": "read", "send": False}


def state(**more):
    account = {"password": "{SSHA512}x", "quota_bytes": 1024**3, "seat": "s", "enabled": True}
    return {
        "seats": ["s"],
        "domains": {"a.test": {"catch_all": None, "enabled": True}},
        "accounts": {ANNA: dict(account), BEN: dict(account), INFO: {**account, "members": [READER]}},
        "aliases": {"all@a.test": {"destinations": [ANNA], "writers": ["members"], "members_send_as": False}},
        **more,
    }


def statements(wanted, current=None):
    changes, errors = directory.plan(current or state(), wanted)
    assert errors == []
    return [
        one
        for change in changes
        if change["after"] and "renamed_from" not in change
        for one in sharing.statements(change)
    ]


def test_the_same_entries_change_nothing():
    alias = {"address": "all@a.test", "destinations": [ANNA], "writers": ["Members"], "members_send_as": False}
    wanted = {"accounts": [{"address": INFO, "members": [{"address": ANNA.upper()}]}], "aliases": [alias]}
    assert directory.plan(state(), directory.with_defaults({k: spelling.canonical(v) for k, v in wanted.items()})) == (
        [],
        [],
    )


def test_only_the_inventory_resets_what_it_leaves_out():
    wanted = {"accounts": [{"address": INFO}], "aliases": [{"address": "all@a.test", "destinations": [ANNA, BEN]}]}
    assert statements(wanted) == []
    assert [values for _text, values in statements(directory.with_defaults(wanted))] == [
        (INFO, []),
        ([], True, "all@a.test"),
    ]


def test_a_grant_follows_a_rename_and_does_not_pass_to_the_next_owner():
    renamed = {"address": "smith@a.test", "renamed_from": ANNA, "keep_old_address": False}
    changes, _errors = directory.plan(state(), {"accounts": [renamed, {"address": ANNA, "password": "x"}]})
    assert INFO not in [change["name"] for change in changes]
    removal = {
        "accounts": [{"address": ANNA, "state": "absent"}],
        "aliases": [{"address": "all@a.test", "state": "absent"}],
    }
    assert [values for _text, values in statements(removal)] == [(INFO, [])]


@pytest.mark.parametrize(
    ("wanted", "expected"),
    [
        ({"accounts": [{"address": INFO, "members": [{"address": "all@a.test"}]}]}, "is no account"),
        ({"accounts": [{"address": INFO, "members": [{"address": INFO}]}]}, "own address"),
        ({"accounts": [{"address": INFO, "members": [ANNA]}]}, "list of mappings"),
        ({"accounts": [{"address": INFO, "members": [{"address": ANNA, "rights": "write"}]}]}, "read or full"),
        ({"accounts": [{"address": INFO, "members": [{"address": ANNA, "sends": True}]}]}, "unknown key"),
        ({"accounts": [{"address": INFO, "members": [READER, READER]}]}, "twice"),
        ({"aliases": [{"address": "all@a.test", "writers": ["@b.test"]}]}, 'without "@"'),
        ({"aliases": [{"address": "all@a.test", "writers": "members"}]}, "must be a list"),
        ({"domains": [{"name": "b.test", "alias_of": "c.test"}]}, "does not exist"),
        ({"domains": [{"name": "b.test", "alias_of": "a.test"}, {"name": "c.test", "alias_of": "b.test"}]}, "itself"),
    ],
)
def test_mistakes_are_named(wanted, expected):
    assert expected in directory.plan(state(), wanted)[1][0]


def test_an_older_directory_refuses_only_what_it_cannot_store():
    old = state(aliases={}, **{sharing.UNSUPPORTED: True})
    del old["accounts"][INFO]["members"]
    assert statements(directory.with_defaults({"accounts": [{"address": INFO, "quota": "2GB"}]}), old) == []
    assert "mail.ha.upgrade" in directory.plan(old, {"accounts": [{"address": INFO, "members": [READER]}]})[1][0]


def test_routes_are_followed_through_an_alias_domain():
    domains = [{"name": "b.test", "alias_of": "a.test"}]
    for destination, problems in (("anna+x@b.test", 0), ("all@b.test", 1), ("nobody@b.test", 1)):
        wanted = {"domains": domains, "aliases": [{"address": "all@a.test", "destinations": [destination]}]}
        assert len(directory.plan(state(), wanted)[1]) == problems


def test_the_inventory_needs_the_original_of_an_alias_domain():
    assert "not in mail_domains" in addresses.check_domains([{"name": "b.test", "alias_of": "a.test"}])[0]
