"""Finds and closes the submission sessions of an account.

Postfix checks a password once for each connection, and has no list of sessions. But an smtpd process serves one client
at a time, and Dovecot logs which process each login came from (the metric submission_logins in dovecot.conf).
"""

import contextlib
import dataclasses
import json
import os
import pathlib
import re
import signal
import time
from collections.abc import Iterable

from ha_mail import Problem, commands

LOGIN_PREFIX = "stats: "
# journalctl wants wall-clock time, which may have been stepped since a process started.
CLOCK_MARGIN_SECONDS = 60


@dataclasses.dataclass(frozen=True)
class Connection:
    """A TCP connection of an smtpd process. Its ends are ``address:port``."""

    pid: int
    local: str
    peer: str


def connections(ports: Iterable[int]) -> set[Connection]:
    """The connections to these ports that Postfix has accepted."""
    selection = " or ".join(f"sport = :{port}" for port in ports)
    if not selection:
        return set()
    rows = commands.output("ss", "--no-header", "--tcp", "--numeric", "--processes", selection)
    found = re.findall(r'(\S+) +(\S+) +users:\(\("smtpd",pid=(\d+),', rows)
    return {Connection(int(pid), local, peer) for local, peer, pid in found}


def parse_logins(lines: Iterable[str]) -> dict[int, str]:
    """``{process id: account of its current client}`` from journal entries in JSON, oldest first."""
    accounts: dict[int, str] = {}
    for line in lines:
        with contextlib.suppress(ValueError, KeyError, TypeError):
            entry = json.loads(line)
            message = str(entry["MESSAGE"])
            if message.startswith(("connect from ", "disconnect from ")):
                accounts.pop(int(entry["_PID"]), None)
            elif message.startswith(LOGIN_PREFIX):
                fields = json.loads(message.removeprefix(LOGIN_PREFIX))["fields"]
                accounts[int(fields["remote_pid"])] = str(fields["user"]).lower()
    return accounts


def _age_seconds(pid: int) -> float:
    try:
        start_ticks = int(pathlib.Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[19])
    except OSError:
        return 0
    return time.clock_gettime(time.CLOCK_BOOTTIME) - start_ticks / os.sysconf("SC_CLK_TCK")


def logins(pids: set[int]) -> dict[int, str]:
    """The accounts that these smtpd processes serve, as far as the journal knows them."""
    if not pids:
        return {}
    since = time.time() - max(map(_age_seconds, pids)) - CLOCK_MARGIN_SECONDS
    options = ["--quiet", "--output=json", "--output-fields=MESSAGE,_PID", f"--since=@{since:.0f}"]
    pattern = f'^((dis)?connect from |{LOGIN_PREFIX}.*"remote_pid")'
    sources = ["_SYSTEMD_UNIT=dovecot.service", "+", *(f"_PID={pid}" for pid in pids)]
    try:
        return parse_logins(commands.run("journalctl", *options, f"--grep={pattern}", *sources).stdout.split("\n"))
    except Problem:
        return {}  # the caller closes what it cannot attribute


def close(unwanted: set[Connection], ports: list[int]) -> None:
    """Reset the connections. Postfix discards a message that it has not accepted yet."""
    for one in unwanted:
        commands.run("ss", "--kill", "--tcp", "--numeric", f"src {one.local} and dst {one.peer}")
    # For kernels without INET_DIAG_DESTROY. A signal is second choice: Postfix may then throttle the whole service.
    for one in unwanted and unwanted & connections(ports):
        with contextlib.suppress(ProcessLookupError):
            os.kill(one.pid, signal.SIGTERM)
