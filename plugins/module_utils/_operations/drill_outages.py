# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the probers reported the outage that the ledger measured. Pure.

The ledger gives a range. The outage lasted at least as long as an address answered no probe, and at most as long as
some probes kept failing: one closed seat is an outage for the prober, but leaves no gap at any address.
"""

from __future__ import annotations

import typing as t

from ansible_collections.mail.ha.plugins.module_utils._operations import drill

if t.TYPE_CHECKING:
    from ansible_collections.mail.ha.plugins.module_utils._operations.drill_monitoring import Run

Record = dict[str, t.Any]


def _longest_series(times: list[float], pause: float) -> float:
    """The duration of the longest series without a longer pause."""
    longest, first, previous = 0.0, 0.0, float("-inf")
    for time in sorted(times):
        if time - previous > pause:
            first = time
        longest, previous = max(longest, time - first), time
    return longest


def _ledger_range(run: Run, probes: list[Record], asked: Record, resolution: float) -> tuple[float, float]:
    service = probes[0]["p"]
    spacing = asked["probe_interval"][service] * len(asked["vips"])
    failed = [probe for probe in probes if not probe["ok"] and run.begun <= probe["t"] <= run.watched]
    if not failed:
        return 0, spacing
    least = 0.0
    for address in set(asked["vips"]) - set(run.excused):
        successes = [probe["t"] for probe in probes if probe["ok"] and probe["vip"] == address]
        for _seconds, begin, end in drill.gaps(successes, run.begun, run.watched):
            # Failures, not the gap itself, which a stalled ledger also has.
            starts = [one["t"] - one["s"] for one in failed if one["vip"] == address and begin < one["t"] < end]
            least = max(least, max(starts, default=0) - min(starts, default=0))
    # The next probe of the same seat may be a whole round of accounts later.
    pause = max(resolution, spacing * (len(asked["accounts"]) + 1) if service == "imap" else 2 * spacing)
    times = [time for probe in failed for time in (probe["t"] - probe["s"], probe["t"])]
    return least, _longest_series(times, pause) + 2 * spacing


def _compare(run: Run, monitor: str, service: str, probes: list[Record], asked: Record) -> Record:
    prober = run.monitors[monitor]["prober"][service]
    spans = [
        (max(0, min(end, run.watched) - max(start, run.begun)), state) for start, end, state, _error in prober["spans"]
    ]
    bad = [seconds for seconds, state in spans if state == "bad"]
    reported, unknown = (max(bad, default=0), run.watched - run.begun - sum(seconds for seconds, _state in spans))
    # A probe that waits less than its timeout succeeds, and one that fails is not repeated before its timeout.
    resolution = prober["interval"] + prober["timeout"]
    tolerance = resolution + run.allowance
    least, most = _ledger_range(run, probes, asked, resolution)
    under, over = least - sum(bad), reported - most
    is_close = max(under, over) <= prober["interval"]
    ok, remark = (True, f"{'within' if is_close else 'more than'} one probe interval ({prober['interval']:g} s)")
    if unknown > tolerance:
        ok, remark = (False, f'{unknown:.0f} s are unknown, expected none; see "journalctl -u ha-mail-prober"')
    elif under > tolerance and run.fault.firewall:
        remark = "monitors are behind the firewalls"
    elif over > tolerance and service == "imap" and "SeatDown" in run.fault.may_page:
        remark = "the ledger may have no account on the closed seats"
    elif max(under, over) > tolerance:
        ok, remark = (
            False,
            f"expected a difference of at most {tolerance:g} s; compare monitoring.json and report.html",
        )
    return {
        "ok": ok,
        "service": service,
        "monitor": monitor,
        "reported": round(reported, 1),
        "ledger": [round(least, 1), round(most, 1)],
        "within_interval": is_close,
        "text": f"{service} outage: {monitor} reports {reported:.1f} s, "
        f"the ledger {least:.1f} to {most:.1f} s; {remark}.",
    }


def compare(run: Run, records: list[Record], asked: Record) -> t.Iterator[Record]:
    """A finding for each witness and each service that both probe. ``asked`` has the ledger's settings."""
    if not run.witnesses:
        yield {"ok": True, "text": "Outages were not compared, because the fault hit every monitor."}
    for service in drill.PROBED:
        probes = [record for record in records if record.get("e") == "probe" and record["p"] == service]
        for monitor in run.witnesses:
            if probes and service in run.monitors[monitor]["prober"]:
                yield _compare(run, monitor, service, probes, asked)
