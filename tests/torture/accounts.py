"""The accounts of a run, and the processes of their users on the node `outside`."""

import base64
import dataclasses
import hashlib
import ipaddress
import json
import os
import random
import secrets
import signal
import subprocess
import time
from collections.abc import Sequence

from .exceptions import Record
from .lab import NODE_ENVIRONMENT, Lab, LabError, Node, wait_until

PARENT_DOMAIN = "torture.test"
USERS = 6
# By their rights, the accounts that are members of every user's mailbox.
MEMBERS = {"full": "deputy", "read": "reader"}


@dataclasses.dataclass
class Account:
    """One person's mailbox. `owner` stays the same when the address changes."""

    owner: str
    address: str
    seat: str
    password: str = dataclasses.field(default_factory=lambda: secrets.token_hex(12))
    app_password: str = ""
    mailbox: str = ""
    former_seats: list[str] = dataclasses.field(default_factory=list)
    removed: bool = False
    has_alias: bool = False
    process: subprocess.Popen[str] | None = None

    @property
    def row(self) -> str:
        """For the directory. With a hash that accounts.yml can verify, or its first run would count as a reset."""
        salt = self.owner.encode().ljust(8)
        hashed = base64.b64encode(hashlib.sha512(self.password.encode() + salt).digest() + salt).decode()
        return f"('{self.address}', '{{SSHA512}}{hashed}', '{self.seat}')"


def sql(node: Node, statement: str, check: bool = True) -> str:
    """Ask a node's database."""
    return node.run(
        "runuser",
        "-u",
        "postgres",
        "--",
        "psql",
        "-XAt",
        "-v",
        "ON_ERROR_STOP=1",
        "-d",
        "mail",
        "-c",
        statement,
        check=check,
        timeout=60,
    ).strip()


def database_leader(lab: Lab) -> Node:
    """The node whose database takes writes."""
    leaders: list[Node] = []

    def found() -> bool:
        leaders[:] = [
            node for node in lab.having("patroni") if node.pid and sql(node, "SELECT pg_is_in_recovery()", False) == "f"
        ]
        return len(leaders) == 1

    wait_until(found, 120, "the database has one leader")
    return leaders[0]


def remove_from_directory(lab: Lab) -> None:
    """Remove the accounts of all runs, also of an interrupted one."""
    ours = f"LIKE '%.{PARENT_DOMAIN}'"
    sql(
        database_leader(lab),
        f"""DELETE FROM mail.aliases WHERE domain {ours};
        DELETE FROM mail.accounts WHERE domain {ours}; DELETE FROM mail.mailboxes WHERE address {ours};
        DELETE FROM mail.domains WHERE name {ours}""",
    )


def queued(node: Node, suffix: str = f".{PARENT_DOMAIN}") -> list[Record]:
    """The messages in a node's queue with a recipient that ends so."""
    entries = map(json.loads, node.run("postqueue", "-j").splitlines())
    return [
        entry for entry in entries if any(recipient["address"].endswith(suffix) for recipient in entry["recipients"])
    ]


class Accounts:
    """Accounts in a domain of their own, spread over all pairs of mailservers."""

    def __init__(self, lab: Lab, seed: int, addresses: Sequence[str] = ()) -> None:
        """:param addresses: for clients, of both sites; a single site's are those of its name"""
        self.lab, self.seed, self.domain = lab, seed, f"run{int(time.time())}.{PARENT_DOMAIN}"
        seats = random.Random(seed).sample(sorted(lab.seats), len(lab.seats))
        spread = list({tuple(lab.seats[seat]): seat for seat in seats}.values())
        self.all = [
            Account(f"user{number}", f"user{number}@{self.domain}", spread[number % len(spread)])
            for number in range(1, USERS + 1)
        ]
        # In another domain, so that no fault chooses its files and the verdict does not read them.
        self.probe = Account("probe", f"probe@probe-{self.domain}", spread[0])
        self.members: dict[str, Account] = {}
        mailserver = lab.mailservers[0]
        name = mailserver.run("doveconf", "-h", "hostname").strip()
        vips = sorted(
            addresses or {line.split()[0] for line in lab.outside.run("getent", "ahostsv4", name).splitlines()}
        )
        interface = mailserver.run("ip", "-4", "-brief", "address", "show", "eth0").split()[2]
        network = ipaddress.ip_interface(interface).network.supernet(new_prefix=16)
        if not all(ipaddress.ip_address(vip) in network for vip in vips):
            raise LabError(f"clients would reach {name} at {vips}, expected addresses in the lab's network {network}")
        # The lab's ACME root is a local addition to the system's trust store.
        local_roots = ("/usr/local/share/ca-certificates", "/etc/ha-mail/tls/ca.crt")
        roots = mailserver.run("find", *local_roots, "-name", "*.crt", "-exec", "cat", "{}", "+")
        self.service = {"name": name, "vips": vips, "ca": roots, "two_sites": lab.two_sites}

    @property
    def current(self) -> list[Account]:
        """The accounts that can log in."""
        return [account for account in self.all if not account.removed]

    def create(self) -> None:
        """Write the accounts into the directory, and wait until all mailservers know them."""
        new = [*self.all, self.probe]
        domains = ", ".join(sorted({f"('{account.address.split('@')[1]}')" for account in new}))
        rows = ", ".join(account.row for account in new)
        leader = database_leader(self.lab)
        sql(
            leader,
            f"INSERT INTO mail.domains (name) VALUES {domains}; "
            f"INSERT INTO mail.accounts (address, password, seat) VALUES {rows}",
        )
        for account in self.all:
            account.mailbox = sql(
                leader, f"SELECT mailbox FROM mail.accounts WHERE address = '{account.address}'"
            ).strip()
        wait_until(
            lambda: not any(node.failure_of("doveadm", "user", self.all[-1].address) for node in self.lab.mailservers),
            60,
            "all mailservers know the new accounts",
        )

    def share(self) -> None:
        """Give each user a deputy, a reader and an app password, unless the lab's release has none of these."""
        leader = database_leader(self.lab)
        if not sql(leader, "SELECT to_regclass('mail.account_members')"):
            return
        self.members = {
            rights: Account(name, f"{name}@probe-{self.domain}", self.probe.seat) for rights, name in MEMBERS.items()
        }
        rows = ", ".join(member.row for member in self.members.values())
        grants = ", ".join(
            f"('{account.address}', '{member.address}', '{rights}')"
            for account in self.all
            for rights, member in self.members.items()
        )
        sql(
            leader,
            f"INSERT INTO mail.accounts (address, password, seat) VALUES {rows}; "
            f"INSERT INTO mail.account_members (account, member, rights) VALUES {grants}",
        )
        for account in self.all:
            command = ("/usr/local/bin/ha-mail", "account", "app-password", account.address, "--add=torture", "--json")
            account.app_password = json.loads(self.lab.mailservers[0].run(*command))["password"]

    def change(self, **entry: str) -> subprocess.Popen[bytes]:
        """Start accounts.yml for one entry."""
        members = [{"address": member.address, "rights": rights} for rights, member in self.members.items()]
        complete = entry | {"members": members} if members else entry
        return self.lab.playbook(
            "accounts", mail_domains=[{"name": self.domain}], mail_aliases=[], mail_accounts=[complete]
        )

    def settings(self, account: Account, **others: object) -> str:
        """The line that tells a program on `outside` how to log in."""
        return (
            json.dumps(
                self.service
                | {"owner": account.owner, "address": account.address, "password": account.password, "seed": self.seed}
                | others
            )
            + "\n"
        )

    def start_user(self, account: Account) -> None:
        """Let the user work; the history goes to a file of the run."""
        members = {rights: [member.address, member.password] for rights, member in self.members.items()}
        others = {"members": members, "app_password": account.app_password}
        self.start(account, "user", f"history-{account.owner}.jsonl", **others)

    def start(self, account: Account, program: str, file_name: str, **settings: object) -> None:
        """Start a program on `outside` that works with an account until `stop_user`."""
        outside = self.lab.outside
        with open(self.lab.output / file_name, "a", encoding="utf-8") as history:
            account.process = subprocess.Popen(
                [*outside.enter(), *outside.program(program)],
                stdin=subprocess.PIPE,
                text=True,
                stdout=history,
                start_new_session=True,
                env=NODE_ENVIRONMENT,
            )
        self.tell(account, self.settings(account, **settings))

    @staticmethod
    def tell(account: Account, line: str) -> None:
        """Write to the standard input of a user's process."""
        if account.process and account.process.stdin:
            account.process.stdin.write(line)
            account.process.stdin.flush()

    @staticmethod
    def stop_user(account: Account) -> None:
        """Let the user finish the current command and stop."""
        process, account.process = account.process, None
        if process:
            try:
                process.communicate(timeout=180)
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()
            if process.returncode:
                raise LabError(f"the process of {account.owner} ended with exit code {process.returncode}, expected 0")

    def drain_queues(self, seconds: float, suffix: str = f".{PARENT_DOMAIN}") -> None:
        """Flush the queues until they have no mail for these recipients."""

        def drained() -> bool:
            waiting = [node for node in self.lab.mailservers if queued(node, suffix)]
            for node in waiting:
                node.run("postqueue", "-f", check=False)
            time.sleep(1.5 if waiting else 0)
            return not waiting

        wait_until(drained, seconds, f"the Postfix queues have no mail for *{suffix}")
