"""What the suite prints: the list of parts, and the summary of a run."""

from __future__ import annotations

from .choice import Choice
from .parts import ROOT, Part
from .running import FAILED, LOGS, PASSED, SKIPPED, Result, causes, tail


def listing(choice: Choice, touched: list[Part]) -> None:
    """One line for each part, then the counts."""
    parts = choice.suite.parts
    print(f"{'part':26} {'usual':>7}  {'run by':12}  {'last passed (UTC)':28}  state")
    for part in parts:
        entry = choice.entries[part.name]
        usual = f"{entry.seconds} s" if entry.checksum else "?"
        target = "test" if part.core else "test-changed" if part in touched else "-"
        print(f"{part.name:26} {usual:>7}  {target:12}  {choice.last_pass(part):28}  {choice.state(part)}")
    current = sum(map(choice.is_current, parts))
    never = sum(not choice.entries[part.name].checksum for part in parts)
    print(
        "\nA + after a commit means: with uncommitted changes.\n"
        f"The recorded times add up to {sum(entry.seconds for entry in choice.entries.values()) / 3600:.1f} hours.\n"
        f"{len(parts)} parts: {current} up to date, {len(parts) - current - never} outdated or failed, "
        f"{never} never passed"
    )


def summary(results: list[Result], seconds: float) -> None:
    """The table, then the causes of failures, because only the last lines of a long run may be kept."""
    print()
    for result in results:
        print(f"{result.part.name:26} {result.verdict:8} {result.reason or f'{result.seconds} s'}")
    if left_out := [result.part.name for result in results if result.verdict == SKIPPED]:
        print(f"\nNot tested: {' '.join(left_out)}")
    logs = {result.part.name: LOGS / f"{result.part.name}.log" for result in results if result.verdict == FAILED}
    for name, log in logs.items():
        print(f"\nFAILED: {name} ({log.relative_to(ROOT)})", *causes(log), sep="\n")
    # The causes of the last failure may fill what is kept.
    if len(logs) > 1:
        print()
        for name, log in logs.items():
            print(f"FAILED {name}: {(causes(log) or [tail(log, 1)])[0]}")
    count = {verdict: sum(result.verdict == verdict for result in results) for verdict in (PASSED, FAILED, SKIPPED)}
    print(
        f"\nAfter {seconds / 60:.0f} minutes:\n{count[PASSED]} passed, {count[FAILED]} failed, {count[SKIPPED]} skipped",
        flush=True,
    )
