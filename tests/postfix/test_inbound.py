"""Port 25 with Internet mail: forwards of spam, backscatter, SRS addresses, block lists and devices."""

import email
import pathlib
import smtplib
import socket

import pytest

from ha_mail import Problem
from ha_mail.postfix import check
from ha_mail.postfix.journal import queue_file
from tests.support import postfix_node as node
from tests.support.postfix_node import SERVICE, Mail, relay
from tests.support.render import PORTS

AUTHOR, SPAM = "author@far.test", "X-Spam: Yes\r\n"
DEVICES = [
    {"addresses": ["198.51.100.9/28", "2001:DB8::9"], "senders": ["Scanner@alpha.test"]},
    {"addresses": ["198.51.100.2"], "senders": ["beta.test"]},
]


def results(spf, server=SERVICE, dkim="none"):
    return f"Authentication-Results: {server};\r\n\tdkim={dkim};\r\n\tspf={spf} (text) smtp.mailfrom={AUTHOR}\r\n"


def kept(mail):
    return [path for path in node.UNDELIVERABLE.iterdir() if mail.mark.encode() in path.read_bytes()]


def configure():
    settings = {"dnsbl_sites": [node.BLOCK_LIST], "delay_warning": "1s", "devices": DEVICES}
    node.configure(internet=True, relays=[relay("relay1")], **settings)


@pytest.fixture(autouse=True, scope="module")
def site(world):
    configure()


@pytest.mark.parametrize("sender", [AUTHOR, "bert@beta.test", ""])
def test_spam_is_forwarded_only_where_no_copy_is_kept(sender):
    mail = Mail(SPAM).send(sender, "away@alpha.test", "out@alpha.test", "Team@alpha.test").settled()
    assert [to for to, *_ in mail.arrived()] == ["only@far.test"]
    assert [to for to, _ in mail.stored()] == ["anna+team@alpha.test", "away@alpha.test"]
    envelope = "Return-Path: <>\nX-Original-To: away@alpha.test\nX-Original-To: out@alpha.test\n"
    envelope += "X-Original-To: Team@alpha.test\nReceived: "
    assert [path.read_text()[: len(envelope)] for path in kept(mail)] == [envelope] * (not sender)


@pytest.mark.parametrize(
    ("reason", "recipient", "expected"),
    [
        ("forged", "out@alpha.test", [f"Unverified sender <unverified@{node.SERVICE}>"]),
        ("forged", "away@alpha.test", ["Bert@beta.test", "a@b.test"]),
        ("score", "out@alpha.test", ["Bert@beta.test", "a@b.test"]),
    ],
)
def test_forged_mail_is_not_forwarded_in_our_name(reason, recipient, expected):
    status = f"X-Spam-Status: Yes, score=1.00 from=unauthenticated\r\n\treason={reason}\r\n"
    mail = Mail(f"{SPAM}{status}from: Bert@beta.test\r\n").send("bert@beta.test", recipient).settled()
    texts = (path.read_text() for directory in (node.ARRIVED, node.STORED) for path in directory.iterdir())
    (copy,) = (email.message_from_string(text) for text in texts if mail.mark in text)
    assert copy.get_all("From") == expected
    assert copy["X-Original-From"] == ("Bert@beta.test, a@b.test" if len(expected) == 1 else None)


def test_a_copy_for_another_recipient_does_not_count():
    mail = Mail(SPAM).send(AUTHOR, "anna@alpha.test", "spread@alpha.test").settled()
    assert len(mail.arrived()) == 2


@pytest.mark.parametrize("headers", ["", "X-Spam-Status: Yes\r\n", "X-Note: a\r\n X-Spam: Yes\r\n", f"\r\n{SPAM}"])
def test_good_mail_is_forwarded(headers):
    mail = Mail(headers).send(AUTHOR, "away@alpha.test", "team@alpha.test").settled()
    assert [to for to, *_ in mail.arrived()] == ["home@far.test", "member@far.test"]


@pytest.mark.parametrize(
    "headers",
    [
        SPAM,
        results("fail"),
        *(results("fail", dkim=one) for one in ("pass header.d=ar.test", "fail header.d=far.test")),
    ],
)
def test_a_forged_sender_gets_no_bounce_and_the_message_is_kept(headers):
    mail = Mail(headers).send(AUTHOR, "gone@alpha.test").settled()
    assert mail.arrived() == []
    (path,) = kept(mail)
    assert path.read_text().endswith(mail.content.replace("\r", ""))


@pytest.mark.parametrize(
    "headers",
    [
        results("softfail"),
        results("fail", "mx.far.test"),
        results("fail", dkim="pass header.d=far.test header.s=one"),  # forwarded to us without SRS
        f"\r\n{SPAM}",
    ],
)
def test_any_other_sender_gets_its_bounce(headers):
    assert Mail(headers).send(AUTHOR, "gone@alpha.test").settled().arrived() == [(AUTHOR, "", "relay1")]


def test_spam_gets_no_delay_warning():
    node.start_relay("relay1", "smtpd_recipient_restrictions = check_recipient_access inline:{ only@far.test=DEFER }")
    spam, good = (Mail(headers).send(AUTHOR, "out@alpha.test") for headers in (SPAM, ""))
    node.wait_for(lambda: good.arrived() and kept(spam), 60)
    node.start_relay("relay1")
    assert [to for to, *_ in spam.settled().arrived()] == ["only@far.test"]
    assert [to for to, *_ in good.arrived()] == [AUTHOR, "only@far.test"]


def test_the_journal_replays_no_withheld_forward():
    node.run("postconf", "smtpd_end_of_data_restrictions = check_client_access static:HOLD")
    node.restart()
    try:
        Mail(SPAM).send(AUTHOR, "away@alpha.test", "out@alpha.test", "team@alpha.test")
        (path,) = queue_file.waiting("/var/spool/postfix").values()
        recipients = queue_file.parse(pathlib.Path(path).read_bytes()).recipients
    finally:
        configure()
    assert [(one.original, one.address) for one in recipients] == [
        ("away@alpha.test", "away@alpha.test"),
        ("out@alpha.test", "only@far.test"),
        ("team@alpha.test", "anna+team@alpha.test"),
    ]


def test_without_the_guard_mail_is_accepted_and_reports_wait():
    sockets = list(pathlib.Path("/run").glob("ha-mail-spam-guard-*"))
    hidden = [path.rename(path.with_suffix(".hidden")) for path in sockets]
    try:
        configure()
        spam, refused = Mail(SPAM).send(AUTHOR, "away@alpha.test"), Mail().send(AUTHOR, "gone@alpha.test")
        node.wait_for(lambda: spam.arrived() and spam.stored() and "map lookup problem" in node.log(), 60)
        assert not refused.arrived()
    finally:
        for path, original in zip(hidden, sockets, strict=True):
            path.rename(original)
    assert refused.settled().arrived() == [(AUTHOR, "", "relay1")]


def test_the_health_check_asks_the_guard(monkeypatch):
    monkeypatch.setattr(check, "GUARD_UNIT", __file__)
    check.check_spam_guard()
    monkeypatch.setattr(check, "GUARD", "/run/no-guard")
    with pytest.raises(Problem, match="bounces wait"):
        check.check_spam_guard()


def test_srs_addresses_are_portable_and_earlier_ones_stay_valid():
    senders = [f"{number:038}@far.test" for number in range(600)]
    table = f"tcp:127.0.0.1:{PORTS['srs_forward']}"
    issued = dict(
        line.split("\t") for line in node.run("postmap", "-q-", table, stdin="\n".join(senders)).stdout.splitlines()
    )
    sender = max(issued, key=lambda one: issued[one].count("/"))
    assert issued[sender].count("/") > 1
    ((_, rewritten, _),) = Mail().send(sender, "out@alpha.test").settled().arrived()
    assert rewritten == issued[sender].replace("/", "_") and len(rewritten.partition("@")[0]) == 64
    for address in (rewritten, rewritten.lower(), issued[sender]):
        assert Mail().send("", address).settled().arrived() == [(sender, "", "relay1")]
    with pytest.raises(smtplib.SMTPRecipientsRefused, match="550"):
        Mail().send("", rewritten.replace("_", "A"))


def test_a_block_list_refuses_only_listed_clients():
    Mail().send(AUTHOR, "anna@alpha.test", client="192.0.2.3")
    with pytest.raises(smtplib.SMTPRecipientsRefused, match=r"blocked using list\.test"):
        Mail().send(AUTHOR, "anna@alpha.test", client="192.0.2.2")


@pytest.mark.parametrize(
    ("client", "sender"),
    [("198.51.100.1", "scanner@alpha.test"), ("198.51.100.2", "SCANNER@alpha.test"), ("198.51.100.2", "x@beta.test")],
)
def test_a_device_relays_without_postscreen(client, sender):
    assert len(Mail().send(sender, AUTHOR, client=client).settled().arrived()) == 1
    assert f"ALLOWLISTED [{client}]" in node.log()
    with pytest.raises(smtplib.SMTPRecipientsRefused, match="550"):
        Mail().send(sender, "nobody@alpha.test", client=client)


@pytest.mark.parametrize(
    ("client", "sender"),
    [
        ("198.51.100.16", "scanner@alpha.test"),
        ("198.51.100.1", "anna@alpha.test"),
        ("198.51.100.1", "x@beta.test"),
        ("198.51.100.2", "x@sub.beta.test"),
        ("198.51.100.2", ""),
    ],
)
def test_no_other_client_or_sender_relays(client, sender):
    with pytest.raises(smtplib.SMTPRecipientsRefused, match="Relay access denied"):
        Mail().send(sender, AUTHOR, client=client)


def test_a_site_that_waits_for_its_restore_defers_mail():
    psql = ("psql", "-qXU", "postgres", "-vON_ERROR_STOP=1", "mail", "-c")
    node.run(*psql, f"UPDATE mail.domains SET enabled = false; INSERT INTO mail.domains VALUES ('{node.PROBE_DOMAIN}')")
    try:
        with pytest.raises(smtplib.SMTPRecipientsRefused, match=r"450, b'4\.4\.3"):
            Mail().send(AUTHOR, "anna@alpha.test", client="198.51.100.16")
    finally:
        node.run(*psql, f"DELETE FROM mail.domains WHERE name = '{node.PROBE_DOMAIN}'")
        node.run(*psql, "UPDATE mail.domains SET enabled = true")


def test_a_process_that_saw_an_address_before_its_domain_does_not_reject_it():
    psql = ("psql", "-qXU", "postgres", "-vON_ERROR_STOP=1", "mail", "-c")
    with smtplib.SMTP(local_hostname="client.far.test") as session:
        session.sock = socket.create_connection(("127.0.0.1", PORTS["proxied_smtp"]), 60)
        session.send("PROXY TCP4 198.51.100.17 192.0.2.101 40000 25\r\n")
        session.getreply()
        session.ehlo()
        session.mail(AUTHOR)
        assert session.rcpt("postmaster@new.test")[0] == 554
        node.run(*psql, "INSERT INTO mail.domains VALUES ('new.test')")
        try:
            assert session.rcpt("postmaster@new.test")[0] == 450
            assert session.rcpt("anna%far.test@new.test")[0] == 554
            assert session.rcpt("anna@sub.new.test")[0] == 554
        finally:
            node.run(*psql, "DELETE FROM mail.domains WHERE name = 'new.test'")
