"""Backups and restores on the backup host ops1."""

from __future__ import annotations

import datetime
import json
import time
from typing import Any

from .. import nodes, playbooks
from ..commands import Result, one_line
from ..nodes import on

PROGRAM = ("runuser", "-u", "ha-mail-backup", "--", "/usr/local/lib/ha-mail/backup")
BACKUPS = "/srv/mail-backup"
TIMEOUT_SECONDS = 600


def program(*arguments: str, code: int = 0, stdin: str = "") -> Any:
    """The result of the backup program, or its errors."""
    done = nodes.run("ops1", *PROGRAM, *arguments, stdin=stdin, code=code, timeout=TIMEOUT_SECONDS)
    return json.loads(done.stdout) if done.stdout else done.stderr


def moment() -> str:
    """A time whose second differs from that of the steps before and after it."""
    time.sleep(1.1)
    now = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S")
    time.sleep(1.1)
    return now


def save() -> str:
    """Make a backup, and return a time at which it was complete."""
    on("ops1", *PROGRAM, "run", timeout=TIMEOUT_SECONDS)
    return moment()


def restore(*arguments: str, check: bool = True, **variables: object) -> tuple[Result, str]:
    """Run restore.yml; returns the result, and its standard output on one line."""
    result = playbooks.run(
        "playbooks/restore.yml", *arguments, variables=variables, check=check, timeout=TIMEOUT_SECONDS
    )
    return result, one_line(result.stdout)


def put(user: str, folder: str, *subjects: str, lines: int = 1) -> None:
    """Store messages in a folder without a delivery."""
    on("mail1", "doveadm", "mailbox", "create", "-u", user, folder, check=False, timeout=TIMEOUT_SECONDS)
    for subject in subjects:
        message = f"From: somebody@foreign.test\nSubject: {subject}\n\n" + "Hello\n" * lines
        on("mail1", "doveadm", "save", "-u", user, "-m", folder, stdin=message, timeout=TIMEOUT_SECONDS)
