"""Run parts within a time budget.

They run one at a time. Many assert on timing, and work at idle priority beside them still counts as CPU pressure, under
which the nodes' health checks wait longer.
"""

from __future__ import annotations

import dataclasses
import math
import os
import pathlib
import re
import signal
import subprocess
import time
from collections.abc import Callable

from .labs import Labs
from .parts import MAIN_LAB, ROOT, Part, Suite

LOGS = ROOT / ".cache/test"
# A part times out after this many times its usual duration, but not before so many seconds; the long timeout is for
# parts that were never timed.
TIMEOUT_FACTOR, TIMEOUT_SECONDS, LONG_TIMEOUT_SECONDS = 5, 1800, 4500
# Estimates can be wrong, so an optional part is stopped at this multiple of the budget.
DEADLINE_FACTOR = 1.1
PROGRESS_SECONDS = 60
# A part that is stopped there has hung if it ran for TIMEOUT_FACTOR times its estimate, and at least so long.
HUNG_SECONDS = 300
PASSED, FAILED, SKIPPED = "passed", "FAILED", "skipped"
NO_TIME, ALL_TESTS_SKIPPED, NO_LAB = "no time", "all its tests were skipped", "its lab could not be built"
SOME_TESTS_SKIPPED = "some of its tests were skipped; the core runs all of them on every machine"
# pytest exits with 0 although it ran nothing.
ONLY_SKIPS = re.compile(r"(=+ )?\d+ skipped(, \d+ (deselected|warnings?))* in \d")
# pytest prints this also when it is interrupted.
SOME_FAILED = re.compile(r"\d+ (failed|errors?)\b.* in \d")
CAUSES = re.compile(r"^(FAILED(?! - RETRYING)|ERROR|E  )|fatal: |error: |^[^ ]+:[0-9]+: ")
# The screen callback and the torture test print their findings below the line that reports the failure.
MESSAGE_BELOW = re.compile(r"FAILED!(?:\n.+){1,4}|^FAILED (?!- RETRYING).+(?:\n {4}.+){1,4}", re.MULTILINE)
# What Ansible says of a command before it comes to what that has printed.
TEXT = r'"(?:[^"\\]|\\.)*"'
NOISE = re.compile(rf'"(?:cmd|delta|start|end|stderr_lines)": (?:{TEXT}|\[(?:{TEXT}(?:, )?)*\]), ')


@dataclasses.dataclass
class Result:
    """The outcome of a part; `reason` is set if the part did not run to a verdict of its own."""

    part: Part
    verdict: str
    seconds: int = 0
    reason: str = ""


@dataclasses.dataclass
class Plan:
    """What to run; each stage is in the suite's order."""

    required: list[Part]  # whatever the time
    optional: list[Part] = dataclasses.field(default_factory=list)  # as far as they fit into the budget


class Run:
    """One run of a plan.

    :param usual: ``{part: seconds}`` that they took when they last passed
    :param limit: seconds within which the optional parts are expected to end
    :param keep: leave labs up
    :param snapshots: save a snapshot of each lab that is built
    :param finished: called with each result at once
    """

    def __init__(
        self,
        suite: Suite,
        usual: dict[str, int],
        *,
        limit: float = math.inf,
        keep: bool = False,
        snapshots: bool = False,
        finished: Callable[[Result], None] = lambda result: None,
    ) -> None:
        self.suite, self.usual, self.limit, self.finished = suite, usual, limit, finished
        self.labs = Labs(suite, keep, say, save=snapshots)
        self.began = time.monotonic()
        self.results: dict[str, Result] = {}
        self._planned = 0

    def command(self, text: str, log: pathlib.Path, lab: str = "", timeout: float = TIMEOUT_SECONDS) -> bool:
        """Run a bash command from the root of the checkout; whether it succeeded."""
        environment = {**os.environ, **self.suite.environment, **(self.suite.labs[lab].environment if lab else {})}
        log.parent.mkdir(parents=True, exist_ok=True)
        with open(log, "wb") as out:
            process = subprocess.Popen(
                ["bash", "-euo", "pipefail", "-c", text],
                cwd=ROOT,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                # A run in the background of a script ignores SIGINT, and would pass that on.
                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),  # noqa: PLW1509  # no threads here
            )
        try:
            return wait(process, timeout, log) == 0
        except subprocess.TimeoutExpired:
            end(process)
            with open(log, "ab") as out:
                out.write(f"\nerror: stopped after {timeout:.0f} s\n".encode())
            return False
        except KeyboardInterrupt:
            end(process)
            raise

    def spent(self) -> float:
        """Seconds since the run began."""
        return time.monotonic() - self.began

    def slowdown(self) -> float:
        """How many times slower than the record this run has been so far."""
        known = [
            (result.seconds, self.usual[name])
            for name, result in self.results.items()
            if result.verdict == PASSED and self.usual.get(name, 0) > 20
        ]
        return max(0.5, sum(now for now, _ in known) / sum(then for _, then in known)) if known else 1.0

    def _duration(self, part: Part | None) -> float:
        """Expected seconds; a part that was never timed may be a long one."""
        return self.usual[part.name] * self.slowdown() if part and part.name in self.usual else self.limit / 4

    def _fits(self, part: Part, limit: float) -> bool:
        """Whether a part and its group, and building the lab that they need, are expected to end within `limit`."""
        members = set(self.suite.group(part))
        makers = [other for other in self.suite.parts if other.makes]
        seconds = sum(map(self._duration, members))
        for lab in {member.lab for member in members if self.labs.needs_build(member)}:
            # A lab without a part that times its build is estimated like the main lab.
            own = [maker for maker in makers if maker.lab == lab]
            main = [maker for maker in makers if maker.lab == MAIN_LAB]
            if not members.intersection(own):
                seconds += self._duration(next(iter(own + main), None))
        return self.spent() + seconds <= limit

    def _attempt(self, part: Part, deadline: float) -> Result:
        """Prepare the lab of a part and run the part, until `deadline` seconds into the run at the latest."""
        log = LOGS / f"{part.name}.log"

        def build(text: str, lab: str) -> bool:
            timeout = min(TIMEOUT_SECONDS, deadline - self.spent())
            return self.command(text, log, lab, timeout=timeout)

        if not self.labs.prepare(part, build, self._remove):
            late = self.spent() >= deadline
            return Result(part, SKIPPED if late else FAILED, reason=NO_TIME if late else NO_LAB)
        if part.lab and not (part.bare or part.makes):
            # If that fails the lab is unhealthy, which the part itself reports.
            build("lab/failback", part.lab)
        say(f"{part.name} ..." + (f" usually {self.usual[part.name]} s" if part.name in self.usual else ""))
        began = self.spent()
        timeout = max(
            LONG_TIMEOUT_SECONDS if part.name not in self.usual else TIMEOUT_SECONDS,
            TIMEOUT_FACTOR * self.usual.get(part.name, 0),
        )
        try:
            good = self.command(part.run, log, part.lab, min(timeout, deadline - began))
        except KeyboardInterrupt:
            self.labs.abandon(part)
            raise
        seconds = round(self.spent() - began)
        self.labs.finish(part, good)
        hung = seconds > max(HUNG_SECONDS, TIMEOUT_FACTOR * self._duration(part))
        if not good and self.spent() >= deadline and not hung and not SOME_FAILED.search(tail(log, 5)):
            return Result(part, SKIPPED, seconds, NO_TIME)
        if good and ONLY_SKIPS.match(tail(log, 1)):
            return Result(part, SKIPPED, seconds, ALL_TESTS_SKIPPED)
        if good and part.core and re.search(r"\d+ skipped.* in \d", tail(log, 1)):
            return Result(part, SKIPPED, seconds, SOME_TESTS_SKIPPED)
        return Result(part, PASSED if good else FAILED, seconds)

    def _remove(self, lab: str) -> None:
        self.command("lab/down", LOGS / f"down-{lab}.log", lab)

    def _note(self, result: Result) -> None:
        name = result.part.name
        # A part may run again together with another one; that neither hides a failure nor undoes a pass.
        earlier = self.results.get(name)
        if earlier and (earlier.verdict == FAILED or result.verdict == SKIPPED):
            return
        self.results[name] = result
        self.finished(result)
        detail = f", {result.reason}" if result.reason else f" after {result.seconds} s"
        say(f"{name}: {result.verdict}{detail} ({len(self.results)} of {self._planned})")
        if result.verdict == FAILED:
            log = LOGS / f"{name}.log"
            print(f"---- the end of {log.relative_to(ROOT)}\n{tail(log, 60)}\n----", flush=True)

    def _stage(self, parts: list[Part], limit: float, deadline: float) -> None:
        """Run parts in the suite's order, each with its group, as far as they fit into `limit`."""
        for part in self.suite.parts:
            if part in parts and part.name not in self.results and self._fits(part, limit):
                for member in self.suite.group(part):
                    if self.spent() < deadline:
                        self._note(self._attempt(member, deadline))

    def all(self, plan: Plan) -> None:
        """Run a plan. Parts for which there was no time have no result."""
        self._planned = len({member for part in plan.required + plan.optional for member in self.suite.group(part)})
        self._stage(plan.required, math.inf, math.inf)
        self._stage(plan.optional, self.limit, self.limit * DEADLINE_FACTOR)
        self.labs.remove_others("", self._remove)


def end(process: subprocess.Popen) -> None:
    """End a command with all that it started and did not detach. SIGINT lets a test clean up."""
    for number, seconds in ((signal.SIGINT, 30), (signal.SIGTERM, 10), (signal.SIGKILL, 10)):
        try:
            os.killpg(process.pid, number)
            process.wait(seconds)
        except ProcessLookupError:
            return
        except subprocess.TimeoutExpired:
            continue


def wait(process: subprocess.Popen, timeout: float, log: pathlib.Path) -> int:
    """Like `process.wait`, with the last line of the log as progress."""
    began = time.monotonic()
    while (spent := time.monotonic() - began) + PROGRESS_SECONDS < timeout:
        try:
            return process.wait(PROGRESS_SECONDS)
        except subprocess.TimeoutExpired:
            lines = [line for line in tail(log, 30).splitlines() if line.strip()] or ["no output yet"]
            latest = next((line for line in reversed(lines) if line.startswith("TASK [")), lines[-1])
            say(f"  {log.stem}, {(spent + PROGRESS_SECONDS) / 60:.0f} min: {latest.rstrip(' *')[:90]}")
    return process.wait(max(0, timeout - spent))


def say(text: str) -> None:
    """One line of progress."""
    print(f"{time.strftime('%T')}  {text}", flush=True)


def tail(log: pathlib.Path, lines: int) -> str:
    """The last lines of a log."""
    return "\n".join(log.read_text(encoding="utf-8", errors="replace").splitlines()[-lines:]) if log.exists() else ""


def causes(log: pathlib.Path) -> list[str]:
    """The lines of a log that say why it ended: the first and the last ones, for a test may go on, and provoke errors on purpose."""
    text = log.read_text(encoding="utf-8", errors="replace") if log.exists() else ""
    text = MESSAGE_BELOW.sub(lambda match: match[0].replace("\n", " "), text)
    found = [NOISE.sub("", line)[:400] for line in text.splitlines() if CAUSES.search(line)]
    return found if len(found) <= 12 else found[:6] + found[-6:]
