"""Defers IMAP logins while Dovecot's auth workers are behind.

After a failover all clients of the lost node log in again. Dovecot queues their lookups without a limit, and also
computes the hashes of clients that have timed out. Once that queue is longer than the timeouts, no login succeeds,
deliveries wait in the same queue, and the retries keep it that way. So the excess is refused before it costs a hash.
"""

import collections
import itertools
import math

# The workers are behind if at least so many logins wait, the oldest for so many seconds.
MIN_WAITING, MAX_WAIT_SECONDS = 8, 1.0
# For a burst, before the first of its logins is late.
MAX_WAITING = 200
# One login is admitted after this time whatever the state: its result shows that the others are not waiting any more.
PROBE_SECONDS = 1.0
# Without a result, a login stops counting as waiting after the first, and is forgotten after the second.
GIVEN_UP_SECONDS, FORGET_SECONDS = 20, 120


class Admission:
    """A login is a key that is unique while it is in progress. Times are of the monotonic clock."""

    def __init__(self) -> None:
        self._admitted = collections.OrderedDict[str, float]()
        # Those of them that no later login has overtaken. The workers take requests in order.
        self._waiting = collections.OrderedDict[str, float]()
        self._last_admitted = -math.inf

    def _is_behind(self, now: float) -> bool:
        return len(self._waiting) >= MAX_WAITING or (
            len(self._waiting) >= MIN_WAITING and now - next(iter(self._waiting.values())) > MAX_WAIT_SECONDS
        )

    def admit(self, login: str, may_defer: bool, now: float) -> bool:
        """Whether a login may go on. Dovecot asks again after the hash, and then gets the same answer."""
        if login in self._admitted:
            return True
        _drop_until(self._admitted, now - FORGET_SECONDS)
        _drop_until(self._waiting, now - GIVEN_UP_SECONDS)
        if may_defer and self._is_behind(now) and now - self._last_admitted < PROBE_SECONDS:
            return False
        self._admitted[login] = self._waiting[login] = now
        self._last_admitted = now
        return True

    def finish(self, login: str, used_worker: bool) -> None:
        """Dovecot has reported the result. One that may come from its cache says nothing about earlier logins."""
        self._waiting.pop(login, None)
        if (began := self._admitted.pop(login, None)) is not None and used_worker:
            _drop_until(self._waiting, began)


def _drop_until(logins: collections.OrderedDict[str, float], time: float) -> None:
    for login in list(itertools.takewhile(lambda login: logins[login] <= time, logins)):
        del logins[login]
