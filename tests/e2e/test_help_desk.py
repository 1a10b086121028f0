"""The command ha-mail, by the recipes of docs/help-desk.md. The tests depend on their order."""

import json
import re
import shlex
import time

import pytest

from tests.support import ROOT, commands, nodes
from tests.support.lab import MAILSERVERS
from tests.support.lab.cluster import stopped
from tests.support.lab.directory import sql
from tests.support.lab.help_desk import (
    ALL_PROTOCOLS,
    PASSWORD,
    client,
    fixture_desk,  # noqa: F401
    folders_with,
    ha_mail,
    imap_session,
    send,
    wait_for_mail,
)
from tests.support.nodes import on
from tests.support.waiting import wait_for

DELETED = "Recently deleted"
HOSTILE = 'Grüße "aus" \\ $(id) `x` ${hex:41} ${1} %{user} {{ 7*7 }}\n.\n"; discard; #'


def set_password(address):
    ha_mail("account", "reset-password", address, "--password-stdin", stdin=PASSWORD + "\n")
    wait_for(lambda: sql("SELECT count(*) FROM mail.revocations") == "0", 60, "the second sweep has not finished")


def queued(*criteria):
    return ha_mail("queue", "list", *criteria)["messages"]


def put_script(address, text):
    on("mail1", "doveadm", "sieve", "put", "-u", address, "-a", "mine", stdin=text)


@pytest.fixture(name="slow")
def fixture_slow(desk):
    """An address whose mail is deferred."""
    address = f"user@slow{desk.suffix}"
    sql(f"UPDATE mail.accounts SET paused_until = now() + interval '1 hour' WHERE address = '{address}'")
    yield address
    sql(f"UPDATE mail.accounts SET paused_until = NULL WHERE address = '{address}'")


def test_new_users_log_in_with_their_generated_passwords(desk):
    desk.create("dora", "eric")
    slow = f"slow{desk.suffix}"
    desk.add(mail_domains=[{"name": slow}], mail_accounts=[{"address": f"user@{slow}", "password": PASSWORD}])
    [output] = desk.follow("Create a user")
    folder = re.search(r"(/\S+/accounts)/", output)[1]
    assert client("logins", desk["anna"], (ROOT / folder / desk["anna"]).read_text().strip()) == ALL_PROTOCOLS
    for name in ("anna", "ben", "cleo"):
        set_password(desk[name])
    assert all(re.search(f"{node} +ready", desk.follow("Check the cluster")[0]) for node in MAILSERVERS)


def test_a_reset_ends_sessions_and_app_passwords(desk):
    device = ha_mail("account", "app-password", desk["anna"], "--add=thief")["password"]
    with imap_session(desk["anna"]) as own, imap_session(desk["anna"], device) as app:
        assert ha_mail("account", "reset-password", desk["anna"], "--dry-run")["changed"] and own()
        password = re.search(r"only now: (\S+)", desk.follow("Reset a password")[0])[1]
        assert (own(), app()) == (False, False)
    assert [client("logins", desk["anna"], one, ["imap"]) for one in (PASSWORD, device, password)] == [[], [], ["imap"]]
    assert password not in on("mail1", "journalctl", "--since=-2min") + sql("SELECT details FROM mail.audit_log")
    set_password(desk["anna"])


def test_aliases_forwards_catch_alls_and_alias_domains_deliver(desk):
    desk.follow("Add an alias, a forward or a catch-all")
    other = f"com{desk.suffix}"
    for address, user in {
        desk["sales"]: "anna",
        desk["cleo"]: "ben",
        desk["anyone"]: "ben",
        f"anna+tag@{other}": "anna",
        f"sales@{other}": "anna",
        f"anyone@{other}": "ben",
    }.items():
        assert send(address, address).startswith("250")
        wait_for_mail(desk[user], address)
    assert send(desk["ben"], "as", f"sales@{other}", desk["anna"]).startswith("250")
    assert send(desk["ben"], "as", f"ben@{other}", desk["anna"]).startswith("55")


def test_a_user_sends_as_another_address(desk):
    assert send(desk["ben"], "as", desk["office"], desk["anna"]).startswith("55")
    desk.follow("Send as another address")
    assert send(desk["ben"], "as", desk["office"], desk["anna"]).startswith("250")


def test_a_lock_follows_a_rename_and_ends_with_the_account(desk):
    for name in ("dora", "eric"):
        ha_mail("account", "lock", desk[name])
    desk.follow("Rename or remove a user")
    assert [one["address"] for one in ha_mail("account", "list", "--locked")["accounts"]] == [desk["dora.smith"]]
    assert client("logins", desk["dora"], PASSWORD, ["imap"]) == []
    assert send(f"dora.smith@com{desk.suffix}", "renamed").startswith("250")
    wait_for_mail(desk["dora.smith"], "renamed")
    ha_mail("account", "unlock", desk["dora.smith"])
    assert client("logins", desk["dora"], PASSWORD, ["imap"]) == ["imap"]


def test_a_message_is_traced(desk):
    send(desk["anna"], "Invoice 17")
    wait_for_mail(desk["anna"], "Invoice 17")
    [output] = desk.follow("Find a missing message")
    assert re.search(rf'"Invoice 17".*\n +{desk["anna"]}: DELIVERED', output), output


def test_a_lock_stops_the_thief_and_keeps_the_mail(desk, slow):
    anna = desk["anna"]
    put_script(anna, f'redirect "{slow}";')
    assert send(slow, "spam", anna, anna).startswith("250")
    send(desk["anna+shop"], "redirected")
    # With her address as the sender, but not from her.
    nodes.run("mail2", "sendmail", "-f", anna, slow, stdin="Subject: other\n\ntext\n")
    wait_for(lambda: len(queued("--recipient", slow)) == 3, 60)
    steps = desk.steps("Lock a stolen account")
    with imap_session(anna) as session, imap_session(desk["ben"]) as other:
        assert "on hold: 2" in next(steps)
        assert (session(), other()) == (False, True)
    assert client("logins", anna, PASSWORD) == []
    assert send(anna, "while locked").startswith("250")
    wait_for_mail(anna, "while locked")
    assert re.search(rf"State: +locked since .* by root: sends spam\n(.*\n)*Filter sends to: +{slow}", next(steps))
    desk.write_accounts()
    assert client("logins", anna, PASSWORD, ["imap"]) == []
    assert sorted(one["queue"] == "hold" for one in queued("--recipient", slow)) == [False, True, True]
    password = re.search(r"only now: (\S+)", "".join(steps))[1]
    assert client("logins", anna, password) == ALL_PROTOCOLS and folders_with(anna, "redirected") == ["INBOX"]
    assert [one["account"] for one in queued("--recipient", slow)] == [""]
    assert ha_mail("account", "show", anna)["account"]["filters"]["active"] == ""
    set_password(anna)


def test_a_node_that_does_not_answer_is_named_and_catches_up(desk):
    with stopped("ha-mail-help-desk.socket", "mail3"):
        assert ha_mail("account", "lock", desk["ben"], code=1)["missing"] == ["mail3"]
        assert ha_mail("queue", "list", code=1)["missing"] == ha_mail("status", code=1)["missing"] == ["mail3"]
    wait_for(lambda: "being closed on mail3." in ha_mail("status")["text"], 30)
    assert "mail3" in ha_mail("account", "close-sessions")["text"]
    ha_mail("account", "unlock", desk["ben"])
    wait_for(lambda: "being closed" not in ha_mail("status")["text"], 30)


def test_a_blocked_user_is_admitted_and_another_account_stays_protected(desk):
    victim = desk["nobody"]
    guess = (
        "for n in $(seq {}); do doveadm auth test -x rip=192.0.2.7 -x protocol=imap {} wrong$n >/dev/null & done; wait"
    )
    nodes.shell("mail2", f"{guess.format(11, victim)}; {guess.format(101, desk['anna'])}")
    attempt = ("doveadm", "auth", "test", "-x", "rip=192.0.2.7", "-x", "protocol=imap")
    assert "Too many" in on("mail3", *attempt, desk["anna"], PASSWORD, check=False)
    assert ha_mail("account", "show", desk["anna"])["account"]["blocked"] == ["192.0.2.7"]
    assert "admitted again from 192.0.2.7" in desk.follow("Unblock a user")[0]
    assert all("succeeded" in on(node, *attempt, desk["anna"], PASSWORD) for node in MAILSERVERS)
    assert "Too many" in on("mail3", *attempt, victim, PASSWORD, check=False)


def test_the_list_and_the_details_have_usage_and_logins(desk):
    everything, with_usage = desk.follow("List accounts")
    assert "anna@alpha.test" in everything and "probe" not in everything and "alpha.test" not in with_usage
    assert re.search(rf"{desk['anna']} +active +\S+ +5 GB +[1-9][\d.]* kB \(0%\) +20\d\d-", with_usage), with_usage
    with imap_session(desk["ben"]):
        shown = desk.follow("Manage quotas")[1]
    assert re.search(r"Quota: +10 GB; used: [1-9].*\nLast login: +20.*\nSessions: +1 imap from 10\.", shown), shown
    found = ha_mail("account", "show", f" {desk['cleo'].upper()}")["account"]
    assert (found["forwards"], found["last_login"]) == ([desk["ben"]], None)
    assert desk["sales"] in ha_mail("account", "show", desk["anna"])["account"]["aliases"]


def test_an_out_of_office_reply_keeps_its_text_and_the_filters(desk):
    anna, ben = desk["anna"], desk["ben"]
    script = 'require ["fileinto", "variables", "encoded-character"];\n'
    rules = f'# {"ü" * 4500}\n#  {"ü" * 4500}\nfileinto "Filed";\n'
    put_script(anna, script + rules)
    steps = desk.steps("Set an out-of-office reply")
    next(steps)
    send(anna, "first question", ben, ben)
    wait_for_mail(ben, "Away")
    wait_for_mail(anna, "first question", ["Filed"])
    request = ("account", "vacation", anna, "--subject=Größe", "--message=-")
    assert [ha_mail(*request, stdin=HOSTILE)["changed"] for _time in range(2)] == [True, False]
    send(anna, "second question", ben, ben)
    wait_for_mail(ben, "Größe")
    [text] = [text for _folder, subject, _flags, text in client("read", ben, PASSWORD) if subject == "Größe"]
    assert text.replace("\r", "").strip() == HOSTILE
    next(steps)
    filters = ha_mail("account", "show", anna)["account"]["filters"]
    assert not filters["out_of_office"] and filters["text"].endswith(rules)
    ha_mail("account", "stop-filters", anna)


def test_queued_mail_is_held_released_and_deleted(desk, slow):
    for node in MAILSERVERS:
        nodes.run(node, "sendmail", "-f", "shop@foreign.test", slow, stdin="Subject: waiting\n\ntext\n")

    def queues():
        return [one["queue"] for one in queued("--recipient", slow, "--sender", "foreign.test")]

    wait_for(lambda: queues() == ["deferred"] * 3, 60)
    assert not ha_mail("queue", "delete", "--recipient", slow)["changed"]
    steps = desk.steps("Hold, retry or delete queued mail")
    assert all(node in next(steps) for node in MAILSERVERS[:1])
    assert "retried" in next(steps)
    for expected in (True, False, True, True):
        next(steps)
        assert [queue == "hold" for queue in queues()] == [expected] * 3
    kept = queued("--recipient", slow, "--sender", "foreign.test")[0]["id"]
    sql(f"UPDATE mail.accounts SET paused_until = NULL WHERE address = '{slow}'")
    ha_mail("queue", "release", f"{kept}!")
    wait_for_mail(slow, "waiting")
    assert "deleted: 2 of 2" in next(steps)
    time.sleep(15)  # the queue journal would replay a message that had only vanished
    assert not queued("--recipient", slow, "--sender", "foreign.test") and folders_with(slow, "waiting") == ["INBOX"]


def test_only_its_writers_reach_a_list(desk):
    desk.follow("Create a distribution list")
    everyone = desk["all"]
    refused = [
        send(everyone, "no"),
        send(everyone, "no", desk["cleo"], desk["cleo"]),
        send(everyone, "no", ""),
        send(desk["ALL+tag"], "no"),
        send(f"all@com{desk.suffix}", "no"),
        send(everyone, "forged", desk["anna"]),
    ]
    assert [reply[:9] for reply in refused] == ["550 5.7.2"] * 6
    assert not send(f"all%{desk.domain}@localhost", "no").startswith("250")
    assert send(desk["ben"], "no", everyone, desk["anna"]).startswith("55")
    assert send(everyone, "member", desk["anna"], desk["anna"]).startswith("250")
    assert send(everyone, "boss", "Boss@foreign.test").startswith("250")
    wait_for_mail(desk["ben"], "member")
    wait_for_mail(desk["ben"], "boss")


def test_a_purge_takes_exactly_one_message_and_can_be_undone(desk):
    anna, ben, phish = desk["anna"], desk["ben"], "<4711@phish.example>"
    for user in (anna, ben):
        send(user, "Your parcel", message_id=phish)
    send(anna, "similar", message_id="<14711@phish.example>")
    for user, subject in ((anna, "Your parcel"), (ben, "Your parcel"), (anna, "similar")):
        wait_for_mail(user, subject)
    on("mail1", "doveadm", "copy", "-u", ben, "Drafts", "mailbox", "INBOX", "subject", "Your parcel")
    steps = desk.steps("Remove phishing from all mailboxes")
    assert f'would be moved to "{DELETED}": 3' in next(steps) and folders_with(anna, "Your parcel") == ["INBOX"]
    undo = re.search(r"To undo: ha-mail (.*)", next(steps))[1]
    assert (folders_with(anna, "Your parcel"), folders_with(ben, "Your parcel")) == ([DELETED], [DELETED] * 2)
    assert folders_with(anna, "similar") == ["INBOX"]
    assert ha_mail(*undo.split())["moved"] == 3 and folders_with(ben, "Your parcel") == ["Drafts", "INBOX"]
    send(anna, "Contract", message_id=phish)
    wait_for_mail(anna, "Contract")
    assert "different messages" in ha_mail("message", "purge", "--message-id", phish, code=1)["problems"][0]
    assert ha_mail("message", "purge", "--sender=Shop@foreign.test", "--subject=Your parcel")["moved"] == 3
    assert folders_with(anna, "Contract") == ["INBOX"]


def test_bad_input_changes_nothing(desk):
    anna, count = desk["anna"], "SELECT count(*) FROM mail.audit_log"
    before = sql(count)
    for command, expected in {
        f"account lock {desk['anne']}": f"Did you mean {anna}?",
        f"account lock {desk['sales']}": f"alias for {anna}",
        f"account lock '*@{desk.domain}'": "is no mail address",
        f"account vacation {anna} --message x --until 01/02/2099": "ambiguous",
        f"account vacation {anna} --message x --until 2020-01-01": "or later",
        f"account vacation {anna} --message ' '": "not empty",
        f"account reset-password {anna} --password-stdin": "standard input",
        f"account unblock {anna} --client phone": "expected an IP address",
        f"account app-password {anna} --revoke none": "no app password",
        "account list --domain nowhere.test": "no domain",
        "queue delete": "or else --all",
        "queue delete ALL": "expected a queue id",
        "queue delete 4abcdefghijk": "found no message",
        "queue hold --sender ''": "expected an address or a domain",
        "message purge --subject parcel": "both --sender and --subject",
        "message purge --message-id '<>'": "none of them empty",
        "message purge --undo 1": "found no purge",
        "message trace --sender a --since 1.2.2027": "ambiguous",
    }.items():
        result = ha_mail(*shlex.split(command), code=1)
        assert expected in result["problems"][0] and not result["changed"], (command, result)
    assert sql(count) == before


def test_staff_work_only_in_their_domains(desk, slow, tmp_path):
    key = tmp_path / "sam"
    commands.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key)
    address = re.search(
        r'"msg": "(.*)"', commands.run("ansible", "mail1", "-m", "debug", "-a", "msg={{ansible_host}}").stdout
    )[1]
    options = (
        f"-i {key} -o HostName={address} -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null"
    )

    def ssh(command, code=1, stdin=""):
        return commands.run("ssh", *options.split(), "ha-mail-help-desk@mail1", command, code=code, stdin=stdin).output

    try:
        assert (
            "not blocked"
            in desk.follow("Delegate to a help desk", **{"sam.pub": f"{key}.pub", "ssh ": f"ssh {options} "})[1]
        )
        assert re.search(r"sam +new phone +account unblock", desk.follow("Who changed what")[0])
        ssh(f"ha-mail account reset-password {desk['ben']} --password-stdin", 0, PASSWORD)
        assert re.search(r"sam .*accounts changed: .*password", ssh(f"audit {desk['ben']}", 0))
        assert "alpha.test" not in ssh("account list", 0)
        send(slow, "theirs", message_id="<theirs@foreign.test>")
        send("anna@alpha.test", "theirs", message_id="<theirs@foreign.test>")
        theirs = wait_for(lambda: queued("--recipient", slow), 30)[0]
        assert theirs["id"] not in ssh("queue list", 0) and "found no message" in ssh(f"queue delete {theirs['id']}")
        assert "No message" in ssh("message purge --message-id theirs@foreign.test", 0)
        for command in (
            "account lock anna@alpha.test",
            "account show nobody@alpha.test",
            "audit anna@alpha.test",
            "account list --domain alpha.test",
            "message trace --recipient anna@alpha.test",
            "audit",
        ):
            assert "your domains" in ssh(command)
        assert "needs root" in ssh("replicator status") and "--person" in ssh(f"account lock {desk['ben']} --person x")
        assert "invalid choice" in ssh("id; cat /etc/ha-mail/help-desk.json", 2)
        assert client("logins", desk["ben"], PASSWORD, ["imap"]) == ["imap"]
    finally:
        desk.add(mail_help_desk=[])
        desk.play("mail.ha.site", "--tags=help_desk")
    assert "Permission denied" in ssh("status", 255)


def test_playbooks_run_the_same_commands(desk, tmp_path):
    locked, listed, purged = desk.follow("From the control node or AWX")
    assert "is locked" in locked and "Waiting on" in listed and "No message" in purged
    assert ha_mail("account", "show", desk["cleo"])["account"]["lock"]["reason"] == "stolen"
    manage = {"address": desk["cleo"], "operation": "unlock"}
    assert "would be unlocked" in desk.play("mail.ha.manage_account", "--check", **manage)
    desk.play("mail.ha.manage_account", **manage)
    manage["operation"] = "reset-password"
    assert "must not go into a log" in desk.play("mail.ha.manage_account", code=2, **manage)
    output = desk.play("mail.ha.manage_account", "-v", **manage, password_file=str(tmp_path / "new"))
    password = (tmp_path / "new").read_text().strip()
    assert password not in output and client("logins", desk["cleo"], password, ["imap"]) == ["imap"]
    assert "from a survey" not in desk.play(
        "mail.ha.manage_account", "-v", **manage, new_password="from a survey {{ x }}"
    )
    assert client("logins", desk["cleo"], "from a survey {{ x }}", ["imap"]) == ["imap"]
    desk.play("mail.ha.manage_account", **manage | {"operation": "vacation", "message": "-x {{ 7*7 }} $HOME"})
    assert "-x {{ 7*7 }} $HOME" in json.dumps(ha_mail("account", "show", desk["cleo"])["account"]["filters"])
