# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a drill raised the alerts that its fault names, and no other page. Pure.

A series is an alert with its level and labels, such as ``NodeDown (ticket) node=mail1``.
"""

from __future__ import annotations

import typing as t

from ansible_collections.mail.ha.plugins.module_utils._incident import alerts

if t.TYPE_CHECKING:
    from ansible_collections.mail.ha.plugins.module_utils._operations.drill_monitoring import Run

# The slowest scrape interval with its timeout, and one evaluation.
DELAY_SECONDS = 50
# A busy monitor may skip two evaluations.
BLIND_SECONDS = 30


def _matches(pattern: str, series: str) -> bool:
    return set(pattern.split()) <= set(series.split())


def _firing(run: Run, monitors: t.Iterable[str], until: float) -> t.Iterator[tuple[float, str, str]]:
    """Seconds from the fault to the start of each alert, negative if it was open already; its series; the monitor."""
    for name in monitors:
        history = run.monitors[name]["alerts"]
        for series, spans in history["series"].items():
            for first, last in spans:
                # A point covers the step before it.
                if first <= until and last > run.begun + history["step"] * (first <= run.begun):
                    yield round(first - run.begun, 1), series, name


def _exemption(run: Run, pattern: str, needs: float) -> str:
    if not run.witnesses:
        return "the fault hit every monitor"
    if run.fault.hold < needs:
        return f"it needs drill_hold={needs:g}"
    if pattern == "AddressMoved" and not run.has_takeover:
        return "the logs show no takeover"
    if run.fault.firewall and not any(set(run.targets) & set(one["pinged"]) for one in run.monitors.values()):
        return "the monitors do not ping this firewall"
    return ""


def required(run: Run) -> t.Iterator[dict[str, t.Any]]:
    """A finding for each alert that has to fire. One that names a node has to name a target."""
    fired = [
        (after, series)
        for after, series, _monitor in _firing(run, run.witnesses, max(run.watched, run.ended + DELAY_SECONDS))
        if " node=" not in series or any(_matches(f"node={target}", series) for target in run.targets)
    ]
    for pattern, needs in run.fault.alerts.items():
        if needs is None:
            continue
        starts = [after for after, series in fired if _matches(pattern, series)]
        after = min((start for start in starts if start > 0), default=None)
        exemption = _exemption(run, pattern, needs)
        if after is not None:
            text = f"fired within {after:.0f} s."
        elif starts:
            text = "was firing before the fault, and continued."
        elif exemption:
            text = f"was not required, because {exemption}."
        else:
            text = (
                f"did not fire for {', '.join(run.targets)} on {', '.join(run.witnesses)}, expected it from a fault of "
                f"{needs:g} s or more; see monitoring.json, and the targets and rules of Prometheus."
            )
        yield {"ok": bool(starts or exemption), "alert": pattern, "after": after, "text": f"{pattern} {text}"}


def pages(run: Run) -> t.Iterator[dict[str, t.Any]]:
    """A finding for each kind of page on each monitor, whether or not Alertmanager sent it."""
    seen = set()
    for after, series, monitor in sorted(_firing(run, run.monitors, run.until)):
        if not _matches("(page)", series):
            continue
        name, elapsed = series.split()[0], run.begun + after - run.since
        is_cut_off = run.fault.isolates and monitor in run.targets and run.begun + after <= run.ended + DELAY_SECONDS
        if after <= 0:
            reason = "was firing before the fault"
        elif any(_matches(pattern, series) and elapsed >= least for pattern, least in run.fault.may_page.items()):
            reason = "paged, as this fault allows"
        elif is_cut_off and name in {"ServiceDown", "SeatDown"}:
            reason = "fired because this monitor was partitioned"
        else:
            reason = ""
        if (name, monitor, reason) not in seen:
            seen.add((name, monitor, reason))
            text = reason or f"fired {after:.0f} s after the fault, expected no such page; see its runbook"
            yield {"ok": bool(reason), "alert": name, "after": after, "text": f"{series} on {monitor} {text}."}


def coverage(run: Run) -> t.Iterator[dict[str, t.Any]]:
    """A finding for each witness that did not evaluate its rules, because its silence would prove nothing."""
    for name in run.witnesses:
        gaps = alerts.unobserved({name: run.monitors[name]["alerts"]}, int(run.begun), int(run.watched))
        blind = max((min(end, run.watched) - max(start, run.begun) for start, end in gaps), default=0)
        if blind > BLIND_SECONDS + run.allowance:
            text = f'{name} evaluated no rules for {blind:.0f} s, expected no gap; see "journalctl -u prometheus".'
            yield {"ok": False, "text": text}
