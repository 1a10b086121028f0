"""Mailboxes that move in from the server of lab/old-servers during a run: their faults, and their verdict."""

import contextlib
import json
import shlex
import threading
import uuid
from typing import Any

from .accounts import PARENT_DOMAIN, Accounts, database_leader, sql
from .exceptions import Record
from .lab import Lab, LabError, Node, wait_until

IMPORT = ("runuser", "-u", "ha-mail-backup", "--", "/usr/local/lib/ha-mail/import-mail")
IMPORTER_PROCESSES = ("-u", "ha-mail-backup", "-f", "import-mail (copy|cut-over)")
OLD_SERVERS, OLD_UNIT, STAGE = "/usr/local/lib/old_servers", "lab-old-dovecot", "/srv/mail-import"
PASSWORD = "old-secret"
MAILBOXES, MESSAGES, MESSAGES_PER_PASS = 3, 300, 20
PASSES_PER_CUT_OVER, PAUSE_SECONDS, STEP_SECONDS = 2, 2, 600
# The names that the import gives to the folders of old_servers/users.py.
OUR_NAMES = {"Sent Items": "Sent", "Projects.B&APw-cher": "Projects/B&APw-cher"}


def hosts(lab: Lab) -> list[Node]:
    """The node that has the importer, if any."""
    return [node for node in lab.nodes.values() if (node.layer / "etc/ha-mail/import.json").exists()]


def _old_users(lab: Lab, function: str, *arguments: object) -> Any:
    return json.loads(lab.outside.run("python3", f"{OLD_SERVERS}/users.py", function, stdin=json.dumps(arguments)))


def kill_importer(node: Node, then: str = "true") -> None:
    """As soon as a step runs.

    :param then: a shell command that follows at once, before another step can start
    """
    command = f"pkill -KILL {shlex.join(IMPORTER_PROCESSES)} && {{ {then}; true; }}"
    wait_until(lambda: not node.failure_of("sh", "-c", command), 120, "an import runs")


def destroy_stage(node: Node) -> None:
    """The importer dies with its disk, so it does not see the files vanish."""
    kill_importer(node, f"mv {STAGE}/*.{PARENT_DOMAIN} $(mktemp -d {STAGE}/lost.XXXXXX)")
    node.run("sh", "-c", f"rm -rf {STAGE}/lost.*")


def revive(lab: Lab) -> None:
    """Start the old server, unless it runs."""
    lab.outside.run("sh", f"{OLD_SERVERS}/install")


def remove(lab: Lab) -> None:
    """The old mailboxes and the stages of all runs."""
    for node in hosts(lab):
        node.run("pkill", "-KILL", *IMPORTER_PROCESSES, check=False)
        node.run("sh", "-c", f"rm -rf {STAGE}/*.{PARENT_DOMAIN} {STAGE}/lost.*")
        addresses = [line.partition(":")[0] for line in lab.outside.run("cat", "/srv/old/passwd").splitlines()]
        for domain in {address.partition("@")[2] for address in addresses if address.endswith(f".{PARENT_DOMAIN}")}:
            _old_users(lab, "remove", domain)


def false_successes(reports: list[Record]) -> list[str]:
    """Reports without a problem whose counts differ. Pure."""
    return [
        f"the import reported success with different counts: {report}"
        for report in reports
        if not report["problems"] and len({report["source"], report["primary"], report["replica"]} - {None}) != 1
    ]


def differences(old: Record, new: Record) -> list[str]:
    """Between two views of old_servers/users.py. Our service adds empty folders, and subscribes Trash. Pure."""
    problems = []
    for address, folders in old.items():
        found = dict(new[address])
        for name, expected in folders.items():
            ours = found.pop(OUR_NAMES.get(name, name), None)
            if ours != expected | {"subscribed": expected["subscribed"] or name == "Trash"}:
                counts = f"{len(ours['messages']) if ours else 'no'} messages, expected {len(expected['messages'])}"
                problems.append(f"{address}: the folder {name} differs from the old one; found {counts}")
        problems += [f"{address}: the folder {name} has unexpected mail" for name in found if found[name]["messages"]]
    return problems


class Import:
    """Catch-ups follow each other while the old mailboxes change. All but one mailbox are cut over meanwhile."""

    def __init__(self, lab: Lab, accounts: Accounts) -> None:
        self.lab, self.node, self.domain = lab, hosts(lab)[0], f"import-{accounts.domain}"
        self.seats = {f"old{number}@{self.domain}": accounts.all[number].seat for number in range(MAILBOXES)}
        self.reports: list[Record] = []
        self.interrupted_steps = 0
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._work, daemon=True)

    def start(self) -> None:
        """Create the mailboxes on both sides, and begin."""
        stored = f"{{PLAIN}}{PASSWORD}"
        _old_users(self.lab, "fill", dict.fromkeys(self.seats, stored), MESSAGES)
        rows = ", ".join(f"('{address}', '{stored}', '{seat}')" for address, seat in self.seats.items())
        sql(
            database_leader(self.lab),
            f"INSERT INTO mail.domains (name) VALUES ('{self.domain}'); "
            f"INSERT INTO mail.accounts (address, password, seat) VALUES {rows}",
        )
        self._thread.start()

    def stop(self) -> None:
        """After the step that is running."""
        self._stopping.set()
        if self._thread.is_alive():
            self._thread.join()

    def _step(self, name: str, addresses: list[str]) -> list[Record]:
        """No reports if the importer was killed, or could not begin."""
        output = self.node.run(*IMPORT, name, f"--address={','.join(addresses)}", timeout=STEP_SECONDS, check=False)
        try:
            reports = list(json.loads(output)["accounts"])
        except (ValueError, KeyError):
            self.interrupted_steps += 1
            return []
        self.reports += reports
        with open(self.lab.output / "imports.jsonl", "a", encoding="utf-8") as file:
            file.writelines(json.dumps({"step": name, **report}) + "\n" for report in reports)
        return reports

    def _change_old_mailbox(self, address: str) -> None:
        calls: list[list[object]] = [
            ["append", "INBOX", None, None, f"Subject: {uuid.uuid4().hex}\r\n\r\ntext\r\n"]
            for _number in range(MESSAGES_PER_PASS)
        ]
        calls += [["select", "INBOX"], ["store", "1:2", "+FLAGS", "(\\Deleted)"], ["expunge"]]
        calls += [["store", "1:5", "FLAGS", "(Late)"]]
        with contextlib.suppress(LabError):  # the old server is down
            _old_users(self.lab, "commands", "old", address, PASSWORD, calls)

    def _work(self) -> None:
        copying, leaving, passes = list(self.seats), list[str](), 0
        while not self._stopping.wait(PAUSE_SECONDS):
            for address in copying:
                self._change_old_mailbox(address)
            self._step("copy", copying)
            passes += 1
            if passes % PASSES_PER_CUT_OVER == 0 and copying[1:]:
                leaving.append(copying.pop())
            for report in self._step("cut-over", leaving) if leaving else ():
                if not report["problems"]:
                    leaving.remove(report["address"])

    def judge(self) -> tuple[str, list[str]]:
        """Finish the import on the healthy cluster; returns a summary, and the problems."""
        self.stop()
        during_faults, addresses = list(self.reports), list(self.seats)
        final = self._step("cut-over", addresses)
        problems = [f"the last cut-over failed: {report}" for report in final if report["problems"]]
        problems += ["the last cut-over gave no report"] * (not final)
        problems += ["no step of the import ended during the faults"] * (not during_faults)
        old, new = (_old_users(self.lab, "view", server, addresses, PASSWORD) for server in ("old", "new"))
        messages = sum(len(folder["messages"]) for folders in old.values() for folder in folders.values())
        failed = sum(bool(report["problems"]) for report in during_faults)
        moved = len({report["address"] for report in during_faults if report["state"] == "moved"})
        summary = (
            f"import: {messages} messages were compared. During the faults, {failed} of {len(during_faults)} reports "
            f"named a problem, {self.interrupted_steps} steps gave none, and {moved} mailboxes were cut over"
        )
        return summary, problems + false_successes(self.reports) + differences(old, new)
