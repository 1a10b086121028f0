"""How the parts of a run share the processors of one small machine."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess


def prefix(idle: bool) -> list[str]:
    """What a command has to be begun with. :param idle: it takes only what all others leave (SCHED_IDLE, sched(7)): no clock may judge it"""
    return ["chrt", "--idle", "0"] if idle and shutil.which("chrt") else []


def end(process: subprocess.Popen) -> None:
    """End a command with all that it started and did not detach."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        try:
            os.killpg(process.pid, number)
            process.wait(10)
        except ProcessLookupError:
            return
        except subprocess.TimeoutExpired:
            continue
