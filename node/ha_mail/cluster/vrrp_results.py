"""The results of vrrp-checker: a file for each track_file of keepalived, which reads only the first number.

0                    healthy
1 - REASON           the last check failed
1 SECONDS REASON     checks have passed since that time (CLOCK_MONOTONIC), but not yet for long enough
"""

import dataclasses
import math
import time

from ha_mail import files

DIRECTORY = "/run/ha-mail-checks"
# The checker writes the time into it. vrrp-check has the same name and limit.
HEARTBEAT, STALE_SECONDS = "heartbeat", 4


@dataclasses.dataclass(frozen=True)
class Result:
    """It is healthy if there is no reason."""

    reason: str = ""
    passing_since: float | None = None

    def after(self, failure: str, now: float, interval: float, recovery: float) -> "Result":
        """The result after one more check. As with keepalived's `fall 1` and `rise`, recovery counts whole checks."""
        if failure or not self.reason:
            return Result(failure)
        since = now if self.passing_since is None else self.passing_since
        passed = round((now - since) / interval) + 1
        return Result() if passed >= math.ceil(recovery / interval) else Result(self.reason, since)


def read(name: str) -> Result:
    """A missing file counts as healthy, as it does for keepalived."""
    try:
        with open(f"{DIRECTORY}/{name}", encoding="utf-8") as file:
            _failed, since, reason = file.read().strip().split(" ", 2)
        return Result(reason, None if since == "-" else float(since))
    except (FileNotFoundError, ValueError):
        return Result()


def write(name: str, result: Result) -> None:
    """keepalived notices this at once (inotify)."""
    since = "-" if result.passing_since is None else result.passing_since
    files.replace(f"{DIRECTORY}/{name}", f"1 {since} {result.reason}\n" if result.reason else "0\n")


def beat() -> None:
    """Record that the results are current."""
    files.replace(f"{DIRECTORY}/{HEARTBEAT}", f"{time.time():.0f}\n")


def is_current() -> bool:
    """Whether the checker is running its checks."""
    word = files.read_word(f"{DIRECTORY}/{HEARTBEAT}")
    return word.isdigit() and abs(time.time() - int(word)) <= STALE_SECONDS
