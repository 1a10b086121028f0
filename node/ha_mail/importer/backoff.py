"""Decides how long to wait for a server that throttles or fails."""

from __future__ import annotations

import re
from collections.abc import Iterator

RETRY_SECONDS = (1, 2, 4, 8, 16, 32, 64)
MAX_TOTAL_SECONDS = 900
MAX_RECONNECT_SECONDS = 2.0
THROTTLED = re.compile(
    r"throttl|back.?off|rate.?limit|bandwidth|slow down|too many (\w+ )?(connections|requests|commands|logins|sessions)"
    r"|number of connections|connection limit|authenticated but not connected|\[LIMIT\]",
    re.IGNORECASE,
)
# With the response codes of RFC 5530. Servers also give these answers for a single damaged message.
TEMPORARY = re.compile(
    r"\[(INUSE|OVERQUOTA)\]|unavailable|temporar|try (again|later)|\bbusy|overload|limits? (exceeded|reached)",
    re.IGNORECASE,
)
# Repeating a wrong password could lock the account on the old server.
REJECTED = re.compile(
    r"\[(AUTHENTICATIONFAILED|AUTHORIZATIONFAILED|EXPIRED)\]|(invalid|incorrect|wrong) (credentials|password|user)"
    r"|too many (failed|invalid|bad)|account (\w+ ){0,3}(locked|disabled|suspended)",
    re.IGNORECASE,
)
# Beside these words, "try again" asks for another password.
CREDENTIALS = re.compile(r"authenticat|password|credentials|denied|log.?[io]n (fail|incorrect|invalid)", re.IGNORECASE)
SUGGESTED = re.compile(r"(?:backoff time|retry.after|try again in)\W*(\d{1,9}) ?(ms|milli|min)?", re.IGNORECASE)


def _evidence(answer: str) -> str:
    text = " ".join(word for word in answer.split() if "@" not in word)
    if REJECTED.search(text):
        return ""
    return re.sub(r"(?i)try (again|later)", "", text) if CREDENTIALS.search(text) else text


def is_throttling(answer: str) -> bool:
    """Whether the server limits this client, which says nothing about the requested mail."""
    return bool(THROTTLED.search(_evidence(answer)))


def is_temporary(answer: str) -> bool:
    """Whether the same request may succeed later."""
    return is_throttling(answer) or bool(TEMPORARY.search(_evidence(answer)))


def reconnect_seconds(failures: int) -> float:
    """:param failures: in a row. The first pauses are short, because isolating a damaged message takes several."""
    return min(0.01 * (1 << min(failures, 10)), MAX_RECONNECT_SECONDS)


class Backoff:
    """The pauses of one request."""

    def __init__(self) -> None:
        self._steps: Iterator[int] = iter(RETRY_SECONDS)
        self._left = float(MAX_TOTAL_SECONDS)

    def next_seconds(self, answer: str) -> float:
        """As long as the server suggests, if that is longer and time is left; 0 to give up."""
        seconds = float(next(self._steps, 0))
        if seconds and (found := SUGGESTED.search(answer)):
            unit = {"ms": 0.001, "milli": 0.001, "min": 60}.get((found[2] or "").lower(), 1)
            seconds = max(seconds, int(found[1]) * unit)
        seconds = min(seconds, self._left)
        self._left -= seconds
        return seconds
