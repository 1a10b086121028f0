"""Run parts one after the other, for many are judged by the clock; beside them those that are not, with what is left of the processors."""

from __future__ import annotations

import dataclasses
import os
import pathlib
import re
import subprocess
import sys
import threading
import time
from collections.abc import Callable

from . import machine
from .parts import ROOT, Lab, Part

MAIN = "cluster"
LOGS = ROOT / ".cache/test"
# A file for each lab that was made to its end; gone when the machine starts anew.
MARKS = pathlib.Path("/run/ha-mail-labs")
# Nothing hangs for ever: a part has this many times its usual time, and no less than so many seconds; an idle one waits for its processors as well.
PATIENCE, LEAST, IDLE = 5, 1800, 4500
PASSED, FAILED, LEFT = "passed", "FAILED", "no time"
CAUSES = re.compile(r"^(FAILED(?! - RETRYING)|ERROR|E  )|fatal: |error: |^[^ ]+:[0-9]+: ")
# What Ansible says of a command before it comes to what that has printed.
TEXT = r'"(?:[^"\\]|\\.)*"'
NOISE = re.compile(rf'"(?:cmd|delta|start|end|stderr_lines)": (?:{TEXT}|\[(?:{TEXT}(?:, )?)*\]), ')


@dataclasses.dataclass
class Result:
    """What came of a part."""

    part: Part
    verdict: str
    seconds: int


class Run:
    """One run of some parts.

    :param labs: by name
    :param environment: of all commands, beside this process's own
    :param usual: ``{part: seconds}`` that they took when they last passed
    :param limit: seconds after which no part begins that is not in the core; 0 for no limit
    :param keep: leave labs up
    :param passed: told of each part that has passed, as soon as it has
    """

    def __init__(self, labs: dict[str, Lab], environment: dict[str, str], usual: dict[str, int], *, limit: int = 0, keep: bool = False,
                 passed: Callable[[Result], None] = lambda result: None) -> None:
        self.labs, self.environment, self.usual, self.limit, self.keep, self.passed = labs, environment, usual, limit, keep, passed
        self.began = time.monotonic()
        self.results: list[Result] = []
        self._ready: dict[str, bool] = {}
        self._lock = threading.Lock()
        self._running: set[subprocess.Popen] = set()
        self._stopped = False

    # ---- one command -----------------------------------------------------------------------------------------------------------------------------

    def command(self, text: str, log: pathlib.Path, lab: str = "", idle: bool = False, patience: float = LEAST) -> bool:
        """Run a command of bash from the root of the checkout; whether it ended well."""
        environment = {**os.environ, **self.environment, **(self.labs[lab].environment if lab else {})}
        log.parent.mkdir(parents=True, exist_ok=True)
        with open(log, "wb") as out:
            process = subprocess.Popen([*machine.prefix(idle), "bash", "-euo", "pipefail", "-c", text], cwd=ROOT,
                                       env=environment, stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.STDOUT, start_new_session=True)
        with self._lock:
            self._running.add(process)
        try:
            code = process.wait(patience)
        except subprocess.TimeoutExpired:
            machine.end(process)
            with open(log, "ab") as out:
                out.write(f"\nerror: ended after {patience:.0f} s, several times what it usually takes\n".encode())
            code = 1
        with self._lock:
            self._running.discard(process)
        return code == 0

    def stop(self) -> None:
        """End all that runs."""
        self._stopped = True
        for process in list(self._running):
            machine.end(process)

    # ---- labs ------------------------------------------------------------------------------------------------------------------------------------

    def _mark(self, lab: str) -> pathlib.Path:
        """A file that says that this lab was made to its end."""
        return MARKS / self.labs[lab].environment["LAB"]

    def ready(self, lab: str) -> bool:
        """Have a lab up; one that is up already is taken."""
        if lab not in self._ready:
            mark = self._mark(lab)
            self._ready[lab] = mark.exists() or self._make(lab)
        return self._ready[lab]

    def _make(self, lab: str) -> bool:
        say(f"making the lab {self.labs[lab].environment['LAB']} ...")
        made = self.command(self.labs[lab].make, LOGS / f"lab-{lab}.log", lab)
        if made:
            self.made(lab)
        else:
            say(f"the lab could not be made; the end of {LOGS / f'lab-{lab}.log'}:\n{tail(LOGS / f'lab-{lab}.log', 40)}")
        return made

    def made(self, lab: str) -> None:
        """Remember that a lab is up."""
        self._ready[lab] = True
        self._mark(lab).parent.mkdir(parents=True, exist_ok=True)
        self._mark(lab).touch()

    def down(self, lab: str) -> None:
        """Remove a lab without a trace."""
        self._mark(lab).unlink(missing_ok=True)
        self._ready.pop(lab, None)
        self.command("lab/down", LOGS / f"down-{lab}.log", lab)

    # ---- parts -----------------------------------------------------------------------------------------------------------------------------------

    def part(self, part: Part) -> None:
        """Run one part and note what came of it."""
        if self._stopped:
            return
        usual = self.usual.get(part.name, 0)
        # An idle one takes longer the more the others do, so one that begins late would be the last to end.
        limit = self.limit / 2 if part.idle else self.limit
        # What was never timed may be one of the long ones.
        if self.limit and not part.core and self.spent() + (usual * self.slower() or self.limit / 4) > limit:
            self._note(Result(part, LEFT, 0))
            return
        began, log = time.monotonic(), LOGS / f"{part.name}.log"
        if part.lab and not part.bare and not part.makes and not self.ready(part.lab):
            log.write_text("error: its lab could not be made\n", encoding="utf-8")
            self._note(Result(part, FAILED, 0))
            return
        say(f"{part.name} ...")
        good = self.command(part.run, log, part.lab, part.idle, max(IDLE if part.idle else LEAST, PATIENCE * usual))
        if part.makes:
            self._ready[part.lab] = good
            if good:
                self.made(part.lab)
        if not self._stopped:
            self._note(Result(part, PASSED if good else FAILED, round(time.monotonic() - began)))

    def _note(self, result: Result) -> None:
        with self._lock:
            self.results.append(result)
        log = LOGS / f"{result.part.name}.log"
        say(f"{result.part.name}: {result.verdict}{f' after {result.seconds} s' if result.seconds else ''}")
        if result.verdict == FAILED:
            print(f"---- the end of {log.relative_to(ROOT)}\n{tail(log, 60)}\n----", flush=True)
        elif result.verdict == PASSED:
            self.passed(result)

    def spent(self) -> float:
        """Seconds since the beginning."""
        return time.monotonic() - self.began

    def slower(self) -> float:
        """How many times slower than the record this run is, by the parts that are through."""
        known = [(result.seconds, self.usual[result.part.name]) for result in self.results
                 if result.verdict == PASSED and not result.part.idle and self.usual.get(result.part.name, 0) > 20]
        return max(0.5, sum(now for now, _ in known) / sum(then for _, then in known)) if known else 1.0

    def all(self, parts: list[Part]) -> None:
        """Run them all."""
        bare = {part.lab for part in parts if part.bare or part.makes}
        for lab in sorted(bare - {""}):
            say(f"removing what is there of the lab {self.labs[lab].environment['LAB']} ...")
            self.down(lab)
        idle = threading.Thread(target=self._one_after_the_other, args=([part for part in parts if part.idle],), daemon=True)
        idle.start()
        self._one_after_the_other([part for part in parts if not part.idle])
        idle.join()

    def _one_after_the_other(self, parts: list[Part]) -> None:
        """Run parts; a lab that no later one needs goes, for an idle one takes a third of two processors."""
        for number, part in enumerate(parts):
            self.part(part)
            if part.lab and not self.keep and part.lab not in {later.lab for later in parts[number + 1:]}:
                self.down(part.lab)


def say(text: str) -> None:
    """One line of progress."""
    # In one piece, as several parts run at once.
    sys.stdout.write(f"{time.strftime('%T')}  {text}\n")
    sys.stdout.flush()


def tail(log: pathlib.Path, lines: int) -> str:
    """The last lines of a log."""
    return "\n".join(log.read_text(encoding="utf-8", errors="replace").splitlines()[-lines:]) if log.exists() else ""


def causes(log: pathlib.Path) -> list[str]:
    """The lines of a log that say why it ended: the first and the last ones, for a test may go on, and provoke errors on purpose."""
    text = log.read_text(encoding="utf-8", errors="replace") if log.exists() else ""
    found = [NOISE.sub("", line)[:400] for line in text.splitlines() if CAUSES.search(line)]
    return found if len(found) <= 12 else found[:6] + found[-6:]
