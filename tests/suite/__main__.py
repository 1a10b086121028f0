"""Test this checkout.

    make test                          the core, what the change touched, then what has gone longest without a run
    make test PART="gate role-drill"   these parts, on the lab that `make lab` left up
    make test LIST=1                   when each part last passed, and what `make test` would do
    make test-all                      every part that is not up to date, in any number of calls

Each result goes into tests/record.json at once. LIMIT=seconds sets the time budget of `make test`, and BASE=commit
says where the change under test begins.
"""

from __future__ import annotations

import argparse
import dataclasses
import math
import os
import signal
import sys

from . import changes, parts, record, report
from .choice import Choice
from .parts import ROOT, BadParts, Part, Suite
from .running import ALL_TESTS_SKIPPED, FAILED, NO_TIME, SKIPPED, Plan, Result, Run, say

MAIN_LAB = "cluster"
# With running.DEADLINE_FACTOR the last part ends after 52 minutes, which keeps CI under an hour.
LIMIT_SECONDS = 2400


def time_limit() -> int:
    """The time budget of `make test`, in seconds."""
    text = os.environ.get("LIMIT") or str(LIMIT_SECONDS)
    if not text.isdecimal():
        raise BadParts(f"LIMIT is {text!r}, expected whole seconds, such as LIMIT={LIMIT_SECONDS}.")
    return int(text)


def change_under_test() -> list[str]:
    """The files that differ from BASE, or else those of the current change."""
    base = os.environ.get("BASE")
    names = changes.since(ROOT, base) if base else changes.current_change(ROOT)
    if names is None:
        raise BadParts(f"BASE is {base!r}, expected a commit of this repository; fetch it, or name another one.")
    return names


def for_run(suite: Suite, asked: list[Part]) -> Suite:
    """The suite with the environment of a run. Named parts borrow the user's lab, unless one would destroy it."""
    environment = {
        **suite.environment,
        "ANSIBLE_FORCE_COLOR": "0",
        "NO_COLOR": "1",
        "PY_COLORS": "0",
        "LAYOUT": "",
        "FAST": os.environ.get("FAST", "1"),
    }
    labs = dict(suite.labs)
    destroyed = {part.lab for part in asked if part.bare or part.makes or part.removes}
    layout = os.environ.get("LAYOUT", "")
    users = {"LAB": os.environ.get("LAB") or layout or "lab", "LAYOUT": layout}
    for name, lab in suite.labs.items():
        if asked and name not in destroyed and (name == MAIN_LAB or lab.environment.get("LAYOUT") == layout):
            labs[name] = dataclasses.replace(lab, environment={**lab.environment, **users}, borrowed=True)
    return dataclasses.replace(suite, labs=labs, environment=environment)


def save(choice: Choice, used: Suite, commit: str, result: Result) -> None:
    """Record a result, unless it says nothing about the part as tests/parts.yml and the tree define it."""
    part, suite = result.part, choice.suite
    if result.reason:
        return
    layout = used.labs[part.lab].environment.get("LAYOUT", "") if part.lab else ""
    if part.lab and layout != suite.labs[part.lab].environment.get("LAYOUT", ""):
        say(f"{part.name}: not recorded, because it ran on the layout {layout} and not on its own")
    elif result.verdict == FAILED:
        record.update(part.name, failed=record.now())
    else:
        # The checksum is that of the start of the run, so a file that changed meanwhile leaves the part outdated.
        checksum = choice.checksums[part.name]
        if changes.fingerprint(suite, part, changes.files(ROOT)) != checksum:
            say(f"{part.name}: its files changed during the run, so this pass is already outdated")
        uncommitted = bool(changes.relevant(suite, part, changes.since(ROOT, commit) or []))
        record.update(
            part.name,
            commit=commit,
            seconds=result.seconds,
            checksum=checksum,
            passed=record.now(),
            uncommitted=uncommitted,
            failed="",
        )


def execute(choice: Choice, plan: Plan, asked: list[Part], limit: float) -> int:
    """Run a plan and print the summary; returns the exit code."""
    used = for_run(choice.suite, asked)
    commit = changes.git(ROOT, "rev-parse", "--short", "HEAD") or ""
    usual = {name: entry.seconds for name, entry in choice.entries.items() if entry.checksum}
    run = Run(used, usual, limit=limit, keep=bool(asked), finished=lambda result: save(choice, used, commit, result))
    for title, stage in (
        ("To run", plan.required),
        ("Then, touched by the change", plan.touched),
        ("Then, longest without a run", plan.waiting),
    ):
        if stage:
            print(f"{title}: {', '.join(part.name for part in stage)}", flush=True)
    # Commands run in sessions of their own, and would outlive this process.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    interrupted = False
    try:
        run.all(plan)
    except KeyboardInterrupt:
        interrupted = True
        run.stop()
        print("\nInterrupted. The passes so far are recorded.")
    planned = plan.required + plan.touched + plan.waiting
    results = list(run.results.values())
    for part in asked or choice.suite.parts:
        if part.name not in run.results:
            reason = "interrupted" if interrupted else NO_TIME
            results.append(Result(part, SKIPPED, reason=reason if part in planned else "up to date"))
    report.summary(results, run.spent())
    if interrupted:
        return 130
    return int(
        any(
            result.verdict == FAILED or (result.reason == ALL_TESTS_SKIPPED and result.part in plan.required)
            for result in results
        )
    )


def main() -> int:
    """Choose, run, report."""
    parser = argparse.ArgumentParser(
        prog="tests/run", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--all", action="store_true", help="every part that is not up to date, without a time limit")
    parser.add_argument("--list", action="store_true", help="say when each part last passed, and what would run")
    parser.add_argument("part", nargs="*", help="only these parts, or those on this lab")
    arguments = parser.parse_args()
    try:
        suite = parts.read()
        asked = suite.named(arguments.part)
        choice = Choice(suite)
        plan = choice.plan(change_under_test())
        limit: float = time_limit()
    except (BadParts, record.BadRecord) as error:
        print(f"ha-mail: {error}", file=sys.stderr)
        return 2
    if arguments.list:
        report.listing(choice, plan)
        return 0
    if asked or arguments.all:
        plan, limit = Plan(asked or [part for part in suite.parts if not choice.is_current(part)]), math.inf
    return execute(choice, plan, asked, limit)


if __name__ == "__main__":
    sys.exit(main())
