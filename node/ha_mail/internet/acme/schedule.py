"""When a node may contact the CA. The nodes do not coordinate, so each keeps to its share of Let's Encrypt's limits."""

import dataclasses

MINUTE, HOUR, WEEK = 60, 3600, 7 * 86400
CHECK_SECONDS = 6 * HOUR
LONGEST_BACKOFF_SECONDS = 12 * HOUR
# The CA allows one failed validation of a name every 12 minutes.
BACKOFF_SECONDS_PER_NODE = 15 * MINUTE
CERTIFICATES_PER_WEEK = 5
# The CA allows an account 300 orders in 3 hours, in which the timer fires 12 times.
ORDERS_PER_RUN = 24


@dataclasses.dataclass
class Schedule:
    """The stored history of one certificate. Times are in seconds since 1970."""

    request: str = ""  # identifies the CA, the names and the key
    next_attempt: float = 0
    failures: int = 0
    error: str = ""
    issued: list[float] = dataclasses.field(default_factory=list)

    def is_due(self, now: float) -> bool:
        """Also if the time is further ahead than any delay, which means that the clock was wrong."""
        return not now < self.next_attempt <= now + WEEK

    def begin(self, now: float, node_count: int) -> None:
        """Count an attempt as failed before it starts, so that an interrupted one also backs off."""
        delay = BACKOFF_SECONDS_PER_NODE * node_count * 2 ** min(self.failures, 10)
        self.next_attempt = now + min(delay, LONGEST_BACKOFF_SECONDS)
        self.failures += 1
        self.error = "the last order was interrupted."

    def succeed(self, now: float) -> None:
        """The certificate is good and not due."""
        self.next_attempt, self.failures, self.error = now + CHECK_SECONDS, 0, ""

    def count_issued(self, now: float) -> None:
        """The CA has issued a certificate, usable or not."""
        self.issued = [*self.issued, now][-CERTIFICATES_PER_WEEK:]

    def has_quota(self, now: float, node_count: int) -> bool:
        """Whether another certificate is allowed, if that many nodes order the same set of names."""
        return sum(now - WEEK < time <= now for time in self.issued) < max(1, CERTIFICATES_PER_WEEK // node_count)
