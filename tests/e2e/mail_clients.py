"""Users of the lab as mail clients, for tests that run on the control host."""

import contextlib
import email
import json
import subprocess
import uuid

import lab_internet as internet
from test_ledger import on
from test_replay_journal import wait_for

PASSWORD = uuid.uuid4().hex
# On a mail server it does what a load balancer does, so that a test can choose the node.
SUBMIT = r"""
import json, smtplib, sys
direct, login, password, sender, recipients, message = json.load(sys.stdin)
class Client(smtplib.SMTP):
    def _get_socket(self, *arguments):
        connection = super()._get_socket(*arguments)
        connection.sendall(b"PROXY TCP4 192.0.2.1 127.0.0.1 40000 587\r\n" * direct)
        return connection
with Client(*(("127.0.0.1", 10587) if direct else ("mail.ha.test", 587)), "client.test", timeout=90) as client:
    client.starttls()
    client.login(login, password)
    replies = [client.mail(sender, ["BODY=8BITMIME"]), *map(client.rcpt, recipients)]
    code, text = next((one for one in replies if one[0] != 250), None) or client.data(message.encode("latin-1"))
print(code, text.decode())
"""


def new_mark():
    return f"m{uuid.uuid4().hex[:12]}"


def submit(message, login, *recipients, node="outside", sender=None):
    """The first refusal, or else the final reply."""
    envelope = [login if sender is None else sender, recipients]
    request = [node != "outside", login, PASSWORD, *envelope, message.decode("latin-1")]
    return on(node, "python3", "-c", SUBMIT, input=json.dumps(request)).strip()


def stored(account, mark):
    """The folder and the headers of the message with this subject."""
    command = ("doveadm", "-f", "json", "fetch", "-u", account, "mailbox hdr", "subject", mark)
    wait_for(lambda: json.loads(on("mail1", *command)))
    (found,) = json.loads(on("mail1", *command))
    return found["mailbox"], email.message_from_string(found["hdr"])


@contextlib.contextmanager
def only_signatures_pass(*domains):
    """The foreign MX refuses mail of these domains unless its DKIM signature is valid."""
    with internet.strict(), internet.records(*((domain, "TXT", ['"v=spf1 -all"']) for domain in domains)):
        yield


def playbook(name, *arguments, **variables):
    command = ["ansible-playbook", f"playbooks/{name}.yml", *arguments, "-e", json.dumps(variables)]
    result = subprocess.run(command, cwd=internet.ROOT, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout[-8000:]
