"""Shared by the tests that build a new site on the stock machines of LAYOUT=hoster."""

from __future__ import annotations

import json
import pathlib
import time
from collections.abc import Callable

import yaml

from .. import ROOT, commands, nodes, playbooks
from ..nodes import on
from ..waiting import wait_for
from . import LAB, internet
from .hoster import NODES, address, public

LAB_SECRETS = ROOT / "tests/layouts/hoster/secrets" / LAB / "ssh"
WITHOUT_SUDO = "mail1"
USER = "postmaster@ha.test"
# Standard input has the password. Sends a message in and one out if a subject is given; prints the subjects in INBOX.
# It trusts only public CAs, and writes complete messages, because the spam filter has its default thresholds.
CLIENT = """
import email.message, email.utils, imaplib, smtplib, ssl, sys
user, password, context = sys.argv[1], input(), ssl.create_default_context()
def compose(author, recipient, subject):
    message = email.message.EmailMessage()
    message["From"], message["To"], message["Subject"] = author, recipient, subject
    message["Date"] = email.utils.formatdate(localtime=True)
    message["Message-ID"] = email.utils.make_msgid(domain=author.partition("@")[2])
    message.set_content("Hello, does the new mail server work?")
    return message
for subject in sys.argv[2:]:
    with smtplib.SMTP("mail.ha.test", 25, "mx.foreign.test", 30) as smtp:
        smtp.send_message(compose("friend@foreign.test", user, subject))
    with smtplib.SMTP_SSL("mail.ha.test", 465, context=context, timeout=30) as smtp:
        smtp.login(user, password)
        smtp.send_message(compose(user, "friend@foreign.test", subject))
with imaplib.IMAP4_SSL("mail.ha.test", ssl_context=context, timeout=30) as imap:
    imap.login(user, password)
    if imap.select()[1] != [b"0"]:
        print(imap.fetch("1:*", "(BODY.PEEK[HEADER.FIELDS (SUBJECT)])")[1])
"""


def lab_up(*arguments: str) -> None:
    """With the lab's Internet, which the layout's own inventory leaves off."""
    playbooks.run("playbooks/lab-up.yml", "-e", '{"mail_internet": true}', *arguments, timeout=1800)


def create_machines() -> str:
    """Fresh machines of which one has no sudo and the others refuse root logins; returns their lines for known_hosts."""
    commands.run("lab/down", timeout=900)
    lab_up()
    for node in NODES:  # the control host is only in the management network; the routes go with it
        commands.run("ip", "route", "replace", public(node), "via", address(node, "eth0"), timeout=900)
    known_hosts = commands.run("ssh-keyscan", *map(public, NODES), timeout=900).stdout
    nodes.shell(WITHOUT_SUDO, "! command -v sudo")
    for node in set(NODES) - {WITHOUT_SUDO}:
        nodes.shell(node, "echo PermitRootLogin no >/etc/ssh/sshd_config.d/test.conf; systemctl reload ssh")
    return known_hosts


def answers() -> list[str]:
    machines = ",".join(map(public, NODES))
    return ["domain=HA.test.", f"machines={machines}", "free=none", "user=admin", "backup=none", "alerts=webhook"]


def log_in_as_root_without_sudo(inventory: pathlib.Path) -> None:
    """The site's ansible_become stays on, and must do no harm there."""
    (inventory / "host_vars").mkdir(exist_ok=True)
    (inventory / f"host_vars/{WITHOUT_SUDO}.yml").write_text("ansible_user: root\n")


def store_url_command(screen: str) -> list[str]:
    """The command that new-site has printed, with the URL of the lab's receiver as its input."""
    (command,) = (line for line in screen.splitlines() if "(umask" in line)
    return ["sh", "-ec", f"echo http://{address('outside', 'wan0')}:8099/ | {command}"]


def pages() -> list[dict[str, str]]:
    """The labels of each page that the lab's receiver has got."""
    alerts = map(json.loads, nodes.shell("outside", "cat /var/log/alerts.jsonl").stdout.splitlines())
    return [one["labels"] for one in alerts if one["status"] == "firing" and one["labels"]["severity"] == "page"]


def assert_both_monitors_page(run_check_alerts: Callable[[], object]) -> None:
    before = pages()
    run_check_alerts()
    senders = {page["monitor"] for page in pages() if page["alertname"] == "TestPage" and page not in before}
    assert senders == {"mail2", "mail3"}


def use_lab_internet(inventory: pathlib.Path) -> None:
    """Replace each public service that a new site contacts. Call this before the first run of site.yml."""
    settings = {
        "mail_acme_directory": "https://acme.test/dir",
        "unbound_trust_anchor": (LAB_SECRETS.parent / "internet/root.ds").read_text().strip(),
        "unbound_root_servers": [address("outside", "eth0")],
        "rspamd_public_services": False,
        "rspamd_public_suffixes": ["test", "com", "net", "org"],
    }
    (inventory / "group_vars/all/lab.yml").write_text(yaml.safe_dump(settings))


def publish_first_records(run_show_dns: Callable[..., object], records_file: pathlib.Path) -> None:
    """Step 2 of docs/going-live.md."""
    run_show_dns("-e", json.dumps({"show_dns_format": "json", "show_dns_file": str(records_file)}))
    records = json.loads(records_file.read_text())["records"]
    internet.publish_site([record for record in records if not record["publish_last"]])


def publish_all_records(records_file: pathlib.Path) -> None:
    """Step 4 of docs/going-live.md, which needs a public certificate on every mail server."""
    for node in NODES:
        nodes.shell(node, "cd /etc/ha-mail/tls; openssl verify -untrusted service.crt service.crt")
    internet.publish_site(json.loads(records_file.read_text())["records"])
    time.sleep(internet.TTL_SECONDS + 1)


def send_in_and_out(subject: str, password: str) -> None:
    """The first message of a site has the subject "built", and must still be there after each later one."""

    def client(*subjects: str) -> str:
        return on("outside", "python3", "-c", CLIENT, USER, *subjects, stdin=password, timeout=900)

    client(subject)
    wait_for(lambda: subject in client(), 60, "the message is in the mailbox", interval=0.2)
    arrival = internet.wait_for(f"Subject: {subject}", seconds=60)
    assert [(signature["domain"], signature["result"]) for signature in arrival.dkim] == [("ha.test", "pass")]
    assert (arrival.spf, arrival.dmarc, arrival.refusal) == ("pass", "pass", "")
    assert client().count("Subject: built") == 1
