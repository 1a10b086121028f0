"""Who runs on this node, and what he has open (proc(5))."""

import contextlib
import os
from collections.abc import Iterator


def named(name: str) -> Iterator[tuple[int, dict[str, str]]]:
    """Processes of a program.

    :yields: process id and ``{number of an open file: what it is}``
    """
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/comm", encoding="utf-8", errors="replace") as comm:
                if comm.read() != f"{name}\n":
                    continue
            yield int(pid), open_files(pid)
        except OSError:
            continue  # it has ended meanwhile


def open_files(pid: str) -> dict[str, str]:
    """See above."""
    place = f"/proc/{pid}/fd"
    found = {}
    for number in os.listdir(place):
        with contextlib.suppress(FileNotFoundError):  # closed meanwhile
            found[number] = os.readlink(f"{place}/{number}")
    return found
