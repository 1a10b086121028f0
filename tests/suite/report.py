"""What the suite prints: the list of parts, and the summary of a run."""

from __future__ import annotations

from .choice import Choice
from .parts import ROOT
from .running import FAILED, LOGS, PASSED, SKIPPED, Plan, Result, causes


def listing(choice: Choice, plan: Plan) -> None:
    """One line for each part, then the counts."""
    stages = {part.name: f"waiting {number}" for number, part in enumerate(plan.waiting, 1)}
    stages |= {part.name: "touched" for part in plan.touched} | {part.name: "core" for part in plan.required}
    parts = choice.suite.parts
    print(f"{'part':26} {'usual':>7}  {'make test':10}  {'last passed (UTC)':28}  state")
    for part in parts:
        entry = choice.entries[part.name]
        usual = f"{entry.seconds} s" if entry.checksum else "?"
        print(
            f"{part.name:26} {usual:>7}  {stages.get(part.name, '-'):10}  {choice.last_pass(part):28}  "
            f"{choice.state(part)}"
        )
    current = sum(map(choice.is_current, parts))
    never = sum(not choice.entries[part.name].checksum for part in parts)
    print(
        "\n`make test` runs the core, then the touched parts, then the waiting ones with the lowest numbers, "
        "while there is time.\nA + after a commit means: with uncommitted changes.\n"
        f"{len(parts)} parts: {current} up to date, {len(parts) - current - never} outdated or failed, "
        f"{never} never passed"
    )


def summary(results: list[Result], seconds: float) -> None:
    """The table, then the causes of failures, because only the last lines of a long run may be kept."""
    print()
    for result in results:
        print(f"{result.part.name:26} {result.verdict:8} {result.reason or f'{result.seconds} s'}")
    for result in results:
        if result.verdict == FAILED:
            log = LOGS / f"{result.part.name}.log"
            print(f"\nFAILED: {result.part.name} ({log.relative_to(ROOT)})", *causes(log), sep="\n")
    count = {verdict: sum(result.verdict == verdict for result in results) for verdict in (PASSED, FAILED, SKIPPED)}
    print(
        f"\nAfter {seconds / 60:.0f} minutes (`make test-all` runs every part that is not up to date):\n"
        f"{count[PASSED]} passed, {count[FAILED]} failed, {count[SKIPPED]} skipped",
        flush=True,
    )
