"""The life of a daemon under systemd: threads, readiness, the watchdog, and SIGTERM."""

import os
import signal
import sys
import threading
import time
import traceback
from collections.abc import Callable

from ha_mail import log, systemd


class Watchdog:
    """Tells systemd that the daemon is ready and makes progress.

    Each message wakes systemd, so at most ten are sent in the unit's WatchdogSec, and only one without it.
    """

    def __init__(self) -> None:
        self._pause_seconds = int(os.environ.get("WATCHDOG_USEC", "0")) / 1e7 or float("inf")
        self._due_at = float("-inf")

    def feed(self) -> None:
        """Call this as often as is convenient."""
        if (now := time.monotonic()) >= self._due_at:
            self._due_at = now + self._pause_seconds
            systemd.notify("READY=1\nWATCHDOG=1")


def spawn(work: Callable[..., object], *arguments: object) -> threading.Thread:
    """Start a thread that the daemon cannot do without. If it raises, the process ends, and systemd restarts it."""

    def guarded() -> None:
        try:
            work(*arguments)
        except BaseException:
            try:
                log.error("a thread failed, so the service restarts")
                traceback.print_exc()
                sys.stderr.flush()
            finally:
                os._exit(1)

    thread = threading.Thread(target=guarded, daemon=True)
    thread.start()
    return thread


def stop_on_sigterm(stopping: threading.Event) -> threading.Event:
    """Have SIGTERM set the event. Only for a daemon that has work to finish; the others just end."""
    # In a thread, because the handler may interrupt wait() while that holds the event's lock, which is not reentrant.
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=stopping.set, daemon=True).start())
    return stopping


def run(step: Callable[[], float], stopping: threading.Event | None = None) -> None:
    """Repeat a step, which returns the seconds until the next one. The daemon is ready after the first."""
    watchdog, stopping = Watchdog(), stopping or threading.Event()
    while True:
        pause_seconds = step()
        watchdog.feed()
        if stopping.wait(pause_seconds):
            return
