"""A domain of its own for a test module, in which it follows the recipes of docs/help-desk.md."""

from __future__ import annotations

import contextlib
import email.utils
import json
import shlex
import subprocess
import uuid
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import pytest
import yaml

from .. import ROOT, commands, nodes, playbooks
from ..recipes import recipes
from ..waiting import wait_for_value
from .directory import sql

PASSWORD = "what nobody guesses"
ALL_PROTOCOLS = ["imap", "pop3", "sieve", "smtp"]
CA_FILE = "/root/desk-ca.crt"
CLIENT = "/root/desk_client.py"
KEYS = {"mail_domains": "name", "mail_accounts": "address", "mail_aliases": "address"}


def client(function: str, *arguments: object) -> Any:
    """A function of tests/e2e/desk_client.py."""
    return json.loads(nodes.on("outside", "python3", CLIENT, stdin=json.dumps([function, *arguments]) + "\n"))


@contextlib.contextmanager
def imap_session(user: str, password: str = PASSWORD) -> Iterator[Callable[[], bool]]:
    """Yields a function that says whether the session is still open."""
    with nodes.start("outside", "python3", CLIENT, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:

        def is_open(line: str = "") -> bool:
            assert process.stdin and process.stdout
            print(line, file=process.stdin, flush=True)
            return bool(json.loads(process.stdout.readline()))

        assert is_open(json.dumps(["hold", user, password]))
        yield is_open
        assert process.stdin and process.stdout
        process.stdin.close()
        process.stdout.read()


def ha_mail(*words: str, code: int = 0, stdin: str = "", node: str = "mail1") -> Any:
    """The command's JSON."""
    return json.loads(nodes.run(node, "ha-mail", *words, "--json", code=code, stdin=stdin).stdout)


def message(sender: str, recipient: str, subject: str, message_id: str = "", text: str = "text") -> str:
    return (
        f"From: {sender}\r\nTo: {recipient}\r\nSubject: {subject}\r\nDate: {email.utils.formatdate()}\r\n"
        f"Message-ID: {message_id or email.utils.make_msgid(domain='foreign.test')}\r\n\r\n{text}\r\n"
    )


def send(recipient: str, subject: str, sender: str = "shop@foreign.test", login: str = "", **content: str) -> str:
    """The server's reply."""
    text = message(sender, recipient, subject, **content)
    return str(client("send", sender, recipient, text, [login, PASSWORD] if login else None))


def folders_with(user: str, subject: str) -> list[str]:
    """Where an account has messages with this subject."""
    found = nodes.on("mail1", "doveadm", "-f", "json", "fetch", "-u", user, "mailbox hdr.subject.utf8", "all")
    return sorted(row["mailbox"] for row in json.loads(found or "[]") if row["hdr.subject.utf8"].strip() == subject)


def wait_for_mail(user: str, subject: str, folders: Sequence[str] = ("INBOX",)) -> None:
    wait_for_value(lambda: folders_with(user, subject), lambda found: found == list(folders), 90)


class Desk:
    """The lab's inventory, with what the test has added."""

    def __init__(self) -> None:
        mark = uuid.uuid4().hex[:6]
        self.domain, self.suffix = f"org-{mark}.test", f"-{mark}.test"
        self.names = {f"example.{end}": end + self.suffix for end in ("org", "com", "net")}
        self.names |= {"slow.example": f"slow{self.suffix}", "partner.example": "foreign.test"}
        self.variables = yaml.safe_load((ROOT / "inventories/lab/group_vars/all/accounts.yml").read_text())
        self.add(mail_domains=[{"name": self.domain}])

    def __getitem__(self, local_part: str) -> str:
        return f"{local_part}@{self.domain}"

    def add(self, **variables: Any) -> None:
        """An entry of an account, alias or domain is merged into the one of that name."""
        for name, value in variables.items():
            if key := KEYS.get(name):
                entries = {entry[key]: entry for entry in self.variables[name]}
                for entry in value:
                    entries[entry[key]] = entries.pop(entry.get("renamed_from", entry[key]), {}) | entry
            self.variables[name] = list(entries.values()) if key else value

    def play(self, *arguments: str, code: int = 0, **variables: object) -> str:
        done = playbooks.run(*arguments, variables=self.variables | variables, code=code, timeout=2400)
        return commands.one_line(done.output)

    def create(self, *local_parts: str, **fields: object) -> None:
        """Accounts with PASSWORD; the next run of mail.ha.accounts writes them."""
        self.add(mail_accounts=[{"address": self[name], "password": PASSWORD, **fields} for name in local_parts])

    def write_accounts(self, **variables: Any) -> None:
        self.add(**variables)
        self.play("mail.ha.accounts")

    def steps(self, title: str, **changes: str) -> Iterator[str]:
        """Follows a recipe as far as it is iterated, and yields the output of each command.

        :param changes: further texts to replace; a placeholder of the manual becomes a value of the lab
        """
        for kind, written in recipes()[title]:
            text = written
            for old, new in (changes | self.names).items():
                text = text.replace(old, new)
            if kind == "yaml":
                self.add(**yaml.safe_load(text))
            elif text.startswith("ansible-playbook "):
                yield self.play(*shlex.split(text)[1:])
            elif text.startswith("ha-mail "):
                yield nodes.shell("mail1", text).stdout
            else:
                yield commands.run("bash", "-c", text).stdout

    def follow(self, title: str, **changes: str) -> list[str]:
        return list(self.steps(title, **changes))

    def remove(self) -> None:
        ours = f"LIKE '%{self.suffix}'"
        for node in ("mail1", "mail2", "mail3"):
            ids = f"postqueue -j | grep -F -e {self.suffix} | cut -d '\"' -f 8 | postsuper -d -"
            nodes.run(node, "sh", "-c", ids)
        accounts = [one for one in self.variables["mail_accounts"] if one["address"].endswith(self.suffix)]
        sql(f"DELETE FROM mail.aliases WHERE domain {ours}; UPDATE mail.domains SET catch_all = NULL WHERE name {ours}")
        absent = [{"address": one["address"], "state": "absent"} for one in accounts]
        self.play("mail.ha.accounts", mail_domains=[], mail_aliases=[], mail_accounts=absent)
        sql(f"DELETE FROM mail.accounts WHERE domain {ours}; DELETE FROM mail.domains WHERE name {ours}")


@pytest.fixture(name="desk", scope="module")
def fixture_desk() -> Iterator[Desk]:
    # The service's certificate is from the lab's ACME server, or else from the site's own CA.
    roots = nodes.shell("mail1", "find /usr/local/share/ca-certificates /etc/ha-mail/tls/ca.crt -type f | xargs cat")
    nodes.run("outside", "tee", CA_FILE, stdin=roots.stdout)
    nodes.run("outside", "tee", CLIENT, stdin=(ROOT / "tests/e2e/desk_client.py").read_text())
    desk = Desk()
    yield desk
    desk.remove()
