"""mail-store-sample: keeps a sample of what this copy of the mail holds in /run/mail-store-sample, for the health check, which compares it with the others'.

GlusterFS gives each file a random number, the same on all copies, and never to another file. It finds files by it below .glusterfs. So the files with the
smallest numbers are a fair sample, and the same one on every copy, and few folders have to be read for it, however much mail there is.

A file exists once, from one moment to another. One that was old when it was seen, and was still there later, has been there all the time between. So a copy
that did not have it within that time lacks it, whatever comes and goes meanwhile.
"""

import contextlib
import itertools
import json
import os
import re
import stat
import time
from collections.abc import Iterator

from ha_mail import files
from ha_mail.store import settings

CONFIGURATION = "/etc/ha-mail/mail-store.conf"
SAMPLE = "/run/mail-store-sample"
SIZE = 256
OLD = 600  # seconds; more than two nodes' looks may lie apart
ROOT = "00000000-0000"  # how numbers begin that are the same in every volume


def numbers(brick: str) -> Iterator[str]:
    """The numbers of all that a copy holds, in order, as paths below .glusterfs."""

    def below(folder: str, form: str) -> list[str]:
        with contextlib.suppress(FileNotFoundError):
            return sorted(name for name in os.listdir(f"{brick}/.glusterfs/{folder}") if re.fullmatch(form, name))
        return []

    for first in below("", "[0-9a-f]{2}"):
        for second in below(first, "[0-9a-f]{2}"):
            yield from (
                f"{first}/{second}/{name}"
                for name in below(f"{first}/{second}", "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
                if not name.startswith(ROOT)
            )


def present(brick: str, number: str, before: float) -> bool:
    """Whether it is a file that has a name in a mailbox and has not changed since ``before``."""
    with contextlib.suppress(FileNotFoundError):
        about = os.lstat(f"{brick}/.glusterfs/{number}")
        return stat.S_ISREG(about.st_mode) and about.st_nlink > 1 and about.st_ctime < before
    return False


def taken(brick: str, now: float, earlier: dict) -> dict:
    """A sample, from what an earlier call saw, and what the next one needs."""
    found = list(itertools.islice(numbers(brick), SIZE + 1))
    latest = {
        "at": now,
        "files": {number: present(brick, number, now - OLD) for number in found[:SIZE]},
        "all": len(found) <= SIZE,
    }
    before = earlier.get("latest")
    if not before:
        return {"latest": latest}
    # The short form is enough to tell them apart.
    kept = {number[6:24]: int(old and present(brick, number, now)) for number, old in before["files"].items()}
    return {
        "since": before["at"] - OLD,
        "at": before["at"],
        "until": now,
        "files": kept,
        "all": before["all"],
        "latest": latest,
    }


def main() -> None:
    """Entry point."""
    brick = settings.read(CONFIGURATION)["brick"]
    earlier = {}
    with contextlib.suppress(OSError, ValueError), open(SAMPLE, encoding="ascii") as file:
        earlier = json.load(file)
    files.replace(SAMPLE, json.dumps(taken(brick, time.time(), earlier)))
