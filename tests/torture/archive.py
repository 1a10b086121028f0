"""The archive of a lab: its faults, and whether it has each accepted message once."""

import collections
import json

from .exceptions import Exceptions, Record
from .lab import PROGRAMS, Lab, Node, wait_until

PROGRAM, UNIT, ROOT = "/usr/local/lib/ha-mail/archive", "ha-mail-archive.service", "/srv/mail-archive"
SPOOL = "/var/lib/ha-mail-queue-journal/archive"


def hosts(lab: Lab) -> list[Node]:
    """The node that has the archive, if any."""
    return lab.having(UNIT.removesuffix(".service"))


def destroy(node: Node) -> None:
    """Kill the daemon, and empty its directory."""
    node.run("systemctl", "kill", "--signal", "KILL", UNIT, check=False)
    node.run("systemctl", "stop", UNIT)
    node.run("find", ROOT, "-mindepth", "1", "-delete")


def revive(node: Node) -> str:
    """Undo any fault; returns what the restore says, if one was needed."""
    node.run("systemctl", "kill", "--signal", "CONT", UNIT, check=False)
    said = node.run(PROGRAM, "init", timeout=600)
    node.run("systemctl", "start", UNIT)
    return said


def wait_until_confirmed(lab: Lab, seconds: float) -> None:
    """Until nothing that waits now is left on a mail server. The prober's mail keeps arriving."""
    now = lab.mailservers[0].run("date", "+%s.%N").strip()
    command = f"[ ! -d {SPOOL} ] || find {SPOOL} -type f ! -newermt @{now}"
    wait_until(
        lambda: not any(node.run("sh", "-c", command, check=False) for node in lab.mailservers),
        seconds,
        "the archive has confirmed all mail",
    )


def read(lab: Lab, node: Node, seconds: float) -> list[Record]:
    """The messages of this run, once the archive has them all and has passed its own check."""
    wait_until_confirmed(lab, seconds)
    node.run(PROGRAM, "check", timeout=seconds)
    node.install_programs()
    try:
        return list(json.loads(node.run(*node.program("read_archive"), ROOT, str(int(lab.began)))))
    finally:
        node.run("rm", "-rf", PROGRAMS)


def judge(history: list[Record], copies: list[Record], exceptions: Exceptions | None = None) -> tuple[str, list[str]]:
    """A summary, and the problems. Pure."""
    by_token = collections.defaultdict[str, list[Record]](list)
    for copy in copies:
        by_token[copy["token"]].append(copy)
    sent = collections.defaultdict[str, list[Record]](list)
    for delivery in (record for record in history if record["op"] == "deliver"):
        sent[delivery["messages"][0]["token"]].append(delivery)
    problems, accepted, others = list[str](), 0, 0
    for token, deliveries in sent.items():
        found, delivery = by_token[token], deliveries[0]
        least = sum(
            one["outcome"] == "ok" and not (exceptions and exceptions.misses_archive(one)) for one in deliveries
        )
        accepted, others = accepted + least, others + max(0, min(len(found), len(deliveries)) - least)
        if not least <= len(found) <= len(deliveries):
            problems.append(f"the archive has {token} {len(found)} times, expected {least if least > 1 else 'once'}")
        for copy in found:
            envelope = copy["envelope"]
            if not copy["intact"] or not envelope["accounts"] or bool(envelope["login"]) != delivery["submission"]:
                problems.append(f"the archive has {token} damaged, or with a wrong envelope: {copy}")
    return f"archive: {accepted} accepted messages were looked for; it also has {others} that got no 250", problems
