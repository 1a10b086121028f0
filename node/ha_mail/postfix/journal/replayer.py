"""ha-mail-queue-replay.service: replays what peers report as lost from their queues, and the replicator's requests."""

from __future__ import annotations

import contextlib
import functools
import time
from collections.abc import Callable

from ha_mail import Problem, daemon
from ha_mail.postfix.journal import replay_requests, tending
from ha_mail.postfix.journal.directory import Directory
from ha_mail.postfix.journal.exemptions import Exemptions
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.refill import Refill
from ha_mail.postfix.journal.replay_requests import Request
from ha_mail.postfix.journal.settings import Settings
from ha_mail.postfix.journal.storing import Storing

POLL_SECONDS = 1.0
# The pause before a retry is a tenth of the job's age, within these limits.
RETRY_SECONDS = (2.0, 60.0)
# A large request takes turns with the others.
TURN_SECONDS = 10.0
# Deferrals that one pass writes to the log.
LOGGED_DEFERRALS = 5


class Replayer:
    """Finds the jobs, and retries each until it is complete."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.kept = settings, Kept.of(settings)
        self.refills: dict[Request, Refill] = {}
        # Requests that only need a last pass, once they have settled.
        self.idle: set[Request] = set()
        # {job: (when it was first seen, when it is due)}
        self.schedule: dict[object, tuple[float, float]] = {}

    def _refill(self, request: Request) -> list[str]:
        if request not in self.refills:
            print(
                f"<5>request {request.id}: replaying the deliveries to {request.seat} "
                f"from {time.ctime(request.since)} to {time.ctime(request.until)}",
                flush=True,
            )
            self.refills[request] = Refill(self.settings, request)
        refill = self.refills[request]
        settled = refill.is_settled(time.time())
        result = refill.run(Directory.read(), Storing(self.settings.dovecot), TURN_SECONDS)
        for refusal in result.refused + result.closed:
            print(f"<3>{refusal}", flush=True)
        if result.handed_over:
            print(f"<5>request {request.id}: {result.handed_over} deliveries were repeated", flush=True)
        if result.deferred or result.unfinished or result.awaits_report:
            if result.handed_over:
                del self.schedule[request]  # it makes progress, so it needs no pause
        elif settled:
            replay_requests.complete(self.settings, request)
            print(f"<5>request {request.id} is complete", flush=True)
        else:
            self.idle.add(request)
        return result.deferred

    def _batches(self, pending: set[Request]) -> list[Request]:
        """What has begun is not merged again, or new requests could keep it from ever completing."""
        ids = {request.id for request in pending}
        self.refills = {
            request: refill
            for request, refill in self.refills.items()
            # The replicator drops its oldest requests; the other parts of a merged one keep their progress.
            if (listed := [one for one in request.originals if one.id in ids]) and pending.issuperset(listed)
        }
        waiting = pending - {original for request in self.refills for original in request.originals}
        # Merged with an earlier request, these would lose their exemption and revive purged mail.
        exempt = {request for request in waiting if Exemptions(self.settings, request.until).converted_at}
        return [*self.refills, *replay_requests.merged(waiting - exempt), *replay_requests.merged(exempt)]

    def _jobs(self) -> dict[object, Callable[[], list[str]]]:
        jobs = dict[object, Callable[[], list[str]]]()
        for queue in self.kept.queues():
            if lost := self.kept.lost(queue):
                jobs[queue, frozenset(lost)] = functools.partial(tending.replay_lost, self.settings, queue)
        # "queue-journal status" reports a list that cannot be read.
        with contextlib.suppress(Problem):
            requests = self._batches(set(replay_requests.pending(self.settings)))
            self.idle = {
                request
                for request in self.idle & self.refills.keys()
                if not self.refills[request].is_settled(time.time())
            }
            jobs.update(
                {request: functools.partial(self._refill, request) for request in requests if request not in self.idle}
            )
        return jobs

    def step(self) -> None:
        """Run the jobs that are due."""
        jobs, now = self._jobs(), time.monotonic()
        self.schedule = {key: self.schedule.get(key, (now, now)) for key in jobs}
        for key, job in jobs.items():
            first_seen, due = self.schedule[key]
            if due > now:
                continue
            try:
                deferred = job()
            except (Problem, OSError) as problem:
                deferred = [str(problem)]
            for line in deferred[:LOGGED_DEFERRALS]:
                print(f"<4>{line}", flush=True)
            if key in self.schedule:
                pause = min(max((now - first_seen) / 10, RETRY_SECONDS[0]), RETRY_SECONDS[1])
                self.schedule[key] = (first_seen, time.monotonic() + pause)

    def run(self) -> None:
        """Until the process is ended."""

        def step() -> float:
            self.step()
            return POLL_SECONDS

        daemon.run(step)
