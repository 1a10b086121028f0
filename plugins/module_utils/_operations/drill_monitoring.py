# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The part of a drill's verdict that concerns monitoring. Pure; times are seconds since the epoch."""

from __future__ import annotations

import dataclasses
import math
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._operations import drill_alerts, drill_outages

Record = dict[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Fault:
    """See the option ``monitoring`` of the module drill_verdict_info."""

    hold: float
    alerts: dict[str, float | None]
    may_page: dict[str, float]
    firewall: bool = False
    impairs_host: bool = False
    isolates: bool = False


@dataclasses.dataclass(frozen=True)
class Evidence:
    """The files of a drill. ``monitors`` has each one's result of the module drill_monitor_info."""

    monitors: dict[str, Record]
    records: list[Record]
    report: Record
    events: list[Record]


class Run:
    """One run of a fault, and the monitors that watched it."""

    def __init__(self, fault: Fault, run: Record, evidence: Evidence, allowance: float) -> None:
        self.fault, self.allowance, self.monitors = fault, allowance, evidence.monitors
        self.begun, self.ended, self.watched = (float(run[key]) for key in ("begun", "mended", "watched"))
        self.targets: list[str] = run.get("targets", [])
        self.excused: list[str] = run.get("excused", [])
        # Monitors that the fault left able to see the cluster.
        self.witnesses = [name for name in sorted(self.monitors) if not (fault.impairs_host and name in self.targets)]
        faults = [event["time"] for event in evidence.events if event["kind"] == "fault"]
        self.since: float = min([self.begun, *faults])
        # A page during the recovery belongs to this run too.
        self.until: float = min((time for time in faults if time > self.ended), default=math.inf)
        self.has_takeover = any(
            self.begun <= event["time"] <= self.ended and event["text"].endswith(" MASTER") for event in evidence.events
        )


def findings(fault: Fault, runs: list[Record], evidence: Evidence, allowance: float) -> list[Record]:
    """See ``monitoring`` in RETURN of the module drill_verdict_info."""
    # Even one silent monitor may have paged.
    silent = [
        f"{name} gave no alerts and outages, expected them from every monitor: {result.get('msg', 'no answer')}"
        for name, result in (evidence.monitors or {"The site": {}}).items()
        if "alerts" not in result
    ]
    if silent:
        return [{"ok": False, "text": text} for text in silent]
    found = []
    for number, times in enumerate(runs, 1):
        run = Run(fault, times, evidence, allowance)
        of_run = [
            *drill_alerts.coverage(run),
            *drill_alerts.required(run),
            *(list(drill_alerts.pages(run)) or [{"ok": True, "text": "Nothing paged."}]),
            *drill_outages.compare(run, evidence.records, evidence.report["asked"]),
        ]
        found += [{**finding, "run": number, "text": f"Run {number}: {finding['text']}"} for finding in of_run]
    return found


def extend(verdict: Record, found: list[Record]) -> Record:
    """The verdict of ``drill.judge`` with these findings."""
    if problems := [finding["text"] for finding in found if not finding["ok"]]:
        verdict = {**verdict, "ok": False, "sentences": ([] if verdict["ok"] else verdict["sentences"]) + problems}
    return {**verdict, "monitoring": found}
