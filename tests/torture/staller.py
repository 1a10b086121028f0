"""Stops and resumes a control group or a file system on a timetable. `stalls.py` starts it on the control host.

Arguments: `cgroup` or `disk`, an inherited descriptor of that directory, and the timetable as a JSON list of
[seconds stopped, seconds running]. Prints a line of JSON for each stop: how long it lasted, and whether the kernel
confirmed it. It resumes the target and ends as soon as standard input is closed, so a killed run leaves nothing frozen.
"""

import contextlib
import fcntl
import json
import os
import select
import signal
import sys
import time

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878


def stays_open(seconds: float) -> bool:
    """Sleep. Returns False at once when standard input is closed."""
    return not select.select([sys.stdin], [], [], max(0, seconds))[0]


def set_stopped(kind: str, target: int, stopped: bool) -> None:
    """Freeze or thaw."""
    if kind == "disk":
        fcntl.ioctl(target, FIFREEZE if stopped else FITHAW, 0)
    else:
        with open(f"/proc/self/fd/{target}/cgroup.freeze", "w", encoding="ascii") as file:
            file.write(str(int(stopped)))


def is_confirmed(kind: str, target: int) -> bool:
    """Whether the kernel reports frozen processes. A file system is frozen when the ioctl returns.

    One service is enough: a process that waits for the disk runs no more either, but is not reported until it wakes.
    """
    if kind == "disk":
        return True
    for directory, _groups, _files in os.walk(f"/proc/self/fd/{target}/"):
        with contextlib.suppress(OSError), open(f"{directory}/cgroup.events", encoding="ascii") as file:
            if {"populated 1", "frozen 1"} <= set(file.read().splitlines()):
                return True
    return False


def main(kind: str, target: int, timetable: list[list[float]]) -> None:
    """Follow the timetable."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    # Without real-time priority a busy lab may lengthen a stop. The caller checks the lengths.
    with contextlib.suppress(PermissionError):
        os.setpriority(os.PRIO_PROCESS, 0, -20)
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    for stopped_seconds, running_seconds in timetable:
        began = time.monotonic()
        set_stopped(kind, target, True)
        try:
            completed = stays_open(began + stopped_seconds - time.monotonic())
            confirmed = is_confirmed(kind, target)
        finally:
            set_stopped(kind, target, False)
        if completed:
            print(json.dumps({"seconds": time.monotonic() - began, "confirmed": confirmed}), flush=True)
        if not stays_open(running_seconds):
            return


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), json.loads(sys.argv[3]))
