"""Runs the jobs in worker threads. One is added only if all are busy, so there is at most one for each job."""

import queue
import resource
import time

from ansible_collections.mail.ha.plugins.module_utils._health.checks import CheckError
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckResult
from ha_mail import daemon, log
from ha_mail.monitoring.health.schedule import HEAD_START, Job, Schedule, failure, is_good


def _cpu_seconds() -> float:
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.process_time() + children.ru_utime + children.ru_stime


class Runner:
    """Only the thread that calls step() changes the schedule."""

    def __init__(self, jobs: list[Job]) -> None:
        self.schedule = Schedule(jobs)
        self._finished: queue.SimpleQueue[tuple[Job, CheckResult]] = queue.SimpleQueue()
        self._started: queue.SimpleQueue[Job] = queue.SimpleQueue()
        self._idle_workers = 0

    def _work(self) -> None:
        while True:
            self._run(self._started.get())

    def _run(self, job: Job) -> None:
        try:
            result = job.run()
        except CheckError as error:
            result = failure(str(error))
        except Exception as error:  # a defect in one check must not stop it for good
            result = failure(f"{type(error).__name__}: {error}")
        self._finished.put((job, result))

    def step(self) -> None:
        """Start a job if one is due, and wait briefly for a result."""
        if due := self.schedule.start_next(time.monotonic(), _cpu_seconds()):
            if self._idle_workers:
                self._idle_workers -= 1
            else:
                daemon.spawn(self._work)
            self._started.put(due)
        try:
            job, result = self._finished.get(timeout=HEAD_START)
        except queue.Empty:
            return
        self._idle_workers += 1
        was_good = job.last is None or is_good(job.last.result)
        self.schedule.finish(job, result, time.monotonic(), _cpu_seconds())
        if was_good and not is_good(result):
            log.warning("check %s fails: %s", job.name, result.get("msg") or " ".join(result.get("problems", [])))
        elif not was_good and is_good(result):
            log.notice("check %s is good again.", job.name)
