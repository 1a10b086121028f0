"""The mailboxes that wait for a sync to one node. Changes are coalesced, and a mailbox has one sync at a time."""

from __future__ import annotations

import dataclasses
import itertools
import threading
import time

from ha_mail.store.replicator.home import Named

# Nothing is due in an empty queue, and a new job wakes a worker.
EMPTY_WAIT_SECONDS = 30


@dataclasses.dataclass
class Job:
    """All changes of a mailbox since its last sync began."""

    mailbox: str
    seat: str
    since: float  # wall clock; of the oldest change
    compare: bool = False  # the other copy may have changed too
    swept: bool = False  # it is part of a catch-up
    named: Named = None
    failures: int = 0
    not_before: float = 0  # monotonic clock
    waiters: list[threading.Event] = dataclasses.field(default_factory=list)


class SyncQueue:
    """Reported changes go first, and comparisons and catch-ups never take all workers."""

    def __init__(self, max_comparisons: int) -> None:
        self._max_comparisons = max_comparisons
        self._changed = threading.Condition()
        self._reported: dict[str, Job] = {}
        self._background: dict[str, Job] = {}
        self._running: dict[str, Job] = {}

    def add(
        self,
        mailbox: str,
        seat: str,
        compare: bool = False,
        waiter: threading.Event | None = None,
        named: Named = None,
        *,
        swept: bool = False,
    ) -> None:
        """The waiter is set after a sync that began after this call."""
        with self._changed:
            reported = not (compare or swept) or mailbox in self._reported
            job = self._reported.get(mailbox) or self._background.pop(mailbox, None)
            job = job or Job(mailbox, seat, time.time(), named=named)
            job.named = job.named | named if job.named and named else None
            job.seat, job.compare, job.swept = seat, job.compare or compare, job.swept or swept
            job.waiters += [waiter] if waiter else []
            (self._reported if reported else self._background)[mailbox] = job
            self._changed.notify()

    def take(self, seats: set[str], timeout_seconds: float) -> Job | None:
        """The next job of one of these seats; None if there was none in time. An empty queue waits longer."""
        with self._changed:
            for may_wait in (True, False):
                now, comparing = time.monotonic(), sum(job.compare or job.swept for job in self._running.values())
                may_compare = comparing < self._max_comparisons
                for jobs in (self._reported, self._background if may_compare else {}):
                    for job in jobs.values():
                        if (
                            job.seat in seats
                            and job.not_before <= now
                            and job.mailbox not in self._running
                            and (comparing <= self._max_comparisons or not job.compare)
                        ):
                            self._running[job.mailbox] = jobs.pop(job.mailbox)
                            self._pass_on()
                            return job
                if may_wait:
                    self._changed.wait(timeout_seconds if self._reported or self._background else EMPTY_WAIT_SECONDS)
        return None

    def _pass_on(self) -> None:
        """While jobs wait, another worker has to watch them."""
        if self._reported or self._background:
            self._changed.notify()

    def done(self, job: Job) -> None:
        """The job succeeded."""
        with self._changed:
            del self._running[job.mailbox]
            self._pass_on()
        for waiter in job.waiters:
            waiter.set()

    def retry(self, job: Job, delay_seconds: float) -> None:
        """The job failed."""
        with self._changed:
            del self._running[job.mailbox]
            newer = self._reported.pop(job.mailbox, None) or self._background.pop(job.mailbox, None)
            if newer:
                job.seat, job.compare, job.swept = newer.seat, job.compare or newer.compare, job.swept or newer.swept
                job.waiters += newer.waiters
            job.named = None
            job.waiters = job.waiters[-100:]  # older ones have timed out
            job.not_before = time.monotonic() + delay_seconds
            (self._background if job.compare and not job.waiters else self._reported)[job.mailbox] = job
            self._pass_on()

    def discard(self, seats: set[str]) -> None:
        """This node is not the primary of these seats any more; the next one compares them."""
        with self._changed:
            for jobs in (self._reported, self._background):
                for job in [job for job in jobs.values() if job.seat in seats]:
                    del jobs[job.mailbox]

    def wake(self) -> None:
        """More seats may be taken now."""
        with self._changed:
            self._changed.notify_all()

    def jobs(self) -> list[Job]:
        """Waiting and running."""
        with self._changed:
            return list(itertools.chain(self._running.values(), self._reported.values(), self._background.values()))
