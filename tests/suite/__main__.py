"""Test this checkout; tests/README.md has the details.

    make test                        the core: one fixed set of parts
    make test LIMIT=3000             then also the parts that the change touches, as far as they fit into those seconds
    make test-changed                every part that the change touches; BASE=commit says where the change begins
    make test-all                    every part that is not up to date, in any number of calls
    make test PART="lock role-base"  these parts, on the lab that `make lab` left up
    make test LIST=1                 when each part last passed

Each result goes into tests/record.json at once.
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
from .parts import MAIN_LAB, ROOT, BadParts, Part, Suite
from .running import FAILED, NO_TIME, PASSED, SKIPPED, Plan, Result, Run, say

# The budget of `make test BASE=commit`.
LIMIT_SECONDS = 2400
# Variables that change what a part tests, or where. Only named parts get them.
TEST_OPTIONS = (
    *("PYTEST_ADDOPTS", "SEED", "SEEDS", "RUNS", "NODE", "NODES", "ROLES", "TRIPS", "PAIR_BUDGET", "TORTURE_PLAYBOOKS"),
    *("INVENTORY", "FAULTS", "ALLOWANCE", "HEAL", "LEDGER"),
    *("ARCHIVE", "MONITORING", "SITES", "WITNESS", "LAB_SITE"),
)


def time_limit(default: float) -> float:
    """The time budget in seconds."""
    text = os.environ.get("LIMIT")
    if text and not text.isdecimal():
        raise BadParts(f"LIMIT is {text!r}, expected whole seconds, such as LIMIT={LIMIT_SECONDS}.")
    return int(text) if text else default


def change_under_test() -> list[str] | None:
    """The files that differ from BASE, or else those that are not pushed; None if that does not show a change."""
    base = os.environ.get("BASE")
    if not base:
        return changes.unpushed(ROOT) or None
    names = changes.since(ROOT, base)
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
    elif options := sorted(name for name in TEST_OPTIONS if os.environ.get(name)):
        say(f"{part.name}: not recorded, because it ran with {', '.join(options)}")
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


def execute(choice: Choice, plan: Plan, asked: list[Part], limit: float, mode: str) -> int:
    """Run a plan and print the summary; returns the exit code."""
    for name in () if asked else TEST_OPTIONS:
        os.environ.pop(name, None)
    used = for_run(choice.suite, asked)
    commit = changes.git(ROOT, "rev-parse", "--short", "HEAD") or ""
    usual = {name: entry.seconds for name, entry in choice.entries.items() if entry.checksum}
    run = Run(
        used,
        usual,
        limit=limit,
        keep=bool(asked),
        snapshots=mode == "all",
        finished=lambda result: save(choice, used, commit, result),
    )
    for title, stage in (("To run", plan.required), ("Touched by the change", plan.optional)):
        if stage:
            print(f"{title}: {', '.join(part.name for part in stage)}", flush=True)
    # Commands run in sessions of their own, and would outlive this process.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    interrupted = False
    try:
        run.all(plan)
    except KeyboardInterrupt:
        interrupted = True
        print("\nInterrupted. The passes so far are recorded, and a lab that was in use is still up.")
    results = list(run.results.values())
    for part in plan.required + plan.optional:
        if part.name not in run.results:
            results.append(Result(part, SKIPPED, reason="interrupted" if interrupted else NO_TIME))
    report.summary(results, run.spent())
    if interrupted:
        return 130
    optional = set(choice.suite.parts) - set(plan.required) if mode == "core" and not asked else set()
    return int(
        any(
            result.verdict == FAILED or (result.verdict != PASSED and result.part not in optional) for result in results
        )
    )


def make_plan(choice: Choice, mode: str) -> tuple[Plan, float]:
    """What to run if no part is named, and the time budget."""
    if mode == "all":
        return Plan([part for part in choice.suite.parts if not choice.is_current(part)]), math.inf
    if mode == "changed":
        return Plan([], choice.touched(change_under_test())), time_limit(math.inf)
    core = [part for part in choice.suite.parts if part.core]
    if not (os.environ.get("LIMIT") or os.environ.get("BASE")):
        return Plan(core), math.inf
    touched = [part for part in choice.touched(change_under_test()) if not part.core]
    return Plan(core, touched), time_limit(LIMIT_SECONDS)


def main() -> int:
    """Choose, run, report."""
    parser = argparse.ArgumentParser(
        prog="tests/run", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    modes = parser.add_mutually_exclusive_group()
    for mode, text in (
        ("changed", "every part that the change touches"),
        ("all", "every part that is not up to date, without a time limit"),
        ("list", "say when each part last passed"),
    ):
        modes.add_argument(f"--{mode}", dest="mode", action="store_const", const=mode, default="core", help=text)
    parser.add_argument("part", nargs="*", help="only these parts, or those on this lab")
    arguments = parser.parse_args()
    try:
        suite = parts.read()
        asked = suite.named(arguments.part)
        choice = Choice(suite)
        if arguments.mode == "list":
            report.listing(choice, choice.touched(change_under_test()))
            return 0
        plan, limit = (Plan(asked), math.inf) if asked else make_plan(choice, arguments.mode)
    except (BadParts, record.BadRecord) as error:
        print(f"ha-mail: {error}", file=sys.stderr)
        return 2
    if not (plan.required or plan.optional):
        print("Nothing to run: no part is due. `make test LIST=1` shows when each last passed.")
        return 0
    return execute(choice, plan, asked, limit, arguments.mode)


if __name__ == "__main__":
    sys.exit(main())
