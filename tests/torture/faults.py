"""How each kind of fault is injected and healed."""

import os
import random
import re
import signal
import subprocess
import threading
import time

from . import archive, disks, imports, messages, relays, remedies
from .accounts import Account, Accounts, database_leader, sql
from .exceptions import Record
from .lab import Lab, LabError, Node, in_parallel, wait_until
from .schedule import (
    ALL_UNITS,
    CHECKER_KINDS,
    DAEMON_KINDS,
    GUARD_KINDS,
    INTERNET_KINDS,
    LEADER_KINDS,
    LMTP_KINDS,
    OBSERVER_KINDS,
    RELAY_KINDS,
    Fault,
)

PLAYBOOK_SECONDS = 600
REMEDY_SECONDS = 240
RESTART_SECONDS = 60


class Injector:
    """One fault of the schedule."""

    def __init__(self, fault: Fault, lab: Lab, accounts: Accounts) -> None:
        self.fault, self.lab, self.accounts, self.rng = fault, lab, accounts, random.Random(fault.choice)
        # Goes into the event: `text` for the reader, the rest for the verdict.
        self.details: Record = {}

    @property
    def node(self) -> Node:
        """The node that the schedule names."""
        return self.lab.nodes[self.fault.node]

    def prepare_early(self) -> None:
        """Runs a round ahead, on a healthy cluster."""

    def prepare(self) -> None:
        """Runs before the fault's round, on a healthy cluster."""

    def inject(self) -> None:
        """Break it."""

    def heal(self) -> None:
        """Remove the cause; the recovery is the product's task."""

    def verify(self) -> None:
        """Runs after the round's recovery, for what the final verdict cannot see."""

    def abort(self) -> None:
        """End whatever runs on the control host, when the run is interrupted."""


class Daemon(Injector):
    """All processes of a service get SIGKILL, after which systemd restarts it, or SIGSTOP."""

    def inject(self) -> None:
        daemon, _, how = self.fault.kind.rpartition("-")
        self.unit = f"{ALL_UNITS[daemon]}.service"
        # The other fault of the round may have stopped the service already.
        name = "KILL" if how == "killed" else "STOP"
        self.details["text"] = self.node.failure_of("systemctl", "kill", "--signal", name, self.unit)

    def heal(self) -> None:
        self.node.run("systemctl", "kill", "--signal", "CONT", self.unit, check=False)


class Observer(Daemon):
    """A daemon of monitoring. Neither the users nor the store would show that it stayed down."""

    def heal(self) -> None:
        super().heal()
        wait_until(
            lambda: self.node.run("systemctl", "is-active", self.unit, check=False).strip() == "active",
            RESTART_SECONDS,
            f"{self.unit} runs again on {self.node.name}",
        )


class Checker(Daemon):
    """keepalived's checker. It gets no SIGCONT, because the node has to replace a frozen one unaided."""

    def main_pid(self) -> str:
        """Of the service; 0 while it is down."""
        return self.node.run("systemctl", "show", "--value", "--property=MainPID", ALL_UNITS["checker"]).strip()

    def prepare(self) -> None:
        self.former_pid = self.main_pid()

    def heal(self) -> None:
        wait_until(
            lambda: (
                self.main_pid() not in ("0", self.former_pid)
                and '"checker"' not in self.node.run("/usr/local/lib/ha-mail/vrrp-addresses", "status", check=False)
            ),
            RESTART_SECONDS,
            f"a new {self.unit} checks {self.node.name}",
        )


class ArchiveDestroyed(Injector):
    """The archive loses its disk, with whatever the second copy does not have yet."""

    def inject(self) -> None:
        archive.destroy(self.node)

    def heal(self) -> None:
        self.details["text"] = archive.revive(self.node)


class ImporterKilled(Injector):
    """The step that is running gets SIGKILL."""

    def inject(self) -> None:
        imports.kill_importer(imports.hosts(self.lab)[0])


class StageDestroyed(Injector):
    """The same, and the importer's copy of the old mailboxes is lost."""

    def inject(self) -> None:
        imports.destroy_stage(imports.hosts(self.lab)[0])


class OldServerKilled(Injector):
    """The source of the import is down until the fault is healed."""

    def inject(self) -> None:
        self.lab.outside.run("systemctl", "kill", "--signal", "KILL", imports.OLD_UNIT)

    def heal(self) -> None:
        imports.revive(self.lab)


class RelayKilled(Injector):
    """The first relay, or both, get SIGKILL. Each mail server sends outbound mail meanwhile, which must arrive."""

    def inject(self) -> None:
        self.mail = relays.OutboundMail(self.lab)
        self.killed = relays.NAMES if self.fault.kind == "all-relays-killed" else relays.NAMES[:1]
        for name in self.killed:
            relays.call(self.lab, "kill_relay", name=name)
        self.mail.send()

    def heal(self) -> None:
        if self.killed != relays.NAMES:
            self.mail.verify()  # through the other relay
        for name in self.killed:
            relays.call(self.lab, "start_relay", name=name)

    def verify(self) -> None:
        self.mail.verify()


class Hung(Daemon):
    """A service stays frozen until the node's remedy restarts it."""

    def prepare(self) -> None:
        remedies.reset_limits(self.node)
        self.remedy, self.since = (
            f"restart_{self.fault.kind.partition('-')[0]}",
            time.time(),
        )

    def heal(self) -> None:
        advice = f"see `journalctl -u {remedies.UNIT} -g Remedy` there"
        what = f"{self.node.name} applies {self.remedy}"
        wait_until(
            lambda: remedies.acts(self.node, self.since),
            REMEDY_SECONDS,
            f"{what}; {advice}",
        )
        found = [(act["remedy"], act["outcome"]) for act in remedies.acts(self.node, self.since)]
        if found != [(self.remedy, "repaired")]:
            raise LabError(f"found {found}, expected that {what} once, with success; {advice}")
        self.details["text"] = f"by {self.remedy}"


class Drained(Hung):
    """The service has had its two restarts of the hour, so the node drains itself. An operator then repairs it."""

    def prepare(self) -> None:
        super().prepare()
        remedies.exhaust(self.node, self.remedy)
        self.remedy = "drain"

    def heal(self) -> None:
        super().heal()
        Daemon.heal(self)
        self.node.run("/usr/local/lib/ha-mail/maintenance", "exit")
        remedies.reset_limits(self.node)


class PacketFilter(Injector):
    """Frames are dropped on the service network, ARP included. Each kind has a table of its own."""

    def drop(self, node: Node, match: str, hooks: tuple[str, ...] = ("ingress",), kind: str = "") -> None:
        """Drop what matches, if the node is on. Without a match, its public interface is cut too.

        :param kind: whose table to use, by default this fault's
        """
        if node.pid:
            devices = node.interface if match else ", ".join(node.links())
            chains = "".join(
                f"chain {hook}_filter {{ type filter hook {hook} devices = {{ {devices} }} priority -400; "
                f"{match} counter drop; }}\n"
                for hook in hooks
            )
            node.run("nft", "-f", "-", stdin=f"table netdev torture-{kind or self.fault.kind} {{\n{chains}}}\n")

    def heal(self) -> None:
        for node in self.lab.nodes.values():
            if node.pid:
                remove_filter(node, self.fault.kind)


def remove_filter(node: Node, kind: str) -> None:
    """Remove the table of a PacketFilter, if it is there."""
    node.run("nft", "delete", "table", "netdev", f"torture-{kind}", check=False)


def dropped_packets(node: Node, kind: str) -> int:
    """How many packets the table of a PacketFilter has dropped. Fails if it is none."""
    table = node.run("nft", "list", "table", "netdev", f"torture-{kind}")
    if not (count := sum(map(int, re.findall(r"counter packets (\d+)", table)))):
        raise LabError(f"{kind} dropped no packet on {node.name}, expected some")
    return count


def mac_address(node: Node) -> str:
    """On the service network."""
    return node.run("cat", f"/sys/class/net/{node.interface}/address").strip()


class LinkCut(PacketFilter):
    """Two mailservers lose each other, and reach all other nodes."""

    def prepare(self) -> None:
        self.peer = self.rng.choice([node for node in self.lab.at_home(self.lab.mailservers) if node is not self.node])
        self.mac = {node.name: mac_address(node) for node in (self.node, self.peer)}
        self.details["text"] = f"to {self.peer.name}"

    def inject(self) -> None:
        self.drop(self.node, f"ether saddr {self.mac[self.peer.name]}")
        self.drop(self.peer, f"ether saddr {self.mac[self.node.name]}")


class Isolated(PacketFilter):
    """A mailserver reaches no other node."""

    def inject(self) -> None:
        self.drop(self.node, "", ("ingress", "egress"))


class DatabaseLag(PacketFilter):
    """A replica of the directory gets no changes, and keeps answering."""

    def prepare(self) -> None:
        leader = database_leader(self.lab)
        members = self.lab.at_home(self.lab.having("patroni"))
        self.replica = self.rng.choice([node for node in members if node is not leader])
        self.port = int(sql(leader, "SHOW port"))
        self.details["text"] = self.replica.name

    def inject(self) -> None:
        self.drop(self.replica, f"tcp sport {self.port}")


class LeaderLost(PacketFilter):
    """The database leader is isolated, or its Patroni is frozen, until another member leads."""

    def prepare(self) -> None:
        self.leader = database_leader(self.lab)
        self.leader.run("/usr/local/lib/ha-mail/patroni-fence", "rearm")
        self.details["text"] = self.leader.name

    def inject(self) -> None:
        if self.fault.kind == "leader-isolated":
            self.drop(self.leader, "", ("ingress", "egress"))
        else:
            self.leader.run("systemctl", "kill", "--signal=STOP", "--kill-whom=main", "patroni")

    def heal(self) -> None:
        others = [node for node in self.lab.at_home(self.lab.having("patroni")) if node is not self.leader]
        wait_until(
            lambda: any(sql(node, "SELECT pg_is_in_recovery()", False) == "f" for node in others),
            RESTART_SECONDS,
            "another database leads",
        )
        self.leader.run("systemctl", "kill", "--signal=CONT", "patroni")
        super().heal()


class Frozen(Injector):
    """No process of a node runs, while its kernel still answers."""

    def inject(self) -> None:
        self.node.freeze(True)

    def heal(self) -> None:
        self.node.freeze(False)


def cut_power(lab: Lab, node: Node) -> None:
    """Cut the power of a frozen mailserver."""
    disks.drop_unflushed(node)
    lab.save_log(node)
    node.kill()
    disks.check(node)


class PowerCut(Injector):
    """One mailserver, or all, lose power and with it the page cache of the mail and queue disks."""

    def inject(self) -> None:
        self.nodes = [self.node] if self.fault.node else self.lab.at_home(self.lab.mailservers)
        in_parallel(lambda node: node.freeze(True), self.nodes)
        in_parallel(lambda node: cut_power(self.lab, node), self.nodes)

    def heal(self) -> None:
        in_parallel(Node.start, self.nodes)


class EmptyDisk(PowerCut):
    """The mail disk fails, and the node comes back with a new one."""

    def heal(self) -> None:
        disks.replace_mail_disk(self.node)
        super().heal()
        disks.mark_mail_disk(self.node)


class Rollback(PowerCut):
    """The node comes back with the mail and queue disks of a snapshot."""

    def prepare_early(self) -> None:
        self.details["snapshot"] = time.time()
        disks.snapshot(self.node, self.fault.choice)

    def heal(self) -> None:
        disks.roll_back(self.node, self.fault.choice)
        super().heal()


class FilesRemoved(Injector):
    """Message files of this run's accounts vanish from one copy."""

    def inject(self) -> None:
        # A file of the last seconds may be part of a command in progress, which the verdict could not attribute.
        paths = self.node.run(
            "find",
            f"/srv/mail/{self.accounts.domain}",
            "-path",
            "*/mail/mailboxes/*/dbox-Mails/u.*",
            "-type",
            "f",
            "-cmin",
            "+0.05",
            "-print0",
            check=False,
        ).split("\0")[:-1]
        tokens = self.details["tokens"] = []
        for path in self.rng.sample(sorted(paths), min(len(paths), 8)):
            header = self.node.run("sh", "-c", 'head -c 4000 "$0" && rm "$0"', path, check=False)
            tokens += filter(None, [messages.token_in(header.encode())])
        self.details["text"] = " ".join(tokens)


class DiskFull(Injector):
    """The mail disk, or less often the queue disk, has no free block."""

    def inject(self) -> None:
        self.details["text"] = self.details["disk"] = self.rng.choice(["mail", "mail", "queue"])
        disks.fill(self.node, self.details["disk"])

    def heal(self) -> None:
        disks.free(self.node)


class Playbook(Injector):
    """An operator's task. It runs in the background, where the round's other fault may hit it or make it refuse;
    once that fault is healed, repeating the task has to complete it."""

    process: subprocess.Popen[bytes] | None = None
    aborted = False

    def succeeds(self, process: subprocess.Popen[bytes]) -> bool:
        """Wait for a playbook."""
        self.process = process
        try:
            return process.wait(0 if self.aborted else PLAYBOOK_SECONDS) == 0
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            return False

    def attempt(self) -> bool:
        """Run the task, or what remains of it."""
        raise NotImplementedError

    def inject(self) -> None:
        self.results: list[bool] = []
        self.thread = threading.Thread(target=lambda: self.results.append(self.attempt()), daemon=True)
        self.thread.start()

    def heal(self) -> None:
        self.thread.join()
        if not any(self.results) and not any(self.attempt() for _try in range(4)):
            raise LabError(f"{self.fault} failed five times; see {self.lab.output}/playbooks.log")

    def abort(self) -> None:
        self.aborted = True
        if self.process and self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)


class Maintenance(Playbook):
    """A mailserver is taken out of service and put back."""

    def attempt(self) -> bool:
        return self.succeeds(self.lab.playbook("maintenance", node=self.fault.node, state="enter"))

    def heal(self) -> None:
        # The gate is right to refuse `enter` while another fault lasts, so only `exit` has to succeed.
        self.thread.join()
        self.details["text"] = "" if any(self.results) else "(enter had failed or was refused)"
        if not any(
            self.succeeds(self.lab.playbook("maintenance", node=self.fault.node, state="exit")) for _try in range(4)
        ):
            raise LabError(f"{self.fault.node} did not leave maintenance; see {self.lab.output}/playbooks.log")


class AccountMoved(Playbook):
    """An account gets a seat with other holders."""

    def prepare(self) -> None:
        account = self.account = self.rng.choice(self.accounts.current)
        account.former_seats.append(account.seat)
        others = sorted(set(self.lab.seats) - {account.seat})
        elsewhere = [seat for seat in others if set(self.lab.seats[seat]) != set(self.lab.seats[account.seat])]
        account.seat = self.rng.choice(elsewhere or others)
        self.details["text"] = f"{account.owner} from {account.former_seats[-1]} to {account.seat}"

    def attempt(self) -> bool:
        account = self.account
        return self.succeeds(
            self.accounts.change(address=account.address, seat=account.seat, password=account.password)
        )


class AccountRenamed(Playbook):
    """An account gets another address; the old one stays as an alias."""

    def prepare(self) -> None:
        # One account stays without an alias, for NewOwner.
        spared = next(account for account in self.accounts.current if not account.has_alias)
        self.account = self.rng.choice([account for account in self.accounts.current if account is not spared])
        self.account.has_alias = True
        self.address = f"{self.account.owner}.{self.fault.choice}@{self.accounts.domain}"
        self.details["text"] = f"{self.account.owner} to {self.address}"

    def attempt(self) -> bool:
        return self.succeeds(
            self.accounts.change(
                address=self.address,
                renamed_from=self.account.address,
                seat=self.account.seat,
                password=self.account.password,
            )
        )

    def heal(self) -> None:
        super().heal()
        self.account.address = self.address
        self.accounts.tell(self.account, f"{self.address}\n")


class NewOwner(Playbook):
    """An account is removed, and its address is given to another person on the same seat."""

    def prepare(self) -> None:
        self.former = self.rng.choice([account for account in self.accounts.current if not account.has_alias])
        self.heir = Account(f"user{len(self.accounts.all) + 1}", self.former.address, self.former.seat)
        self.details["text"] = f"{self.former.address} from {self.former.owner} to {self.heir.owner}"
        # Mail that is still queued for the address would rightly reach the new owner.
        self.accounts.stop_user(self.former)
        self.accounts.drain_queues(120, self.former.address)

    def attempt(self) -> bool:
        former, heir = self.former, self.heir
        former.removed = former.removed or self.succeeds(self.accounts.change(address=former.address, state="absent"))
        if not (
            former.removed
            and self.succeeds(self.accounts.change(address=heir.address, seat=heir.seat, password=heir.password))
        ):
            return False
        self.accounts.all.append(heir)
        self.accounts.start_user(heir)
        return True

    def heal(self) -> None:
        super().heal()
        self.heir.mailbox = sql(
            database_leader(self.lab), f"SELECT mailbox FROM mail.accounts WHERE address = '{self.heir.address}'"
        )


class AccountLocked(Injector):
    """The help desk locks an account in the middle of its work. Later it unlocks it, and releases its mail."""

    def help_desk(self, *words: str) -> None:
        """Run a command on any mail server."""
        self.rng.choice(self.lab.mailservers).run("/usr/local/bin/ha-mail", *words, self.account.address)

    def prepare(self) -> None:
        self.account = self.rng.choice(self.accounts.current)
        self.details["text"] = self.account.owner

    def inject(self) -> None:
        self.help_desk("account", "lock")

    def heal(self) -> None:
        self.help_desk("account", "unlock")
        self.help_desk("queue", "release", "--account")


INJECTORS: dict[str, type[Injector]] = {
    **dict.fromkeys(DAEMON_KINDS + INTERNET_KINDS + LMTP_KINDS + GUARD_KINDS, Daemon),
    **dict.fromkeys(RELAY_KINDS, RelayKilled),
    **dict.fromkeys((*OBSERVER_KINDS, "archiver-killed", "archiver-frozen"), Observer),
    **dict.fromkeys(CHECKER_KINDS, Checker),
    "archive-destroyed": ArchiveDestroyed,
    "importer-killed": ImporterKilled,
    "import-stage-destroyed": StageDestroyed,
    "old-server-killed": OldServerKilled,
    **dict.fromkeys(("dovecot-hung", "postfix-hung", "haproxy-hung"), Hung),
    "postfix-drained": Drained,
    "link-cut": LinkCut,
    "node-isolated": Isolated,
    "database-lag": DatabaseLag,
    **dict.fromkeys(LEADER_KINDS, LeaderLost),
    "node-frozen": Frozen,
    "power-cut": PowerCut,
    "power-cut-all": PowerCut,
    "empty-disk": EmptyDisk,
    "rollback": Rollback,
    "files-removed": FilesRemoved,
    "disk-full": DiskFull,
    "maintenance": Maintenance,
    "account-moved": AccountMoved,
    "account-renamed": AccountRenamed,
    "new-owner": NewOwner,
    "account-locked": AccountLocked,
}
