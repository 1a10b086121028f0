"""The large site: its accounts, its files on the mail servers, and its clients."""

import contextlib
import functools
import hashlib
import json
import os
import pathlib
import subprocess

from tests.torture.accounts import PARENT_DOMAIN, Accounts, database_leader, queued, sql
from tests.torture.lab import NODE_ENVIRONMENT, LabError

MIN_ACCOUNTS, MAX_ACCOUNTS = 100, 10_000
MESSAGES_PER_ACCOUNT = 10
# The first accounts have these roles. All others are ordinary.
LARGE, MANY_FOLDERS, ORDINARY = 0, 1, 2
# HAProxy allows one address 500 sessions.
SOURCE_HOSTS = range(70, 78)
CLIENTS = pathlib.Path(__file__).with_name("clients.py").read_text(encoding="utf-8")


class Site:
    """Account n is at the nth seat, counted round."""

    def __init__(self, lab, accounts):
        if lab.two_sites:
            raise LabError(f"lab {lab.name!r} has two sites, expected one; use the lab of plain `make lab`")
        self.lab, self.accounts, self.seats = lab, accounts, sorted(lab.seats)
        self.large_messages, self.folders, self.idle_clients = 10 * accounts, accounts // 5, accounts // 5
        self.domain = f"scale{accounts}.{PARENT_DOMAIN}"
        self.service = Accounts(lab, 0).service
        # The same in each run on this lab, and not in the repository.
        key = lab.mailservers[0].run("cat", "/etc/ha-mail/tls/ca.crt")
        self.password = hashlib.sha256(key.encode()).hexdigest()[:24]

    def address(self, number):
        return f"u{number}@{self.domain}"

    def seat(self, number):
        return self.seats[number % len(self.seats)]

    def holders(self, number):
        """The primary first."""
        return [self.lab.nodes[name] for name in self.lab.seats[self.seat(number)]]

    def sql(self, statement):
        return sql(database_leader(self.lab), statement)

    def require(self):
        found = self.sql(f"SELECT count(*) FROM mail.accounts WHERE domain = '{self.domain}'")
        if found != str(self.accounts):
            raise LabError(f"found {found} accounts in {self.domain}, expected {self.accounts}; run STEPS=fill first")

    @functools.cached_property
    def mailboxes(self):
        """{address: path below /srv/mail}"""
        rows = self.sql(f"SELECT address, mailbox FROM mail.accounts WHERE domain = '{self.domain}'")
        return dict(row.split("|") for row in rows.splitlines())

    def messages(self, node, number):
        """The files in INBOX and Junk on one holder. Read from here, because a client would cost the nodes CPU time."""
        folders = f"/proc/{node.pid}/root/srv/mail/{self.mailboxes[self.address(number)]}/mail/mailboxes"
        directories = filter(os.path.isdir, (f"{folders}/{name}/dbox-Mails" for name in ("INBOX", "Junk")))
        return [f"{one}/{name}" for one in directories for name in os.listdir(one) if name.startswith("u.")]

    def counts(self, node):
        """{account: its messages} of the accounts that a node holds."""
        return {n: len(self.messages(node, n)) for n in range(self.accounts) if node in self.holders(n)}

    def require_equal_copies(self):
        counts = {node: self.counts(node) for node in self.lab.mailservers}
        for number in range(self.accounts):
            found = [counts[node][number] for node in self.holders(number)]
            if len(set(found)) > 1 or found[0] < MESSAGES_PER_ACCOUNT:
                raise LabError(f"the holders have {found} messages of {self.address(number)}, expected the same")

    def is_queued(self):
        return any(queued(node, self.domain) for node in self.lab.mailservers)

    @contextlib.contextmanager
    def client(self, *arguments):
        """A program of clients.py on `outside`, which ends when its standard input is closed."""
        outside = self.lab.outside
        [link] = json.loads(outside.run("ip", "-4", "-json", "address", "show", "wan0"))
        sources = [f"{link['addr_info'][0]['local'].rpartition('.')[0]}.{host}" for host in SOURCE_HOSTS]
        for source in sources:
            outside.run("ip", "address", "replace", f"{source}/24", "dev", "wan0")
        settings = self.service | {"domain": self.domain, "password": self.password, "sources": sources}
        with subprocess.Popen(
            [*outside.enter(), "python3", "-c", CLIENTS, *map(str, arguments)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env=NODE_ENVIRONMENT,
        ) as process:
            process.stdin.write(json.dumps(settings) + "\n")
            process.stdin.flush()
            try:
                yield process
            finally:
                process.stdin.close()

    def run_client(self, *arguments):
        with self.client(*arguments) as process:
            return ask(process)


def ask(process):
    """The next result of a program of clients.py."""
    with contextlib.suppress(BrokenPipeError):
        os.write(process.stdin.fileno(), b"\n")
    if not (line := process.stdout.readline()):
        raise LabError("a client on `outside` ended without a result; its error is above")
    return json.loads(line)
