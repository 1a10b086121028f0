"""mail-store-locks VOLUME: frees files on which everybody waits for a lock that nobody holds any more; says their names.

Where a copy of the mail is made anew while people have their mailboxes open, GlusterFS 11.1 has been seen to forget a lock there that it had taken for one of
them. Whoever writes to this file next waits for the lock, the healer too, and all others wait for him: the mailbox stands still for good. Clients hold such
locks for a second or so, only GlusterFS's own programs hold them for long.

What waits is told to try again, and gets through then.
"""

import contextlib
import datetime
import glob
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator

RUN = "/var/run/gluster"
HELD, WAITING = 20, 5  # seconds
PATIENCE = 10  # seconds in which the copy's process has to say what it knows
LOCK = re.compile(
    r"inodelk\.inodelk\[\d+\]\((ACTIVE|BLOCKED)\)=.*\bpid = (\d+), .*?(?:blocked at ([-\d: +]+))?(?:, )?(?:granted at ([-\d: +]+))?$"
)
OWN = 2**63  # GlusterFS's own programs have negative process numbers, written without a sign


def age(moment: str, now: float) -> float:
    """Seconds since a moment as GlusterFS writes it."""
    return now - datetime.datetime.strptime(moment.strip(), "%Y-%m-%d %H:%M:%S %z").timestamp()


def forgotten(lines: Iterable[str], now: float) -> Iterator[str]:
    """Files of a statedump on which somebody waits for a client that has held a lock for too long."""
    path, held = "", False
    for line in lines:
        if line.startswith("path="):
            path = line.removeprefix("path=").rstrip("\n")
        elif line.startswith(("lock-dump.domain", "[")):
            held = False
        elif found := LOCK.match(line.rstrip("\n")):
            state, process, blocked, granted = found.groups()
            if state == "ACTIVE":
                held = held or (int(process) < OWN and age(granted, now) >= HELD)
            elif held and age(blocked, now) >= WAITING:
                held = False
                yield path


def dump(volume: str) -> list[str]:
    """What the process of this node's copy knows; nothing where it does not run, or says nothing in time."""
    for name in glob.glob(f"{glob.escape(RUN)}/vols/{volume}/*.pid"):
        with open(name, encoding="ascii") as file:
            process = file.read().strip()
        dumps = f"{RUN}/*.{process}.dump.*"
        before = set(glob.glob(dumps))
        try:
            os.kill(int(process), signal.SIGUSR1)
        except (ValueError, ProcessLookupError):
            continue
        end = time.monotonic() + PATIENCE
        lines: list[str] = []
        while time.monotonic() < end and not any(line.startswith("DUMP-END-TIME") for line in lines[-3:]):
            time.sleep(0.2)
            for made in set(glob.glob(dumps)) - before:
                with open(made, encoding="utf-8", errors="surrogateescape") as file:
                    lines = file.readlines()
        for made in set(glob.glob(dumps)) - before:
            os.unlink(made)
        return lines
    return []


def main() -> None:
    """Entry point."""
    volume = sys.argv[1]
    for path in dict.fromkeys(forgotten(dump(volume), time.time())):
        with contextlib.suppress(subprocess.TimeoutExpired):
            done = subprocess.run(
                ["gluster", "--mode=script", "volume", "clear-locks", volume, path, "kind", "all", "inode"],
                capture_output=True,
                text=True,
                errors="replace",
                timeout=60,
                check=False,
            )
            words = (
                done.stderr.strip() or done.stdout.strip()
                if done.returncode
                else "freed, all waited for a lock that nobody held"
            )
            os.write(1, os.fsencode(f"{path}: {words}\n"))
