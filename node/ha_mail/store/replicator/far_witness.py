"""The other site as a witness for the last running node of this one.

A primary that reaches no neighbour goes on serving, but sends nothing, because it may be the one that is cut off. If
the other site hears this node and none of its neighbours, they are probably down, and that site has the only other
copy. The node then syncs to it.

It remains a suspect and begins no epoch. The neighbours may be cut off from both and have a new primary, which has to
outrank this node at the other site too.
"""

from __future__ import annotations

import math
import threading

# The line between the sites loses more packets than a site's own network.
UNHEARD_SECONDS = 10.0
# Longer than a heartbeat that only just meets its timeout.
MAX_GAP_SECONDS = 3.0


class FarWitness:
    """Collects the answers of all mail servers of the other site. Times are on the monotonic clock."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._asked_at = self._unheard_since = -math.inf

    def note(self, asked_at: float, hears_no_neighbour: bool) -> None:
        """Take the answer to a heartbeat into account."""
        with self._lock:
            if not hears_no_neighbour or asked_at - self._asked_at > MAX_GAP_SECONDS:
                self._unheard_since = max(self._unheard_since, asked_at)
            self._asked_at = max(self._asked_at, asked_at)

    def is_alone(self, now: float) -> bool:
        """Whether the other site has heard only this node for long enough, and still does."""
        with self._lock:
            return now - self._asked_at < MAX_GAP_SECONDS and self._asked_at - self._unheard_since >= UNHEARD_SECONDS
