"""Turns the rounds of a run into ratios and text. Pure."""

import statistics
from typing import Any

# Smaller shares are not named in the text.
NAMED_SHARE = 0.02
# Units come out negative if other work ran while the idle load was measured. Above this share it is no longer noise.
DISTURBED_SHARE = 0.1


def spread(values: list[float]) -> dict[str, float]:
    """Of one figure over the rounds."""
    return {"median": statistics.median(values), "min": min(values), "max": max(values)}


def _mean_by_unit(rounds: list[dict[str, float]]) -> dict[str, float]:
    means = {name: statistics.mean(units.get(name, 0) for units in rounds) for name in set().union(*rounds)}
    return dict(sorted(means.items(), key=lambda pair: -pair[1]))


def _is_disturbed(units: dict[str, float]) -> bool:
    return -sum(value for value in units.values() if value < 0) > DISTURBED_SHARE * sum(units.values())


def summarize(rounds: list[dict[str, Any]]) -> dict[str, Any]:
    """:param rounds: each ``{"idle": {unit: cores}, "workloads": {name: {side: {"units", "per_second"}}}}``"""
    idle = [one["idle"] for one in rounds]
    workloads = {}
    for name in rounds[0]["workloads"]:
        turns = {side: [one["workloads"][name][side] for one in rounds] for side in ("cluster", "plain")}
        totals = {side: [sum(turn["units"].values()) for turn in turns[side]] for side in turns}
        workloads[name] = {
            "disturbed": any(_is_disturbed(turn["units"]) for turn in turns["cluster"]),
            # Within each round, because the speed of the machine drifts.
            "ratio": spread([ours / plain for ours, plain in zip(totals["cluster"], totals["plain"], strict=True)]),
            **{
                side: {
                    "cpu_ms": spread(totals[side]),
                    "per_second": spread([turn["per_second"] for turn in turns[side]]),
                    "cpu_ms_by_unit": _mean_by_unit([turn["units"] for turn in turns[side]]),
                }
                for side in turns
            },
        }
    return {
        "rounds": len(rounds),
        "idle": {"cores": spread([sum(units.values()) for units in idle]), "cores_by_unit": _mean_by_unit(idle)},
        "workloads": workloads,
    }


def _figure(values: dict[str, float], digits: int = 1) -> str:
    return "{median:.{0}f} ({min:.{0}f} to {max:.{0}f})".format(digits, **values)


def _shares(units: dict[str, float]) -> str:
    total = sum(units.values())
    return ", ".join(f"{name} {value / total:.0%}" for name, value in units.items() if value >= NAMED_SHARE * total > 0)


def text(summary: dict[str, Any]) -> str:
    """For a terminal."""
    lines = [
        f"Median (and range) of {summary['rounds']} rounds. CPU time is that of all nodes, without their idle load.",
        f"\nidle cluster: {_figure(summary['idle']['cores'], 2)} cores",
        f"  {_shares(summary['idle']['cores_by_unit'])}",
    ]
    for name, workload in summary["workloads"].items():
        lines.append(f"\n{name}: {_figure(workload['ratio'])} times the CPU time of the plain node")
        if workload["disturbed"]:
            lines.append("  Too low: the lab was not idle when its idle load was measured. Run this again.")
        for side in ("cluster", "plain"):
            figures = workload[side]
            lines.append(
                f"  {side}: {_figure(figures['cpu_ms'])} ms each, {_figure(figures['per_second'], 0)} a second"
            )
            lines.append(f"    {_shares(figures['cpu_ms_by_unit'])}")
    return "\n".join(lines)
