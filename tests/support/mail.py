"""Send mail through the lab's nodes, and find it in mailboxes. Other domains are in tests.support.lab.internet."""

from __future__ import annotations

import email
import email.message
import functools
import json
import secrets
import uuid

import pytest

from . import nodes
from .waiting import wait_for

EX_TEMPFAIL = 75
# Of the accounts that tests create for `submit`.
PASSWORD = uuid.uuid4().hex
# For scripts on a mail server: connects to Postfix as a load balancer does, so that a test can choose the node.
PROXIED = r"""
import json, smtplib, sys
class Proxied(smtplib.SMTP):
    def __init__(self, address, port=25, name="mx.foreign.test"):
        self.header = f"PROXY TCP4 {address} 127.0.0.1 40000 {port}\r\n".encode()
        super().__init__("127.0.0.1", 10000 + port, name, timeout=90)
        self.ehlo()
    def _get_socket(self, *arguments):
        connection = super()._get_socket(*arguments)
        connection.sendall(self.header)
        return connection
"""
SUBMIT = """
direct, login, password, sender, recipients, message = json.load(sys.stdin)
client = Proxied("192.0.2.1", 587, "client.test") if direct else smtplib.SMTP("mail.ha.test", 587, "client.test", 90)
with client:
    client.starttls()
    client.login(login, password)
    replies = [client.mail(sender, ["BODY=8BITMIME"]), *map(client.rcpt, recipients)]
    code, text = next((one for one in replies if one[0] != 250), None) or client.data(message.encode("latin-1"))
print(code, text.decode())
"""


LMTP_CLIENT = (
    "import smtplib, sys; smtplib.LMTP('/run/dovecot/lmtp-postfix').sendmail('', sys.argv[1], sys.stdin.buffer.read())"
)

_on = functools.partial(nodes.on, timeout=600)


def new_mark() -> str:
    """A word that no other message has."""
    return f"m{uuid.uuid4().hex[:12]}"


def submit(message: bytes, login: str, *recipients: str, node: str = "outside", sender: str | None = None) -> str:
    """Send through the submission service. Returns the first refusal, or else the final reply."""
    envelope = [login if sender is None else sender, recipients]
    request = [node != "outside", login, PASSWORD, *envelope, message.decode("latin-1")]
    return _on(node, "python3", "-c", PROXIED + SUBMIT, stdin=json.dumps(request)).strip()


def sendmail(node: str, *arguments: str, message: str, timeout: float | None = 120) -> None:
    """Hand a message to Postfix on a node; the arguments are those of sendmail(1)."""
    nodes.run(node, "/usr/sbin/sendmail", *arguments, stdin=message, timeout=timeout)


def deliver_over_lmtp(node: str, account: str, message: bytes) -> None:
    """Hand a message in UTF-8 to Dovecot, as Postfix or the queue journal would."""
    nodes.run(node, "python3", "-c", LMTP_CLIENT, account, stdin=message.decode(), timeout=60)


def deliver_on(node: str, subject: str, account: str = "anna@alpha.test", text: str = "text\n") -> int:
    """Store a message on this very node; returns the exit code of dovecot-lda."""
    lda = ["/usr/lib/dovecot/dovecot-lda", "-d", account]
    return nodes.run(node, *lda, stdin=f"Subject: {subject}\n\n{text}", check=False, timeout=60).returncode


def count_stored(account: str, subject: str) -> int:
    """How many messages with this subject an account has, in all folders."""
    return len(_on("mail1", "doveadm", "search", "-u", account, "mailbox", "*", "subject", subject).split()) // 2


def stored(account: str, mark: str) -> tuple[str, email.message.Message]:
    """The folder and the headers of the message with this subject."""
    command = ("doveadm", "-f", "json", "fetch", "-u", account, "mailbox hdr", "subject", mark)
    wait_for(lambda: json.loads(_on("mail1", *command)), 30, interval=0.5)
    (found,) = json.loads(_on("mail1", *command))
    return found["mailbox"], email.message_from_string(found["hdr"])


@pytest.fixture(name="subject")
def fixture_subject() -> str:
    """A subject that no other message has."""
    return f"Order {secrets.token_hex(6)}"
