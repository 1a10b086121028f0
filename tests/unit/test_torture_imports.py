"""The verdict of `make torture` on an import."""

import pytest

from tests.torture import imports

MESSAGE = ["subject", ["\\Seen"], [2015, 3, 2, 9, 0, 0], "checksum"]


def folder(messages, uidvalidity=7, subscribed=False):
    return {"uidvalidity": uidvalidity, "subscribed": subscribed, "messages": messages}


OLD = {"INBOX": folder({"5": MESSAGE}), "Sent Items": folder({}), "Trash": folder({})}
NEW = {"INBOX": OLD["INBOX"], "Sent": folder({}), "Trash": folder({}, subscribed=True), "Junk": folder({})}


def test_our_own_names_and_empty_folders_are_no_difference():
    assert not imports.differences({"a": OLD}, {"a": NEW})


@pytest.mark.parametrize(
    "change",
    [
        {"INBOX": folder({})},
        {"INBOX": folder({"5": MESSAGE, "6": MESSAGE})},
        {"INBOX": folder({"6": MESSAGE})},
        {"INBOX": folder({"5": ["subject", [], *MESSAGE[2:]]})},
        {"INBOX": folder({"5": MESSAGE}, uidvalidity=8)},
        {"Junk": folder({"1": MESSAGE})},
    ],
)
def test_any_other_difference_is_found(change):
    assert len(imports.differences({"a": OLD}, {"a": NEW | change})) == 1


@pytest.mark.parametrize(
    ("counts", "problems", "is_false"),
    [((3, 3, 3), [], False), ((None, 3, 3), [], False), ((3, 2, 2), [], True), ((3, 2, 2), ["it failed"], False)],
)
def test_success_needs_equal_counts(counts, problems, is_false):
    report = dict(zip(("source", "primary", "replica"), counts, strict=True), problems=problems)
    assert bool(imports.false_successes([report])) is is_false
