"""Availability figures for a period, from the histories of one or more monitors. Pure functions."""

from collections.abc import Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._monitoring.times import DAY, parse_time
from ha_mail import Problem
from ha_mail.monitoring.prober import timeline
from ha_mail.monitoring.prober.history import History
from ha_mail.monitoring.prober.settings import Settings
from ha_mail.monitoring.prober.timeline import BAD, GOOD, Span

OBJECTIVE = 0.99999
YEAR = 365 * DAY
# A running prober's history ends at most this long ago, with the default intervals.
LAG_SECONDS = 150


def _failed_deliveries(settings: Settings, history: History) -> list[Span]:
    """When only the round trip failed. The monitor reached the service then, so the fault was not on its side."""
    margin = settings.round_trip_interval + settings.round_trip_timeout
    others = (span for name, spans in history.items() if name != "round_trip" for span in spans if span.state == BAD)
    periods = [(span.start - margin, span.end + margin) for span in others]
    return timeline.bad_outside(history.get("round_trip", []), periods)


def combine(settings: Settings, monitors: Mapping[str, History]) -> History:
    """One history of the services that are probed now."""
    intervals = {"imap": settings.seat_interval, "round_trip": settings.round_trip_interval}
    merged = {
        name: timeline.merge(
            [history.get(name, []) for history in monitors.values()],
            intervals.get(name, settings.interval) + settings.timeout,
        )
        for name in settings.services
    }
    if "round_trip" in merged:
        # Another monitor's success does not refute these: it sent other messages, to other seats.
        failed = [span for history in monitors.values() for span in _failed_deliveries(settings, history)]
        merged["round_trip"] = timeline.flatten([*merged["round_trip"], *failed])
    return merged


def period(
    settings: Settings, monitors: Mapping[str, History], since: str, until: str, now: float
) -> tuple[float, float]:
    """The period that was asked for. By default it has 30 days, within the first and the latest measurement."""
    known = timeline.clip(timeline.all_of(list(combine(settings, monitors).values())), 0, now)
    try:
        start = parse_time("since", since, now) if since else 0
        end = min(now, parse_time("until", until or "now", now))
    except ValueError as error:
        raise Problem(str(error)) from None
    if not until and known and known[-1].end > max(start, now - LAG_SECONDS):
        end = known[-1].end
    if not since:
        start = max(end - 30 * DAY, known[0].start if known and known[0].start < end else 0)
    if start >= end:
        raise Problem(f"since: found {since!r}, expected a time in the past and before until. Correct the period.")
    return start, end


def _figures(spans: list[Span], length: float) -> dict[str, Any]:
    good, bad = timeline.seconds(spans, GOOD), timeline.seconds(spans, BAD)
    count = sum(span.state == BAD for span in spans)
    return {
        "good_seconds": round(good, 3),
        "bad_seconds": round(bad, 3),
        "unknown_seconds": round(max(0, length - good - bad), 3),
        "percent": 100 * (good / length),
        "outage_count": count,
        "mttr_seconds": round(bad / count, 3) if count else None,
        "mtbf_seconds": round(good / count, 3) if count else None,
    }


def build(settings: Settings, monitors: Mapping[str, History], since: float, until: float) -> dict[str, Any]:
    """The report; docs/availability.md describes its keys."""
    merged = combine(settings, monitors)
    overall = timeline.all_of(list(merged.values()))
    services = {name: timeline.clip(spans, since, until) for name, spans in merged.items()}
    total = _figures(timeline.clip(overall, since, until), until - since)
    allowed = (until - since) * (1 - OBJECTIVE)
    verdict = "met" if total["bad_seconds"] + total["unknown_seconds"] <= allowed else "unknown"
    budget = round(YEAR * (1 - OBJECTIVE), 3)
    spent = round(timeline.seconds(timeline.clip(overall, until - YEAR, until), BAD), 3)
    outages = sorted((span, name) for name, spans in services.items() for span in spans if span.state == BAD)
    return {
        "site": settings.server_name,
        "since": since,
        "until": until,
        "objective": OBJECTIVE,
        "verdict": "missed" if total["bad_seconds"] > allowed else verdict,
        "allowed_seconds": round(allowed, 3),
        "budget": {"seconds": budget, "spent_seconds": spent, "is_spent": spent >= budget},
        "overall": total,
        "services": {name: _figures(spans, until - since) for name, spans in services.items()},
        "outages": [
            {"service": name, "start": start, "end": end, "seconds": round(end - start, 3), "detail": detail}
            for (start, end, _state, detail), name in outages
        ],
        "monitors": {name: _own_view(settings, history, since, until) for name, history in monitors.items()},
        "intervals": {
            "address": settings.interval,
            "seat": min(settings.seat_interval, settings.interval * len(settings.seats)),
            "round_trip": settings.round_trip_interval,
        },
    }


def _own_view(settings: Settings, history: History, since: float, until: float) -> dict[str, Any]:
    spans = timeline.all_of([history.get(name, []) for name in settings.services])
    return _figures(timeline.clip(spans, since, until), until - since)
