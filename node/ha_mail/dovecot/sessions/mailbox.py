"""Finds and closes the IMAP, POP3 and ManageSieve sessions of an account."""

import contextlib
import json
import os
import signal
from collections.abc import Collection

from ha_mail import commands, doveadm, processes

PROGRAMS = ("imap", "pop3", "managesieve")
SERVICES = (*PROGRAMS, "sieve")


def running() -> dict[int, dict[str, str]]:
    """All session processes, with their open files."""
    return {pid: files for program in PROGRAMS for pid, files in processes.named(program)}


def close(addresses: Collection[str], homes: tuple[str, ...]) -> set[int]:
    """Ask the sessions to end, also those that this node only proxies. Returns the processes that must exit.

    :param homes: the mailboxes' folders, with a final slash; they reveal sessions that Dovecot's list has lost
    """
    if not addresses:
        return set()
    listed = json.loads(commands.output("doveadm", "-f", "json", "who", "-1") or "[]")
    sessions = [one for one in listed if one["username"] in addresses and one["service"].startswith(SERVICES)]
    known = {int(one["pid"]) for one in sessions}
    pids = {
        pid for pid, files in running().items() if pid in known or any(one.startswith(homes) for one in files.values())
    }
    # An IMAP process outlives a session that ends before the kick, such as with its proxy. The signal comes first,
    # because Dovecot ignores one that it takes for the kick of a session that has ended.
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGTERM)
    for address in {one["username"] for one in sessions}:
        commands.run(*doveadm.command("kick", doveadm.user_name(address)))
    return pids
