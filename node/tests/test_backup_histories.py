"""Sequences of losses, backups and interrupted restores, after which the right mail has to come back."""

import pytest
from backup_mailbox_stand_in import Account

from ha_mail import Problem
from ha_mail.backup import history, restore, state
from ha_mail.transfer import doveadm, mailboxes, store


@pytest.fixture(name="account")
def fixture_account(monkeypatch, tmp_path):
    account = Account(monkeypatch.setattr, tmp_path)
    account.add("INBOX", "a", "b")
    account.add("Work", "w")
    assert account.back_up() == []
    return account


def interrupt():
    raise Problem("killed")


def replace_backup_host_whose_first_run_fails(account):
    account.new_backup_host()
    account.site.down.add("seat00")
    assert account.back_up()
    account.site.down.clear()
    assert account.back_up() == []


@pytest.mark.parametrize("failure", ["no replica", "interrupted"])
def test_a_failed_restore_does_not_hide_newer_mail_from_the_next_one(account, failure):
    account.lose()
    account.has_replica = failure != "no replica"
    account.during_dsync = interrupt if failure == "interrupted" else None
    assert account.restore_all()["problems"]
    account.has_replica = True
    account.add("INBOX", "c")
    account.back_up()
    account.lose()
    account.back_up()
    assert account.restore_all()["problems"] == []
    assert account.contents() == {"INBOX": ["a", "b", "c"], "Work": ["w"]}


def test_a_new_backup_host_finds_a_lost_mailbox_that_its_first_run_could_not_fetch(account):
    account.lose()
    replace_backup_host_whose_first_run_fails(account)
    assert account.restore_all()["messages"] == 3


def test_the_search_for_deleted_mail_goes_past_a_backup_that_lacks_the_mailbox(account):
    account.folders["INBOX"]["messages"].pop()
    replace_backup_host_whose_first_run_fails(account)
    restore.mail(account.site.settings, restore.Wish(mailboxes.all_of_them()[0], merge=True))
    assert account.contents()["INBOX"] == ["a", "b"]


def test_a_damaged_snapshot_is_reported_and_the_others_are_searched(account, monkeypatch):
    def read(copy, *query):
        found = messages(copy, *query)
        if any(message.guid == "damaged" for message in found):
            raise doveadm.Unreadable("the copy in the backup cannot be read")
        return found

    account.folders["INBOX"]["messages"].pop()
    account.add("INBOX", "damaged")
    account.back_up()
    messages = store.Copy.messages
    monkeypatch.setattr(store.Copy, "messages", read)
    result = restore.mail(account.site.settings, restore.Wish(mailboxes.all_of_them()[0], merge=True))
    assert account.contents()["INBOX"] == ["a", "damaged", "b"]
    assert "was left out" in result["problems"][0]


def test_a_repeated_restore_leaves_moved_and_copied_messages_as_they_are(account):
    account.lose()
    account.during_dsync = interrupt
    assert account.restore_all()["problems"]
    account.folders["INBOX"]["messages"].pop(0)
    account.add("Done", "a", "b")
    account.folders["Job"] = account.folders.pop("Work")
    assert account.restore_all()["problems"] == []
    assert account.contents() == {"INBOX": ["b"], "Done": ["a", "b"], "Job": ["w"], "Work": []}


@pytest.mark.parametrize(("kept", "promotion", "warning"), [(0, "first", "shrank"), (495, "second", "failover")])
def test_a_loss_during_the_fetch_holds_the_snapshot_before_it(account, kept, promotion, warning):
    def lose_messages():
        account.site.promotion = promotion
        del account.folders["INBOX"]["messages"][kept:]

    account.add("INBOX", *map(str, range(500)))
    account.back_up()
    holds = len(history.holds(account.site.settings))
    account.add("INBOX", "c")
    account.during_dsync = lose_messages
    assert account.back_up() == []
    [reported] = state.read(account.site.settings)["run"]["warnings"]
    assert warning in reported
    assert len(history.holds(account.site.settings)) == holds + 1


@pytest.mark.parametrize("paused_and_moved", [("t", "f"), ("f", "t")])
def test_a_restore_that_overlaps_a_store_migration_fails(account, monkeypatch, paused_and_moved):
    ask = mailboxes.ask
    monkeypatch.setattr(
        mailboxes, "ask", lambda query, *_: iter([paused_and_moved]) if "NOT restoring" in query else ask(query)
    )
    account.folders["INBOX"]["messages"].pop()
    with pytest.raises(Problem, match="has paused or moved"):
        restore.mail(account.site.settings, restore.Wish(mailboxes.all_of_them()[0], merge=True))
    assert "has paused or moved" in account.restore_all()["problems"][0]


@pytest.mark.parametrize("everybody", [True, False])
def test_only_a_site_restore_of_one_user_takes_over_the_pause_of_the_probe_accounts(account, everybody):
    account.lose()
    [mailbox] = mailboxes.all_of_them()
    report = restore.site(account.site.settings, None, {mailbox.address: mailbox.name}, everybody=everybody)
    assert (report["messages"], report["problems"]) == (3, [])
    with restore.Pause(account.site.settings) as pause:
        assert pause.take_over.called == everybody
