"""The pure parts of the command ha-mail, of quota warnings and of restricted lists."""

import argparse
import datetime
import random

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._reports.mail_story import Fate, Story
from ha_mail import Problem, database
from ha_mail.dovecot import quota_warning
from ha_mail.dovecot.login_guard import service as guard_service
from ha_mail.help_desk import arguments, cli, dates, sieve_script
from ha_mail.help_desk.commands import purge, trace
from ha_mail.help_desk.desk import Account, Desk
from ha_mail.help_desk.node import queue
from ha_mail.postfix import list_policy

NOW = datetime.datetime(2027, 3, 4, 12, 30, tzinfo=datetime.UTC)
RULES = (
    "keep;\n",
    '# vacation "x";\n',
    "/* if true { vacation \"x\"; } */\n",
    'if header :is "subject" "vacation; }" { fileinto "a"; } elsif true { stop; } else { keep; }\n',
    '# rule:[Old]\nif false # true\n{\n\tvacation "old";\n}\n',
    'set "a" text:\nvacation "x";\n}\n.\n;\n',
    'if true { if true { redirect :copy "a@b.test"; } }\r\n',
)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("3 Days ago", "2027-03-01 12:30"),
        ("yesterday", "2027-03-03 00:00"),
        (" 2027-02-01", "2027-02-01 00:00"),
        ("2027-02-01T08:00+02:00", "2027-02-01 06:00"),
    ],
)
def test_unambiguous_times_are_read(text, expected):
    assert dates.text_of(dates.past("--since", text, NOW).timestamp()) == f"{expected} UTC"


@pytest.mark.parametrize("text", ["01/02/2027", "1.2.27", "1.2.", "02-01-2027"])
def test_an_ambiguous_date_is_refused(text):
    for read in (dates.day, lambda option, value: dates.past(option, value, NOW)):
        with pytest.raises(Problem, match="ambiguous"):
            read("--since", text)


def test_any_text_is_a_time_or_a_clear_error():
    rng = random.Random(1)
    pieces = ["2027", "0000", "-", "02", "30", "T", " ", ":", "99", "+", "Z", "days", "٣", "9999 weeks"]
    for _case in range(3000):
        text = rng.choice(["", "2027-02-", "2026-12-01 "]) + "".join(rng.choices(pieces, k=rng.randint(0, 5)))
        try:
            assert dates.past("--since", text, NOW) <= NOW
        except Problem as problem:
            assert "expected" in str(problem)


def test_a_reply_is_added_and_removed_without_touching_other_rules():
    rng = random.Random(2)
    for _case in range(500):
        head = rng.choice(["", 'require "vacation";\n', '# c\nrequire ["fileinto", "reject"];\nrequire "copy";\n'])
        body = "".join(rng.choices(RULES, k=rng.randint(0, 5)))
        text = "".join(rng.choices(['"', "\\", "}", ";", "\n.\n", "#", "/*", "text:", "ü", " "], k=8)) + "x"
        last = rng.choice([None, datetime.date(2030, 1, 1)])
        script = sieve_script.with_reply(head + body, "s", text, None, last)
        assert not sieve_script.replies(head + body) and script.startswith(head) and script.endswith(body)
        first = next(one for one in sieve_script.statements(script) if one.names != ["require"])
        assert first.commands[1] == ["vacation", ":subject", '"s', f'"{text}']
        assert sieve_script.with_reply(script, "s", text, None, last) == script
        off = sieve_script.without_reply(script)
        assert off.endswith(body) and not sieve_script.replies(off) and "Out of Office" not in off
        assert sieve_script.redirects(off) == ["a@b.test"] * (RULES[-1] in body)


@pytest.mark.parametrize(
    "script",
    [
        'if true { vacation "x"; redirect "a@b.test"; }',
        'if true { keep; } else { vacation "x"; }',
        'include "x";',
        'if header :contains "subject" "job" { vacation "x"; }',
        'if true { reject "x"; }',
    ],
)
def test_a_reply_is_not_cut_out_of_another_filter(script):
    with pytest.raises(Problem, match="Nothing was changed"):
        sieve_script.with_reply(script, "", "text", None, None)


def test_a_purge_needs_full_matches():
    account = Account("a@b.test", "b.test/a+12", "seat01", 0, True, False, False)
    row = {"username": "a..12.id@b.test", "mailbox": "INBOX", "mailbox-guid": "f", "uid": "1", "guid": "g"}
    row |= {"hdr.message-id": " <1@x>", "hdr.from": '"Bank" <Bank@X.test>', "hdr.subject.utf8": "Your\n parcel"}

    def count(**given):
        wanted = purge.criteria(argparse.Namespace(**dict.fromkeys(purge.CRITERIA) | given))
        return len(purge.matching([row], wanted, {account.user_by_id: account}))

    assert count(message_id="1@x") == count(sender="bank@x.test", subject="Your parcel") == 1
    assert count(message_id="@x") == count(sender="bank@x.test", subject="parcel") == 0
    assert count(message_id="1@x", sender="ank@x.test") == 0
    for header in ("it@bank.test <bank@x.test>", "Bank, [IT] <bank@x.test>", "bank@x.test (Bank)"):
        row["hdr.from"] = header
        assert count(sender="bank@x.test", subject="Your parcel") == 1


def test_only_a_redirect_of_this_site_names_an_account():
    redirect = (
        b"Received: by m (Postfix, from userid 5000)\n\tid 1; date\nX-Sieve: P\nX-Sieve-Redirected-From: A+x@b.test\n"
    )
    second_pass = b"Received: from m (localhost [127.0.0.1])\n\tby m\nARC-Seal: x\n"
    inbound = b"Received: from [127.0.0.1] (x.test [192.0.2.1])\n\tby m\n"
    assert queue.redirecting_account(redirect) == queue.redirecting_account(second_pass + redirect) == "a@b.test"
    for head in (inbound + redirect, second_pass + inbound + redirect, second_pass + b"\n" + redirect):
        assert queue.redirecting_account(head) == ""


@pytest.mark.parametrize(
    ("account", "recipients", "expected"),
    [
        ("a@own.test", ["x@other.test"], True),
        ("", ["A@Own.test", "b@own.test"], True),
        ("", ["a@own.test", "x@other.test"], False),
        ("", ["x@sub.own.test"], False),
        ("", [], False),
    ],
)
def test_a_queued_message_is_the_staffs_only_if_no_other_domain_has_a_share(account, recipients, expected):
    message = {"id": "1", "account": account, "sender": "forged@own.test", "recipients": recipients}
    assert queue.matches(message, ["own.test"], []) is expected


def test_staff_see_only_their_share_of_a_trace():
    ours, theirs = (Fate(f"a@{domain}", "delivered", "", 0, "mail1") for domain in ("own.test", "other.test"))
    stories = [
        Story("<1>", "s@x.test", "", "", None, 0, 0, [ours, theirs], ["a line"]),
        Story("<2>", "forged@own.test", "", "", None, 0, 0, [theirs], []),
        Story("<3>", "a@own.test", "a@own.test", "", None, 0, 0, [theirs], []),
    ]
    seen = trace.visible(Desk(None, "sam", ["own.test"]), stories, {"own.test"})
    assert [(one.message_id, one.fates, one.events) for one in seen] == [("<1>", [ours], []), ("<3>", [theirs], [])]
    member = Fate("private@x.test", "sent on", "a filter sent it on", 0, "mail1", "list@other.test")
    story = Story("<4>", "a@own.test", "a@own.test", "", None, 0, 0, [member, member], ["private@x.test"])
    [seen] = trace.visible(Desk(None, "sam", ["own.test"]), [story], {"own.test", "other.test"})
    assert [fate.recipient for fate in seen.fates] == ["list@other.test"] and "private" not in str(seen)


def test_mail_cannot_control_the_terminal():
    assert cli.printable("Größe \x1b[2J\r\u202e\udcff") == "Größe \\x1b[2J\\r\\u202e\\udcff"


@pytest.mark.parametrize("words", ["", "account", "account vacation", "queue delete", "message purge", "audit"])
def test_each_command_has_help(words, capsys):
    with pytest.raises(SystemExit, match="0"):
        arguments.parser().parse_args([*words.split(), "--help"])
    assert capsys.readouterr().out.startswith(f"usage: ha-mail {words}")


def test_unblocking_one_account_admits_no_guessing_at_others():
    guard = guard_service.Guard()
    for number in range(guard_service.PER_ADDRESS):
        guard.failed("192.0.2.7", f"account{number}", "guess", 0)
    assert guard.blocked("account1", 1) == ["192.0.2.7"]
    guard.failed("192.0.2.7", "another", "guess", 1)
    guard.unblock("192.0.2.7", "account1", 1)
    assert not guard.guesses("192.0.2.7", "account1", 2) and guard.guesses("192.0.2.7", "account2", 2)


@pytest.mark.parametrize(
    ("record", "percent", "expected"),
    [("", 80, True), ("80 9", 80, False), ("95 9", 80, False), ("80 9", 95, True), ("95 5", 80, True)],
)
def test_a_quota_warning_is_sent_once_for_a_quota(record, percent, expected):
    assert quota_warning.is_news(record, percent, 9) is expected


def test_a_list_admits_no_mail_that_could_not_be_checked():
    def fail(*_names):
        raise database.DatabaseError("down")

    [request] = list_policy.requests(["recipient=All@A.test\n", "sender=a=b@c.test\n", "\n", "unfinished=1\n"])
    assert list_policy.action(request, lambda *names: names == ("all@a.test", "a=b@c.test", "")) == "DUNNO"
    assert [list_policy.action(request, one)[:3] for one in (lambda *_: False, lambda *_: None, fail)] == [
        "550",
        "450",
        "450",
    ]
