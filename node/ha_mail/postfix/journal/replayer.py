"""ha-mail-queue-replay.service: replays what peers report as lost from their queues, and the replicator's requests."""

from __future__ import annotations

import contextlib
import functools
import math
import os
import time
from collections.abc import Callable

from ha_mail import Problem, daemon
from ha_mail.postfix.journal import owed_replays, replay_requests, tending
from ha_mail.postfix.journal.directory import Directory
from ha_mail.postfix.journal.exemptions import Exemptions
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.owed_replays import Progress
from ha_mail.postfix.journal.peers import Peer
from ha_mail.postfix.journal.refill import Refill, Result
from ha_mail.postfix.journal.replay_requests import Request
from ha_mail.postfix.journal.settings import Settings
from ha_mail.postfix.journal.storing import Storing

POLL_SECONDS = 1.0
# The pause before a retry is a tenth of the job's age, within these limits. The lower one is for deferrals only.
RETRY_SECONDS = (2.0, 60.0)
# A large request takes turns with the others.
TURN_SECONDS = 10.0
# Deferrals that one pass writes to the log.
LOGGED_DEFERRALS = 5
# A pass without a delivery is followed by a pause of this multiple of its CPU time.
IDLE_PASS_PAUSE_FACTOR = 5
# A node that was not heard for so long counts as down.
SILENCE_SECONDS = 10
PROGRAM = "/usr/local/lib/ha-mail/queue-journal"
LOG = '"journalctl -u ha-mail-queue-replay"'


class Replayer:
    """Finds the jobs, and retries each until it is complete."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.kept = settings, Kept.of(settings)
        self.refills: dict[Request, Refill] = {}
        self.peers: list[Peer] | None = None
        self.directory: Directory | None = None
        self.directory_read_at = -math.inf
        self.remembered: set[Request] = set()
        self.progress: dict[Request, Progress] = {}
        self.published: dict[str, Progress] | None = None
        # {request: what was known of the queues that it awaits, and the earliest time of the next pass}
        self.watched: dict[Request, tuple[object, float]] = {}
        # Complete requests that only need a last pass, once they have settled.
        self.idle: set[Request] = set()
        # {job: (when it was first seen, when it is due)}
        self.schedule: dict[object, tuple[float, float]] = {}

    def _directory(self) -> Directory:
        """A lost node leaves a request for each of its seats, and these share one query."""
        if not self.directory or time.monotonic() - self.directory_read_at > TURN_SECONDS:
            self.directory, self.directory_read_at = Directory.read(), time.monotonic()
        return self.directory

    def _is_silent(self, queue: str) -> bool:
        return queue != self.settings.queue and time.time() - self.kept.last_heard(queue) > SILENCE_SECONDS

    def _awaited_state(self, result: Result) -> object:
        """Changes when an awaited node returns or its queue is replayed, which ends the pause before a retry."""
        state = list[object]()
        for queue, names in result.awaited.items():
            state += [self._is_silent(queue), os.path.exists(self.kept.path(queue, min(names)))]
            with contextlib.suppress(FileNotFoundError):
                state.append(os.stat(f"{self.settings.folder}/replayed/{queue}").st_mtime_ns)
        return state

    def _obstacle(self, request: Request, result: Result) -> str:
        if node := next((queue.rpartition(".")[0] for queue in result.awaited if self._is_silent(queue)), ""):
            return (
                f'It needs the queue of {node}, which is silent. Bring {node} back, or run "{PROGRAM} replay {node}" '
                f"on each other mail server; that happens after {self.settings.lost_after:.0f} s of silence anyway."
            )
        if result.deferred:
            return (
                f'Deliveries are deferred, see {LOG}. Fix the cause, or end the retries with "{PROGRAM} give-up '
                f'{request.seat}". The first: {result.deferred[0]!a}'
            )
        return 'It is under way; if that lasts, see "journalctl -u ha-mail-queue-journal -u ha-mail-queue-replay".'

    def _publish(self) -> None:
        progress = {one.id: state for request, state in self.progress.items() for one in request.originals}
        if progress != self.published:
            with contextlib.suppress(OSError):  # a full disk must not stop the replay
                owed_replays.publish(self.settings, progress)
                self.published = progress

    def _pass(self, refill: Refill) -> Result:
        result = refill.run(self._directory(), Storing(self.settings.dovecot), TURN_SECONDS)
        for refusal in result.refused + result.closed:
            print(f"<3>{refusal}", flush=True)
        if result.handed_over:
            print(f"<5>request {refill.request.id}: {result.handed_over} deliveries were repeated", flush=True)
        return result

    def _refill(self, request: Request) -> list[str]:
        if request not in self.refills:
            print(
                f"<5>request {request.id}: replaying the deliveries to {request.seat} "
                f"from {time.ctime(request.since)} to {time.ctime(request.until)}",
                flush=True,
            )
            if self.peers is None:
                self.peers = tending.near_peers(self.settings)
            self.refills[request] = Refill(self.settings, request, self.peers)
        refill, began = self.refills[request], time.thread_time()
        refill.is_given_up = self._is_given_up(request)
        was_complete = self.progress.get(request, Progress()).is_complete
        try:
            result = self._pass(refill)
            # The peers are asked first, so that the last pass does not reopen a request for mail that merely waits.
            if was_complete and result.awaited and not result.deferred:
                result = self._pass(refill)
        except (Problem, OSError) as problem:
            self.progress[request] = Progress(False, len(refill.finished_deliveries), f"It cannot run: {problem}")
            raise
        obstacle = "" if result.is_complete else self._obstacle(request, result)
        self.progress[request] = Progress(result.is_complete, len(refill.finished_deliveries), obstacle)
        rest_seconds = 0 if result.handed_over else IDLE_PASS_PAUSE_FACTOR * (time.thread_time() - began)
        self.watched[request] = (self._awaited_state(result), time.monotonic() + rest_seconds - POLL_SECONDS)
        if result.is_complete and not was_complete:
            print(f"<5>request {request.id} is complete", flush=True)
        if not result.is_complete:
            if result.handed_over:
                del self.schedule[request]  # it makes progress, so it needs no pause
        elif refill.has_settled:
            replay_requests.complete(self.settings, request)
        else:
            self.idle.add(request)
        return result.deferred

    def _is_given_up(self, request: Request) -> bool:
        return replay_requests.given_up(self.settings).issuperset(one.id for one in request.originals)

    def _is_due(self, key: object, now: float) -> bool:
        is_due = self.schedule[key][1] <= now
        if not isinstance(key, Request) or key not in self.watched:
            return is_due
        refill, (state, earliest) = self.refills[key], self.watched[key]
        return earliest <= now and (
            is_due or state != self._awaited_state(refill.last_result) or refill.is_given_up != self._is_given_up(key)
        )

    def _batches(self, pending: set[Request]) -> list[Request]:
        """What has begun is not merged again, or new requests could keep it from ever completing."""
        ids = {request.id for request in pending}
        self.refills = {
            request: refill
            for request, refill in self.refills.items()
            # The replicator drops its oldest requests; the other parts of a merged one keep their progress.
            if (listed := [one for one in request.originals if one.id in ids]) and pending.issuperset(listed)
        }
        self.progress = {request: one for request, one in self.progress.items() if request in self.refills}
        self.watched = {request: one for request, one in self.watched.items() if request in self.refills}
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
            pending = set(replay_requests.pending(self.settings))
            if pending - self.remembered:
                with contextlib.suppress(OSError):
                    replay_requests.remember(self.settings, pending)
                    self.remembered = pending
            requests = self._batches(pending)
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
        self._publish()
        for key, job in jobs.items():
            first_seen = self.schedule[key][0]
            if not self._is_due(key, now):
                continue
            try:
                deferred = job()
            except (Problem, OSError) as problem:
                deferred = [str(problem)]
            for line in deferred[:LOGGED_DEFERRALS]:
                print(f"<4>{line}", flush=True)
            self._publish()
            if key in self.schedule:
                shortest = RETRY_SECONDS[0] if deferred or not isinstance(key, Request) else 0
                pause = min(max((now - first_seen) / 10, shortest), RETRY_SECONDS[1])
                self.schedule[key] = (first_seen, time.monotonic() + pause)
        self.directory = None

    def run(self) -> None:
        """Until the process is ended."""

        def step() -> float:
            self.step()
            return POLL_SECONDS

        daemon.run(step)
