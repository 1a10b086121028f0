"""Which rows a changed list of forwards, senders or destinations deletes."""

import pytest

from ansible_collections.mail.ha.plugins.module_utils._directory import directory

ANNA, X, Y = "anna@a.test", "x@elsewhere.example", "y@elsewhere.example"
ACCOUNT = {"password": "{X}x", "quota_bytes": 5, "seat": "seat01", "enabled": True}
CURRENT = {
    "seats": ["seat01"],
    "domains": {"a.test": {"catch_all": None, "enabled": True}},
    "accounts": {ANNA: ACCOUNT | {"forward": [X, Y], "send_as": ["info@a.test"]}},
    "aliases": {"info@a.test": {"destinations": [ANNA, X]}},
}
FORWARDS = "DELETE FROM mail.account_forwards WHERE account = %s AND destination <> ALL (%s::text[])"
SENDERS = "DELETE FROM mail.account_senders WHERE account = %s AND sender <> ALL (%s::text[])"
DESTINATIONS = "DELETE FROM mail.alias_destinations WHERE alias = %s AND destination <> ALL (%s::text[])"


def deletions(**wanted):
    changes, errors = directory.plan(CURRENT, wanted, scheme="SSHA512")
    assert not errors
    return [one for change in changes for one in directory.statements(change) if one[0].startswith("DELETE")]


@pytest.mark.parametrize(("given", "kept"), [({"forward": [X]}, [X]), ({"forward": []}, []), ({"quota": 6}, [X, Y])])
def test_an_account_loses_only_the_rows_that_a_given_list_lacks(given, kept):
    found = deletions(accounts=[{"address": ANNA, **given}])
    assert found == [(FORWARDS, (ANNA, kept)), (SENDERS, (ANNA, ["info@a.test"]))]


def test_an_alias_loses_only_the_destinations_that_its_list_lacks():
    found = deletions(aliases=[{"address": "info@a.test", "destinations": [ANNA]}])
    assert found == [(DESTINATIONS, ("info@a.test", [ANNA]))]
