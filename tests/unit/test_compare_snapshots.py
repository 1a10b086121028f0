"""The comparison of tests/upgrade-from finds every kind of change to a mailbox."""

import copy

import pytest

MESSAGE = {"flags": ["\\Seen"], "date": "01-Jan-2024 00:00:00 +0000", "sha256": "aa"}
BEFORE = {"anna": {"folders": {"INBOX": {"uidvalidity": 7, "messages": {"1": MESSAGE}}}, "subscribed": ["INBOX"]}}


@pytest.fixture(name="compare")
def fixture_compare(load):
    return load("tests/e2e/compare_snapshots.py").compare


@pytest.mark.parametrize(
    ("path", "value"),
    [
        (["folders", "INBOX", "uidvalidity"], 8),
        (["folders", "INBOX", "messages", "1"], None),
        (["folders", "INBOX", "messages", "2"], MESSAGE),
        (["folders", "INBOX", "messages", "1", "flags"], []),
        (["folders", "INBOX", "messages", "1", "sha256"], "bb"),
        (["folders", "Other"], {"uidvalidity": 1, "messages": {}}),
        (["folders", "Recently deleted"], {"uidvalidity": 1, "messages": {"1": MESSAGE}}),
        (["subscribed"], []),
    ],
)
def test_a_change_is_reported_with_its_place(compare, path, value):
    after = copy.deepcopy(BEFORE)
    parent = after["anna"]
    for key in path[:-1]:
        parent = parent[key]
    parent[path[-1]] = value
    assert [line.partition(":")[0] for line in compare(BEFORE, after)] == [" ".join(["anna", *path])]


def test_an_upgrade_may_add_an_empty_folder_for_deleted_mail(compare):
    after = copy.deepcopy(BEFORE)
    after["anna"]["folders"]["Recently deleted"] = {"uidvalidity": 1, "messages": {}}
    after["anna"]["subscribed"].append("Recently deleted")
    assert compare(BEFORE, after) == compare(BEFORE, BEFORE) == []


def test_missing_accounts_fail(compare):
    assert compare(BEFORE, {}) and compare({}, {})
