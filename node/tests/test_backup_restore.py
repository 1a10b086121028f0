"""What a restore decides: which messages are missing, whether they fit, and whose mailbox an account gets."""

import collections
import random
from unittest import mock

import pytest

from ha_mail import Problem
from ha_mail.backup import accounts, history
from ha_mail.transfer import plan, transfer
from ha_mail.transfer.store import Folder, Message

DELETED, STAGED = "Deleted", f"{plan.STAGING_PREFIX}{'0' * 12}"


def mailbox(contents):
    """From {folder: one letter for each message}; a folder's GUID is its name."""
    return (
        [Folder(name, len(guids), 1, 1, 1, 0, name) for name, guids in contents.items()],
        [Message(name, uid, guid, 10) for name, guids in contents.items() for uid, guid in enumerate(guids, 1)],
    )


def planned(live, *backups, folder="", rename=str):
    wanted = plan.Plan(*mailbox(live), DELETED)
    for number, backup in enumerate(backups):
        wanted.compare(
            number,
            mailbox(backup)[1],
            {name: name for name in backup},
            lambda message: folder in ("", message.folder),
            rename,
        )
    return wanted


def steps(*arguments, **options):
    return sorted((step.target, step.message.guid, step.source) for step in planned(*arguments, **options).steps)


def test_only_missing_messages_come_back():
    assert steps({"INBOX": "b", "Archive": "a"}, {"INBOX": "abcc", "Sent": "d"}) == [("INBOX", "c", 0)] * 2 + [
        ("Sent", "d", 0)
    ]
    assert steps({DELETED: "a", STAGED: "b"}, {"INBOX": "ab"}) == [("INBOX", "a", None), ("INBOX", "b", None)]
    assert steps({"INBOX": "a"}, {"INBOX": "a", "Tax": "a"}) == [("Tax", "a", 0)], "a copy was deleted"
    assert steps({}, {"Archive": "a"}, {"INBOX": "ab"}) == [("Archive", "a", 0), ("INBOX", "b", 1)]
    assert steps({"Other": "a"}, {"INBOX": "a", "Tax": "a"}, folder="Tax") == [("Tax", "a", 0)]
    assert planned({"Trash/Tax": "ab"}, {"Tax": "ab"}, folder="Tax").moved == {"Trash/Tax": 2}


@pytest.mark.parametrize("rename", [str, "Restored/{}".format])
def test_an_interrupted_and_repeated_restore_ends_as_a_whole_one_and_doubles_nothing(rename):
    draw = random.Random(38)
    for _round in range(500):
        live, *backups = (
            {name: draw.choices("abcdef", k=draw.randint(0, 3)) for name in "XYZ"} for _ in range(draw.randint(2, 4))
        )
        options = {"folder": draw.choice(["", "X"]), "rename": rename}
        had = [collections.Counter(guid for guids in one.values() for guid in guids) for one in (live, *backups)]
        for share in (draw.random(), 1):
            todo = planned(live, *backups, **options).steps
            for step in draw.sample(todo, round(share * len(todo))):
                live.setdefault(step.target, []).append(step.message.guid)
        has = collections.Counter(guid for guids in live.values() for guid in guids)
        assert not planned(live, *backups, **options).steps
        assert all(count <= max(one[guid] for one in had) for guid, count in has.items())
        assert options["folder"] or all(has[guid] >= count for one in had for guid, count in one.items())


def test_a_replay_of_the_queue_journal_stands_for_its_original():
    reader = mock.Mock(deliveries=lambda messages: dict.fromkeys(messages, "queue id"))
    reader.texts = lambda messages: [(message, b"text") for message in messages]
    backup = {"INBOX": "a", "Work": "a"}
    for live, expected in (({"INBOX": "r"}, {"Work": 1}), ({"INBOX": "r", "Work": "a"}, {})):
        wanted = plan.Plan(*mailbox(live), DELETED)
        transfer.find_replays(wanted, reader, reader, mailbox(backup)[1])
        wanted.compare(0, mailbox(backup)[1], {name: name for name in backup}, bool)
        assert wanted.counts() == expected and not wanted.lacking(*mailbox({"INBOX": "r", "Work": "a"}))


def live_mailbox(contents):
    """It records what it is told to do, and does not change."""
    folders, messages = mailbox(contents)
    return mock.Mock(folders=lambda: folders, messages=lambda: messages)


def test_a_staged_message_is_expunged_only_if_an_ordinary_folder_has_it():
    contents = {"INBOX": "a", DELETED: "b", STAGED: "abc", f"{plan.STAGING_PREFIX}notes": "a"}
    live = live_mailbox(contents)
    transfer.carry_out(planned(contents), live, mock.Mock(), True, mock.Mock())
    assert live.method_calls == [
        mock.call.expunge(STAGED, [1]),
        mock.call.subscribe("Restored"),
        mock.call.create("Restored"),
        mock.call.move(STAGED, [2, 3], "Restored"),
        mock.call.delete_empty(STAGED),
    ]


def test_a_staged_message_stays_if_the_user_has_deleted_its_twin_during_the_restore():
    live = live_mailbox({"INBOX": "", STAGED: "a"})
    transfer.carry_out(planned({"INBOX": "a", STAGED: "a"}), live, mock.Mock(), True, mock.Mock())
    live.expunge.assert_called_once_with(STAGED, [])
    live.move.assert_called_once_with(STAGED, [1], "Restored")


def test_nothing_staged_is_removed_after_a_restore_that_lacks_messages():
    contents = {"INBOX": "a", STAGED: "ab"}
    live = live_mailbox(contents)
    with pytest.raises(Problem, match="1 of 1 messages are not in the mailbox"):
        transfer.carry_out(planned(contents, {"INBOX": "ab"}), live, mock.Mock(), True, mock.Mock())
    assert not live.expunge.called and not live.delete_empty.called


def test_the_result_is_counted():
    wanted = planned({DELETED: "a"}, {"INBOX": "ab"})
    assert (
        wanted.lacking(*mailbox({"INBOX": "a", STAGED: "b"})) == 1
        and wanted.lacking(*mailbox({"INBOX": "a", "Work": "b"})) == 0
    )


@pytest.mark.parametrize(
    "wanted, names, selected",
    [
        ("*Tax", ["*Tax", "Work/Tax", "*Tax/2025", "*Taxes"], ["*Tax", "*Tax/2025"]),
        ("inbox/", ["INBOX", "INBOX/a", "Inboxes"], ["INBOX", "INBOX/a"]),
        ("e\u0301", ["\u00e9", "e"], ["\u00e9"]),
        ("e\u0301", ["\u00e9", "e\u0301"], ["e\u0301"]),
        ("work", ["Work"], []),
    ],
)
def test_a_folder_is_selected_by_its_name(wanted, names, selected):
    assert list(filter(plan.selector(wanted, names), names)) == selected


def test_near_names():
    assert plan.near_names("projcts", ["INBOX", "Projects", "Work/Projects", "Sent"]) == ["Projects", "Work/Projects"]


@pytest.mark.parametrize(
    "quota, used, added, leave_room, refusal",
    [
        (0, 5000, 5000, True, ""),
        (1000, 1200, 0, True, ""),
        (1000, 600, 300, True, ""),
        (1000, 600, 301, True, "too little room"),
        (1000, 950, 25, True, ""),
        (1000, 950, 26, True, "too little room"),
        (1000, 600, 400, False, ""),
        (1000, 600, 401, False, "exceed"),
    ],
)
def test_the_quota(quota, used, added, leave_room, refusal):
    found = plan.quota_refusal(quota, used, added, leave_room)
    assert refusal in found and bool(found) == bool(refusal)


def lists(mailboxes, aliases=None):
    return {
        "mail_accounts": [{"address": address, "enabled": True} for address in mailboxes],
        "mailboxes": mailboxes,
        "mail_domains": [],
        "mail_aliases": [{"address": key, "destinations": value} for key, value in (aliases or {}).items()],
    }


def wanted(then, now, as_it_was, kept=(), is_new_directory=False):
    ownership = accounts.Ownership(lambda _address, name: [] if is_new_directory else [name], kept, is_new_directory)
    found = accounts.wanted(lists(then), lists(now), ownership, as_it_was)
    return {entry.pop("address"): entry for entry in found["mail_accounts"]}, found


@pytest.mark.parametrize("as_it_was", [False, True])
def test_a_removed_account_gets_its_own_kept_mailbox(as_it_was):
    entries, found = wanted({"anna": "a+2"}, {}, as_it_was, kept=["a", "a+2"])
    assert entries["anna"]["mailbox"] == "a+2" and (found["back"], found["changes"]) == (["anna"], 1)
    assert "mailbox" not in wanted({"anna": "a+2"}, {}, as_it_was, kept=["a"])[0]["anna"]


@pytest.mark.parametrize(
    "as_it_was, kept, now",
    [
        (False, ["a"], {"anna": "a+2"}),
        (False, [], {"anna": "a+2"}),
        (True, [], {"anna": "a+2"}),
        (True, [], {"anna": "a+2", "berta": "a"}),
    ],
)
def test_no_account_gets_the_mailbox_of_a_later_owner(as_it_was, kept, now):
    with pytest.raises(Problem, match="anna: the address has another owner now"):
        wanted({"anna": "a"}, now, as_it_was, kept)


def test_the_directory_as_it_was():
    entries, found = wanted(
        {"anna": "a", "ben": "b", "cora": "c"}, {"berta": "a", "ben": "b+2", "cora": "c", "new": "n"}, True, ["b"]
    )
    assert entries == {
        "anna": {"enabled": True, "renamed_from": "berta", "keep_old_address": False},
        "ben": {"enabled": True, "mailbox": "b"},
        "new": {"state": "absent"},
    }
    assert found["changes"] == 3 and wanted({"anna": "a"}, {"anna": "a"}, True)[1]["changes"] == 0
    assert wanted({"anna": "a+2"}, {"anna": "a"}, True, is_new_directory=True)[1]["mailboxes"] == {"anna": "a+2"}


def test_a_renamed_account_keeps_its_address():
    _entries, found = wanted({"anna": "a"}, {"berta": "a", "anna": "a+2"}, False)
    assert (found["mailboxes"], found["changes"], found["back"]) == ({"berta": "a"}, 0, [])


def test_an_account_is_in_its_aliases_again():
    then, now = (
        lists({"anna": "a"}, {"info": ["anna", "left"], "sales": ["anna"]}),
        lists({"ben": "b"}, {"info": ["ben"], "new": ["ben"]}),
    )
    found = accounts.wanted(then, now, accounts.Ownership(lambda _address, name: [name]), as_it_was=False)
    assert {alias["address"]: alias["destinations"] for alias in found["mail_aliases"]} == {
        "info": ["ben", "anna"],
        "sales": ["anna"],
    }


def test_the_lists_have_the_entries_that_changed_ones_refer_to():
    then = lists({"anna@a": "a"}, {"info@a": ["anna@a", "team@a"]})
    now = lists({"ben@b": "b", "cora@a": "c"}, {"team@a": ["ben+x@b"]}) | {
        "mail_domains": [{"name": name} for name in "abc"]
    }
    found = accounts.wanted(then, now, accounts.Ownership(lambda _address, name: [name]), as_it_was=False)
    assert [one["address"] for one in found["mail_accounts"] + found["mail_aliases"]] == [
        "anna@a",
        "ben@b",
        "info@a",
        "team@a",
    ]
    assert found["mail_domains"] == [{"name": "a"}, {"name": "b"}] and found["changes"] == 2


def test_a_mailbox_is_followed_through_restores_and_not_by_its_name():
    lineage = history.Lineage({"2 anna": ["1 anna+2"], "2 anna+2": ["2 anna"]})
    assert lineage.earlier(("2", "anna+2")) == [("2", "anna+2"), ("2", "anna"), ("1", "anna+2")]
    assert lineage.later(("1", "anna")) == [("1", "anna")]
