"""The clock that replaces the module `time` in Netmiko and in the firewall plugins."""

from __future__ import annotations

import fcntl
import os
import struct
from collections.abc import Callable

FILE_VARIABLE = "SIMULATED_FIREWALL_CLOCK"
PLUGIN_MODULES = frozenset(
    f"ansible_collections.mail.ha.plugins.{name}"
    for name in (
        "action.firewall_config",
        "action.firewall_failover",
        "plugin_utils._firewall.fortinet",
        "plugin_utils._firewall.vyos",
    )
)
# Real seconds after which a simulator that has not answered is taken to hang.
HANG_SECONDS = 300
# The simulators derive their uptime from the clock, so it does not start at zero.
START_SECONDS = 100_000
# Whole microseconds, because the sum of floats would depend on the order in which processes sleep.
MICROSECONDS = 1_000_000
COUNTER = struct.Struct("q")


class Clock:
    """Counts the sleeps of this process for its own timeouts, and those of all processes for the devices.

    The two counts differ only in a playbook run. There, one member's connection must not time out because the other
    member's connection sleeps.
    """

    def __init__(self) -> None:
        self.after_sleep: Callable[[], None] = lambda: None
        self._slept = 0
        self._file = -1

    def open(self, path: str | os.PathLike[str]) -> None:
        """Share the devices' time with all processes that open this file."""
        self._file = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)

    def reset(self) -> None:
        """Return to the start, so that no test depends on the tests before it."""
        self._slept = 0
        os.pwrite(self._file, COUNTER.pack(0), 0)

    def device_time(self) -> float:
        """The devices' time in seconds."""
        return START_SECONDS + self._advance_devices(0) / MICROSECONDS

    def monotonic(self) -> float:
        """This process's time in seconds."""
        return START_SECONDS + self._slept / MICROSECONDS

    time = monotonic

    def sleep(self, seconds: float) -> None:
        """Advance both times."""
        duration = round(seconds * MICROSECONDS)
        self._slept += duration
        self._advance_devices(duration)
        self.after_sleep()

    def _advance_devices(self, duration: int) -> int:
        # Not flock, whose lock forked workers would share.
        fcntl.lockf(self._file, fcntl.LOCK_EX)
        try:
            total: int = COUNTER.unpack(os.pread(self._file, COUNTER.size, 0))[0] + duration
            if duration:
                os.pwrite(self._file, COUNTER.pack(total), 0)
            return total
        finally:
            fcntl.lockf(self._file, fcntl.LOCK_UN)


CLOCK = Clock()
