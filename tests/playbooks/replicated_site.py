"""Mailservers for tests of playbooks: each is a directory, reached by a local connection, with the real wiring."""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path
from typing import Any

import yaml

from tests.support import ROOT, playbooks
from tests.support.ansible_settings import isolated
from tests.support.playbook_cases import Outcome

SEATS = [{"name": f"seat{number}", "address": f"192.0.2.20{number}", "vrid": number} for number in range(1, 7)]
PACKAGE = "usr/local/lib/ha-mail/ha_mail_replicator"
# Records its arguments, and answers with the files COMMAND.out and COMMAND.err of its node; the latter is a failure.
REPLICATOR = """#!/bin/sh
cd "${0%/usr/*}"
echo "$*" >>calls
[ "$3" != --force ] || [ ! -e promoted.out ] || cp promoted.out status.out
[ ! -e "$1.out" ] || cat "$1.out"
[ ! -e "$1.err" ] || ! cat "$1.err" >&2
"""


def plays_of(playbook: str, *names: str) -> list[dict[str, Any]]:
    """The plays of a real playbook whose names begin so."""
    plays = yaml.safe_load((ROOT / "playbooks" / playbook).read_text(encoding="utf-8"))
    return [next(play for play in plays if play["name"].startswith(name)) for name in names]


def tasks_of(name: str, module: str) -> list[dict[str, Any]]:
    """The tasks of a file in playbooks/tasks that use a module."""
    tasks = yaml.safe_load((ROOT / "playbooks/tasks" / name).read_text(encoding="utf-8"))
    return [task for task in tasks if module in task]


class ReplicatedSite:
    """ssh, systemctl and a nested ansible-playbook are programs that only leave a trace."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        for name, code in (("ssh", 255), ("systemctl", 0), ("ansible-playbook", 0)):
            self.write(f"programs/{name}", f'#!/bin/sh\necho "$*" >>{directory}/{name}.calls\nexit {code}\n')
        (directory / "playbooks").mkdir()
        for name in ("group_vars", "roles", "tasks"):
            (directory / "playbooks" / name).symlink_to(ROOT / "playbooks" / name)

    def write(self, name: str, content: object) -> None:
        """Text as it is, anything else as JSON."""
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content if isinstance(content, str) else json.dumps(content), encoding="utf-8")
        path.chmod(0o755)

    def read(self, name: str) -> str:
        """Empty where there is no such file."""
        path = self.directory / name
        return path.read_text(encoding="utf-8") if path.exists() else ""

    def install(self, node: str, seats: dict[str, list[str]], dsync: bool = False) -> None:
        """A node whose copies are in sync, and that is master of the seats that prefer it."""
        own = {seat: holders for seat, holders in seats.items() if node in holders}
        self.write(f"{node}/etc/ha-mail/replicator.json", {"seats": seats, "further": {}})
        self.write(f"{node}/usr/local/lib/ha-mail/replicator", REPLICATOR)
        self.write(
            f"{node}/status.out",
            {
                "seats": {
                    seat: {"peer": holders[holders[0] == node], "serving": holders[0] == node, "copy": "the same"}
                    for seat, holders in own.items()
                }
            },
        )
        for seat, holders in own.items():
            self.write(f"{node}/run/ha-mail/copies/{seat}", "0\n")
            self.write(f"{node}/run/ha-mail/vrrp/{seat}", f"{'MASTER' if holders[0] == node else 'BACKUP'} 254 1.0\n")
        if dsync:
            self.write(f"{node}/{PACKAGE}/waiting.py", "")

    def play(
        self, plays: list[dict[str, Any]], nodes: list[str], *arguments: str, down: tuple[str, ...] = ()
    ) -> Outcome:
        """The exit code, and the output without line breaks."""
        hosts = {
            node: {
                "mail_address": f"192.0.2.{node[-1]}",
                "__replicator_root": str(self.directory / node),
                "ansible_connection": "ssh" if node in down else "local",
            }
            for node in nodes
        }
        for node in nodes:
            (self.directory / node / "etc/ha-mail").mkdir(parents=True, exist_ok=True)
        variables = {
            "mail_seats": SEATS,
            "mail_store_strategy": "replicated",
            "mail_internal_domain": "mail.test",
            "ansible_python_interpreter": sys.executable,
        }
        groups = {"mailservers": {"hosts": hosts}, "databases": {"hosts": dict.fromkeys(nodes)}}
        self.write("hosts.yml", {"all": {"vars": variables, "children": groups}})
        self.write("playbooks/test.yml", yaml.safe_dump(plays, sort_keys=False))
        environment = isolated(
            PATH=f"{self.directory}/programs:{os.environ['PATH']}",
            ANSIBLE_SSH_EXECUTABLE=self.directory / "programs/ssh",
            ANSIBLE_LOCAL_TEMP=self.directory / "tmp",
        )
        command = ["-i", "hosts.yml", "playbooks/test.yml", *arguments]
        return Outcome.of(playbooks.run(*command, check=False, timeout=300, cwd=self.directory, env=environment))
