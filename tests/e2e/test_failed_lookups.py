"""Postfix defers mail only while the directory does not answer. Runs on the control host of a lab that is up."""

import json
import re

import pytest

from tests.support.lab.directory import sql
from tests.support.lab.operations import wait_until_healthy
from tests.support.mail import PROXIED, new_mark
from tests.support.nodes import on, shell
from tests.support.waiting import wait_for

SESSIONS = 5
# The sessions are open at the same time, so that each has an smtpd process of its own.
ASK = """
clients = [Proxied("192.0.2.78") for _ in range(int(sys.argv[2]))]
for client in clients:
    code, text = client.mail(sys.argv[1])
    code, text = client.rcpt("anna@alpha.test") if code == 250 else (code, text)
    print(code, text.decode().rpartition(": ")[2])
for client in clients:
    client.quit()
"""
SEND = """
sender, recipient = json.load(sys.stdin)
with Proxied("192.0.2.78") as client:
    client.command_encoding = "latin-1"
    code, _text = client.docmd(f"MAIL FROM:<{sender}>")
    print(client.docmd(f"RCPT TO:<{recipient}>")[0] if code == 250 else code)
"""
SECOND_PASS = """
import smtplib, sys
with smtplib.SMTP("127.0.0.1", int(sys.argv[1]), "mx.foreign.test", timeout=60) as client:
    client.command_encoding = "utf-8"
    client.ehlo()
    client.mail("someone@plain.test")
    print(client.docmd("RCPT TO:<target+m\\xfcller@plain.test>")[0])
"""
ACCEPTED, DEFERRED = "250 2.1.5 Ok", "451 Temporary lookup failure"


def replies(sender, sessions):
    return on("mail1", "python3", "-c", PROXIED + ASK, sender, str(sessions)).splitlines()


@pytest.mark.parametrize("encoding", ["latin-1", "utf-8"])
@pytest.mark.parametrize(
    ("sender", "recipient", "code"),
    [
        ("someone@plain.test", "müller@beta.test", "553"),
        ("someone@plain.test", "anna+müller@alpha.test", "553"),
        ("someone@plain.test", "anna@müller.test", "501"),
        ("müller@plain.test", "anna@alpha.test", "553"),
        ("someone@müller.test", "anna@alpha.test", "501"),
    ],
)
def test_an_8_bit_address_is_refused_and_defers_no_other_mail(sender, recipient, code, encoding):
    envelope = [address.encode(encoding).decode("latin-1") for address in (sender, recipient)]
    assert on("mail1", "python3", "-c", PROXIED + SEND, stdin=json.dumps(envelope), strip=True) == code
    assert replies(f"{new_mark()}@plain.test", SESSIONS) == [ACCEPTED] * SESSIONS


def test_the_second_pass_of_a_forward_takes_an_8_bit_recipient():
    # Such mail is already acknowledged: it came through sendmail, or was queued by an earlier release.
    [port] = re.findall(r"^127.0.0.1:(\d+) .*syslog_name=postfix/forward", on("mail1", "postconf", "-M"), re.MULTILINE)
    assert on("mail1", "python3", "-c", SECOND_PASS, port, strip=True) == "250"


def test_every_table_takes_a_key_that_is_not_utf_8():
    # smtpd resolves an address before it refuses it, and local mail does not pass smtpd.
    script = r"""
        for table in /etc/postfix/directory/*.cf; do
            echo "$table"
            postmap -q "$(printf 'm\374ller@alpha.test')" "pgsql:$table" 2>&1 >/dev/null | cat -v
        done
    """
    output = shell("mail1", script, check=False).stdout
    assert "recipients.cf" in output and "postmap:" not in output, output


def test_no_smtpd_process_repeats_a_failure_after_the_directory_is_back():
    assert replies("before@foreign.test", SESSIONS) == [ACCEPTED] * SESSIONS
    sql("REVOKE SELECT ON mail.active_domains FROM mail_reader")
    try:
        senders = (f"early{number}@early{number}.test" for number in range(1000))
        wait_for(lambda: replies(next(senders), 1) == [DEFERRED], 30, "lookups still succeed")
        assert replies("during@during.test", SESSIONS) == [DEFERRED] * SESSIONS
    finally:
        sql("GRANT SELECT ON mail.active_domains TO mail_reader")
    # Each proxymap process has its own retry interval. New senders, because a failure is cached for its sender.
    senders = (f"late{number}@late{number}.test" for number in range(1000))
    wait_for(lambda: replies(next(senders), 2 * SESSIONS) == [ACCEPTED] * 2 * SESSIONS, 60, "lookups still fail")
    assert replies("during@during.test", 2 * SESSIONS) == [ACCEPTED] * 2 * SESSIONS
    wait_until_healthy()
