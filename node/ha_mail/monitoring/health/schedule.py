"""When each check runs, and for how long its result counts. No I/O: the caller passes the clocks."""

import collections
import dataclasses
import math
import statistics
from collections.abc import Callable

from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckResult

# The share of one core that a job may use. A mail server with a database has about 20 jobs.
CPU_SHARE = 0.0007
# Seconds.
MIN_INTERVAL, MAX_INTERVAL, MIN_RETRY = 15, 300, 10
# A failing job runs this many times as often.
RETRY_FACTOR = 5
# Seconds after which a running job counts as failed; as in check-health.yml.
DEADLINE = 45
# Jobs run one by one, which keeps the peak memory low and shows whose CPU time it is. After this many seconds the next
# one starts anyway.
HEAD_START = 1


def failure(message: str) -> CheckResult:
    """The result of a check that gave no answer."""
    return {"failed": True, "msg": message}


def is_good(result: CheckResult) -> bool:
    """Whether the check ran and found no problem."""
    return not result.get("failed") and not result.get("problems")


@dataclasses.dataclass(frozen=True)
class Outcome:
    """One run of a job. It is replaced as a whole, so other threads need no lock to read it."""

    result: CheckResult
    started: float
    expires: float


class Job:
    """A check, a command or a device, with its own interval."""

    def __init__(
        self, name: str, run: Callable[[], CheckResult], shortest: float = MIN_INTERVAL, longest: float = MAX_INTERVAL
    ) -> None:
        self.name, self.run, self.shortest, self.longest = name, run, shortest, longest
        # While the job is good, it runs no more often than this, however little CPU time it takes here.
        self.relaxed = 0.0
        self.due = -math.inf
        self.running_since: float | None = None
        self.last: Outcome | None = None
        self.costs: collections.deque[float] = collections.deque(maxlen=5)

    def cost(self) -> float:
        """CPU seconds of a typical run."""
        return statistics.median_low(self.costs.copy() or [0.0])

    def interval(self, good: bool) -> float:
        """Seconds from one start to the next."""
        seconds = min(max(self.cost() / CPU_SHARE, self.shortest), self.longest)
        return max(seconds, self.relaxed) if good else max(seconds / RETRY_FACTOR, MIN_RETRY)

    def result(self, now: float) -> CheckResult:
        """The last result, or a failure if there is no current one."""
        last, since = self.last, self.running_since
        if since is not None and now - since > DEADLINE:
            return failure(f"it gave no answer within {DEADLINE} s.")
        if last is None:
            return failure("it has not run yet, because ha-mail-health has just started.")
        if now > last.expires:
            return failure(f'its last result is {now - last.started:.0f} s old. See "journalctl -u ha-mail-health".')
        return last.result


class Schedule:
    """The state of all jobs. ``now`` is a monotonic time, ``cpu`` the CPU seconds of the process and its children."""

    def __init__(self, jobs: list[Job]) -> None:
        self.jobs = jobs
        self._cpu = 0.0
        # CPU seconds of each running job so far.
        self._running: dict[Job, float] = {}
        self._newest: Job | None = None

    def _charge(self, cpu: float) -> None:
        for job in self._running:
            self._running[job] += (cpu - self._cpu) / len(self._running)
        self._cpu = cpu

    def start_next(self, now: float, cpu: float) -> Job | None:
        """The job to start now, if any. One that still runs is never started again."""
        since = self._newest.running_since if self._newest else None
        due = [job for job in self.jobs if job.due <= now and job not in self._running]
        if not due or (since is not None and now - since < HEAD_START):
            return None
        job = self._newest = min(due, key=lambda job: job.due)
        self._charge(cpu)
        self._running[job], job.running_since, job.due = 0.0, now, math.inf
        return job

    def finish(self, job: Job, result: CheckResult, now: float, cpu: float) -> None:
        """Store a result. Its age counts from the start of the run, so a late answer is not taken for a fresh one."""
        self._charge(cpu)
        job.costs.append(self._running.pop(job))
        started = now if job.running_since is None else job.running_since
        due = started + job.interval(is_good(result))
        job.last = Outcome(result, started, due + DEADLINE)
        job.running_since, job.due = None, min(job.due, max(due, now))

    @staticmethod
    def expedite(job: Job) -> None:
        """Run a job next; if it is running, once more afterwards."""
        job.due = -math.inf
