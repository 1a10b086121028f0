"""What daily work needs from backups and the archive. Needs a lab with both."""

from tests.support import playbooks
from tests.support.lab.directory import sql
from tests.support.lab.help_desk import PASSWORD, client, fixture_desk, ha_mail, send, wait_for_mail  # noqa: F401
from tests.support.waiting import wait_for


def test_deleted_mail_is_restored_from_a_backup(desk):
    desk.create("anna")
    desk.write_accounts()
    send(desk["anna"], "Contract")
    wait_for_mail(desk["anna"], "Contract")
    playbooks.run("mail.ha.backup")
    for folder in ("INBOX", '"Recently deleted"'):
        commands = [f"SELECT {folder}", "STORE 1 +FLAGS (\\Deleted)", "EXPUNGE"]
        assert client("imap", desk["anna"], PASSWORD, commands) == ["OK"] * 3
    wait_for_mail(desk["anna"], "Contract", [])
    desk.follow("Restore deleted mail")
    wait_for_mail(desk["anna"], "Contract")


def test_a_restored_list_is_still_restricted(desk):
    entry = {"address": desk["all"], "destinations": [desk["anna"]], "writers": ["members"], "members_send_as": False}
    desk.write_accounts(mail_aliases=[entry])
    moment = sql("SELECT pg_sleep(2); SELECT to_char(now() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS')").split()[
        -1
    ]
    sql(f"SELECT pg_sleep(2); DELETE FROM mail.aliases WHERE address = '{desk['all']}'")
    sql(f"DELETE FROM mail.accounts WHERE address = '{desk['anna']}'")
    desk.play("mail.ha.restore", what="account", address=desk["anna"], at=moment)
    assert send(desk["all"], "no").startswith("550 5.7.2")
    assert send(desk["anna"], "no", desk["all"], desk["anna"]).startswith("55")


def test_the_archive_keeps_the_audit_records(desk):
    ha_mail("account", "vacation", desk["anna"], "--message=away", "--person=sam", "--reason=on leave")
    wait_for(lambda: "sam: on leave" in desk.play("mail.ha.show_audit_trail"), 120)
