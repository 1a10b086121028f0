"""Turns probe results into spans. All times are of a monotonic clock. No I/O."""

import dataclasses

from ha_mail.monitoring.prober import timeline
from ha_mail.monitoring.prober.timeline import BAD, GOOD, UNKNOWN, Span


@dataclasses.dataclass
class Target:
    """One address or seat of a service."""

    name: str
    interval: float
    # If two results are further apart, the prober was not running, and the time between them is unknown.
    max_gap: float
    last_result: float
    state: str = UNKNOWN
    detail: str = ""
    down_since: float | None = None
    duration: float = 0
    spans: list[Span] = dataclasses.field(default_factory=list)

    def is_stale(self, now: float) -> bool:
        """Whether the last result says nothing about the present."""
        return now - self.last_result > self.max_gap

    def record(self, start: float, end: float, error: str) -> None:
        """Add a result. A change of state is placed halfway between the results on either side of it."""
        state = BAD if error else GOOD
        if self.state == UNKNOWN or self.is_stale(end):
            change = end
            # The timeout applies to each response, so a probe can outlast max_gap. Its outage must still page.
            if self.is_stale(start):
                self.down_since = None
        else:
            change = (self.last_result + (start if error else end)) / 2
            self.spans += [Span(self.last_result, change, self.state, self.detail), Span(change, end, state, error)]
        if not error:
            self.down_since = None
        elif self.down_since is None:
            self.down_since = change
        self.last_result, self.state, self.detail, self.duration = end, state, error, end - start

    def skip(self, end: float) -> None:
        """Add a result that says nothing about the service. The time on either side of it is unknown."""
        self.last_result, self.state, self.down_since = end, UNKNOWN, None

    def down_seconds(self, now: float) -> float:
        """The length of the current outage, or 0."""
        return 0 if self.down_since is None else now - self.down_since


class Tally:
    """The time of one service, which is good only while all its targets are."""

    def __init__(self, targets: list[Target], now: float) -> None:
        self.targets = targets
        self.settled = now
        self.totals = dict.fromkeys((GOOD, BAD, UNKNOWN), 0.0)

    def settle(self, now: float, *, final: bool = False) -> list[Span]:
        """Count and return the time that no later result can change; with ``final``, all time until now."""
        until = min(now if final or target.is_stale(now) else target.last_result for target in self.targets)
        if until <= self.settled:
            return []
        spans = timeline.clip(timeline.all_of([target.spans for target in self.targets]), self.settled, until)
        for target in self.targets:
            target.spans = [span for span in target.spans if span.end > until]
        good, bad = timeline.seconds(spans, GOOD), timeline.seconds(spans, BAD)
        self.totals[GOOD] += good
        self.totals[BAD] += bad
        self.totals[UNKNOWN] += max(0, until - self.settled - good - bad)
        self.settled = until
        return spans
