# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merge the evidence of all hosts into one incident. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._incident import alerts
from ansible_collections.mail.ha.plugins.module_utils._incident.events import KINDS, Event, one_line, utc
from ansible_collections.mail.ha.plugins.module_utils._incident.journal import Digest
from ansible_collections.mail.ha.plugins.plugin_utils._health import access_errors

MAX_ROWS = 600
# As --lines in incident-report.yml.
FIREWALL_LINES = 2000


@dataclasses.dataclass
class Incident:
    """Times are seconds since the epoch."""

    since: int
    until: int
    timeline: list[Event] = dataclasses.field(default_factory=list)
    # (host or subject, reason)
    missing: list[tuple[str, str]] = dataclasses.field(default_factory=list)
    # {monitor: {service: {good_seconds, bad_seconds, unknown_seconds}}}
    availability: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    alert_resolution: int | None = None


def merge(results: t.Mapping[str, t.Mapping[str, t.Any]], since: int, until: int, monitored: bool) -> Incident:
    """:param results: for each host, the result of incident_evidence_info, or of journalctl on a firewall"""
    incident = Incident(since, until)
    events = []
    for host, result in sorted(results.items()):
        found, problems = _evidence(result)
        events += [dataclasses.replace(event, node=host) for event in found]
        incident.missing += [(host, problem) for problem in problems]
        if result.get('availability'):
            incident.availability[host] = result['availability']

    histories = {host: result['alerts'] for host, result in results.items() if 'alerts' in result}
    if histories:
        events += alerts.events(histories, since, until)
        incident.alert_resolution = alerts.resolution(histories)
        if gaps := alerts.unobserved(histories, since, until):
            listed = ', '.join(f'from {utc(first)} to {utc(last)}' for first, last in gaps[:5])
            more = f', and in {len(gaps) - 5} later periods' if gaps[5:] else ''
            incident.missing.append(('alerts', f'no monitor that answered has data {listed}{more}.'))
    elif monitored:
        incident.missing.append(('alerts', 'no Prometheus answered, so it is unknown which alerts fired.'))
    if not monitored:
        advice = 'To record them, set mail_monitoring: true, put hosts into the group monitors, and run site.yml.'
        incident.missing.append(('alerts, remedies and the effect on users', f'monitoring is off. {advice}'))
    elif not incident.availability:
        incident.missing.append(('effect on users', 'no prober answered.'))

    events.sort(key=lambda event: (KINDS.index(event.kind), event.time))
    incident.timeline = sorted(events[:MAX_ROWS], key=lambda event: event.time)
    for kind in KINDS:
        if cut := [event for event in events[MAX_ROWS:] if event.kind == kind]:
            reason = f'{len(cut)} {kind} rows from {utc(cut[0].time)} on are omitted; choose a shorter period.'
            incident.missing.append(('timeline', reason))
    return incident


def _evidence(result: t.Mapping[str, t.Any]) -> tuple[list[Event], list[str]]:
    if 'events' in result:
        return [Event(**event) for event in result['events']], result['problems']
    if result.get('rc') == 0 and 'stdout' in result:
        digest, lines = Digest(), result['stdout'].splitlines()
        digest.read(lines)
        cut = f'only {FIREWALL_LINES} log lines were read; choose a shorter period.'
        return digest.events(), digest.problems() + ([cut] if len(lines) >= FIREWALL_LINES else [])
    if result.get('skipped') and not result.get('unreachable'):
        return [], ["the log of a firewall appliance is not read; add its failovers from the device's own log."]
    message = str(result.get('stdout') or result.get('msg') or 'no answer').removeprefix('Task failed: ')
    reason = access_errors.explain(message) or f'{one_line(message).rstrip(".:")}. Run this again when it is back.'
    return [], [f'nothing could be read: {reason}']
