"""Runs the jobs in threads, at most one for each job."""

import queue
import resource
import threading
import time

from ansible_collections.mail.ha.plugins.module_utils._health.checks import CheckError
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckResult
from ha_mail import log
from ha_mail.monitoring.health.schedule import HEAD_START, Job, Schedule, failure, is_good


def _cpu_seconds() -> float:
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.process_time() + children.ru_utime + children.ru_stime


class Runner:
    """Only the thread that calls step() changes the schedule."""

    def __init__(self, jobs: list[Job]) -> None:
        self.schedule = Schedule(jobs)
        self._finished: queue.SimpleQueue[tuple[Job, CheckResult]] = queue.SimpleQueue()

    def _work(self, job: Job) -> None:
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
            threading.Thread(target=self._work, args=(due,), name=due.name, daemon=True).start()
        try:
            job, result = self._finished.get(timeout=HEAD_START)
        except queue.Empty:
            return
        was_good = job.last is None or is_good(job.last.result)
        self.schedule.finish(job, result, time.monotonic(), _cpu_seconds())
        if was_good and not is_good(result):
            log.warning("check %s fails: %s", job.name, result.get("msg") or " ".join(result.get("problems", [])))
        elif not was_good and is_good(result):
            log.notice("check %s is good again.", job.name)
