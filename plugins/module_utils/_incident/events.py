# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rows of an incident's timeline. Times are seconds since the epoch."""

from __future__ import annotations

import dataclasses
import time

MAX_TEXT = 300
# The most important first: a timeline that is too long loses the last ones.
KINDS = ('outage', 'alert', 'remedy', 'failover', 'detection', 'log')


@dataclasses.dataclass
class Event:
    """Something that ``node`` recorded ``count`` times, from ``time`` until ``last``."""

    time: float
    kind: str
    text: str
    node: str = ''
    count: int = 1
    last: float = 0

    def __post_init__(self) -> None:
        self.text = one_line(self.text)
        self.last = self.last or self.time


def one_line(text: object) -> str:
    """Printable text of at most MAX_TEXT characters."""
    line = ' '.join(''.join(char if char.isprintable() else ' ' for char in str(text)[: 10 * MAX_TEXT]).split())
    return line if len(line) <= MAX_TEXT else line[: MAX_TEXT - 3] + '...'


def utc(seconds: float) -> str:
    """A time as the report shows it, and as ``since`` accepts it."""
    return time.strftime('%Y-%m-%d %H:%M:%S', time.gmtime(seconds))
