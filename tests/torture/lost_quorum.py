"""The fault `quorum-lost`: most machines are destroyed, and the operator follows docs/lost-quorum.md."""

import dataclasses
import json
import os
import signal
import subprocess
import time

from . import archive, disks
from .accounts import sql
from .exceptions import Record
from .faults import Injector, cut_power
from .lab import LabError, Node, checkout, in_parallel, wait_until

PLAYBOOK_SECONDS, FENCE_SECONDS, DEMOTION_SECONDS = 1800, 120, 120
# Users go on working after the backup, so that each seat has changes that it lacks.
AFTER_BACKUP_SECONDS = 5
QUEUES = [f"/var/spool/postfix/{name}" for name in ("incoming", "active", "deferred", "hold")]
# In the order in which copies move.
COPIES = [f"/var/lib/ha-mail-queue-journal/{name}" for name in ("accepted", "copies", "delivered")]


@dataclasses.dataclass(frozen=True)
class Spools:
    """The queue ids that some nodes have."""

    messages: set[str]
    unarchived: set[str]

    @classmethod
    def read(cls, nodes: list[Node], directories: list[str]) -> "Spools":
        """:param directories: with the messages; they need not exist"""

        def names(*places: str) -> set[str]:
            command = ("find", *places, "-type", "f", "-printf", "%f\\n")
            return {name for node in nodes for name in node.run(*command, check=False).split()}

        return cls(names(*directories), names(archive.SPOOL))


def announced_loss(mail: Record, seats: dict[str, str], lost: Spools, surviving: Spools, backup_ended: float) -> Record:
    """What the verdict may excuse. Pure.

    :param mail: that part of the file in which recover-quorum.yml keeps its announcement
    :param seats: by owner
    :param lost: what waited in the queues of the lost nodes
    :param surviving: the copies in the survivor's queue journal
    """
    of_owners = {owner: mail["seats"][seat] for owner, seat in seats.items()}
    return {
        "since": {owner: seat["lost_since"] for owner, seat in of_owners.items() if seat["lost_since"] is not None},
        "refilled": sorted(owner for owner, seat in of_owners.items() if seat["source"] in ("backup", "journal")),
        "backup_ended": backup_ended,
        "queued": sorted(lost.messages) if any(queue["may_lose"] for queue in mail["queues"].values()) else [],
        "copied": sorted(surviving.messages),
        "unarchived": sorted(lost.unarchived - surviving.unarchived) if mail["archive_may_lose"] else [],
    }


class QuorumLost(Injector):
    """Two of three machines lose power, and their mail and queue disks.

    They keep their system disks, which saves the installation of packages. So they return fenced, and their rebuilds
    take `salvage=true`, which finds nothing to merge.
    """

    process: subprocess.Popen[bytes] | None = None

    def operate(self, name: str, **variables: object) -> None:
        """Run a playbook, which has to succeed at the first attempt."""
        began, self.process = time.monotonic(), self.lab.playbook(name, **variables)
        try:
            code = self.process.wait(PLAYBOOK_SECONDS)
        except subprocess.TimeoutExpired:
            self.abort()
            code = self.process.wait()
        if code:
            raise LabError(f"{name}.yml ended with exit code {code}, expected 0; see {self.lab.output}/playbooks.log")
        self.details["text"] = f"{self.details.get('text', '')} {name}.yml {time.monotonic() - began:.0f} s;".strip()

    def abort(self) -> None:
        if self.process and self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)

    def prepare(self) -> None:
        self.lost = sorted(self.rng.sample(self.lab.mailservers, 2), key=lambda node: node.name)
        self.details["text"] = f"of {' and '.join(node.name for node in self.lost)};"
        in_parallel(lambda node: disks.script(node, "skeleton"), self.lost)
        self.operate("backup")
        self.backup_ended = time.time()
        time.sleep(AFTER_BACKUP_SECONDS)

    def inject(self) -> None:
        in_parallel(lambda node: node.freeze(True), self.lost)
        stopped = time.time()
        survivor = next(node for node in self.lab.mailservers if node not in self.lost)
        lost, surviving = Spools.read(self.lost, QUEUES), Spools.read([survivor], COPIES)
        in_parallel(lambda node: cut_power(self.lab, node), self.lost)
        # A leader without a quorum restarts as a replica, and the command refuses while no database answers.
        wait_until(
            lambda: sql(survivor, "SELECT pg_is_in_recovery()", check=False) == "t",
            DEMOTION_SECONDS,
            f"the database of {survivor.name} answers as a replica",
        )
        names = ",".join(node.name for node in self.lost)
        self.operate("recover-quorum", lost=names, confirm=names)
        recovery = json.loads(survivor.run("cat", "/etc/ha-mail/lost-nodes.json"))["recoveries"][-1]
        saved = (checkout() / f".cache/recoveries/{recovery['id']}.json").read_text(encoding="utf-8")
        (self.lab.output / f"announced-{recovery['id']}.json").write_text(saved, encoding="utf-8")
        seats = {account.owner: account.seat for account in self.accounts.all}
        self.details |= {
            "stopped": stopped,
            "announced": announced_loss(json.loads(saved)["mail"], seats, lost, surviving, self.backup_ended),
        }

    def heal(self) -> None:
        for node in self.lost:
            self.rebuild(node)

    def rebuild(self, node: Node) -> None:
        """Bring a lost node back with empty disks."""
        disks.replace_mail_disk(node)
        disks.replace_queue_disk(node)
        node.start()
        disks.mark_mail_disk(node)
        wait_until(
            lambda: (
                not node.failure_of("sh", "-c", "test -e /etc/ha-mail/fenced && ss -Hltn 'sport = :22' | grep -q .")
            ),
            FENCE_SECONDS,
            f"{node.name} fences itself",
        )
        self.operate("rebuild-node", node=node.name, salvage=True)
