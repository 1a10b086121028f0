"""The score of a game. No I/O."""

import dataclasses

from ledger.reconcile import BROKEN


@dataclasses.dataclass
class Result:
    """Times are seconds since the fault. ``repaired`` is None if the player gave up."""

    paged: float
    acknowledged: float
    repaired: float | None = None
    hints: int = 0


def _points(most: int, seconds: float, full_until: float, none_from: float) -> int:
    return round(most * min(1, max(0, (none_from - seconds) / (none_from - full_until))))


def report(result: Result, messages: dict[str, int]) -> str:
    """The score sheet. ``messages`` has the loss ledger's counts."""
    lost = sum(messages.get(fate, 0) for fate in BROKEN)
    detection_points = _points(20, result.acknowledged, 90, 300)
    repair_text, repair_points = "gave up", 0
    if result.repaired is not None:
        seconds = result.repaired - result.acknowledged
        repair_text, repair_points = f"{seconds:.0f} s", _points(50, seconds, 180, 1800)
    rows = {
        f"Time to detect: {result.acknowledged:.0f} s (paged after {result.paged:.0f} s)": detection_points,
        f"Time to repair: {repair_text}": repair_points,
        f"Messages lost: {lost} ({messages['sent']} sent, {messages['accepted']} accepted)": 0 if lost else 30,
        f"Hints: {result.hints}": -10 * result.hints,
    }
    total = 0 if result.repaired is None else max(0, sum(rows.values()))
    return "\n".join([*(f"{text:<56}{points:>4}" for text, points in rows.items()), f"Score: {total} of 100"])
