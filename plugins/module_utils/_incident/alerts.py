# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""When alerts fired, from the series ALERTS of each monitor. Pure.

A history is ``{step: seconds, series: {description: [[first, last], ...]}}``, with seconds since the epoch.
"""

from __future__ import annotations

import math
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._incident.events import Event
from ansible_collections.mail.ha.plugins.module_utils._monitoring.alert_names import RESOLVED

# It always fires, so it shows when a monitor was evaluating rules.
HEARTBEAT = 'Heartbeat'
EVALUATION_SECONDS = 10
# Prometheus refuses more than 11,000 points per series.
MAX_POINTS = 5000

Spans = list[list[float]]
Histories = t.Mapping[str, t.Mapping[str, t.Any]]


def query(since: int, until: int) -> dict[str, t.Any]:
    """Parameters of /api/v1/query_range. Each point covers its whole step, so that no short alert is missed."""
    step = max(EVALUATION_SECONDS, math.ceil((until - since) / MAX_POINTS))
    # Some rules are evaluated only once a minute. Between evaluations, an alert fires unless it was marked stale.
    between = f'ALERTS and max_over_time(ALERTS{{alertstate="firing",alertname!="{HEARTBEAT}"}}[70s])'
    return {
        'query': f'max without (alertstate) (max_over_time(ALERTS{{alertstate="firing"}}[{step}s]) or ({between}))',
        'start': since + (until - since) % step,
        'end': until,
        'step': step,
    }


def history(response: t.Mapping[str, t.Any], step: int) -> dict[str, t.Any]:
    """The history in Prometheus's response."""
    series: dict[str, Spans] = {}
    for result in response['data']['result']:
        if result['metric'].get('severity') == RESOLVED:  # the page's own series shows its end
            continue
        name = _description(result['metric'])
        series[name] = _union([*series.get(name, []), *([time, time] for time, _value in result['values'])], step)
    return {'step': step, 'series': series}


def unobserved(histories: Histories, since: int, until: int) -> Spans:
    """The parts of the period in which none of these monitors evaluated rules."""
    spans = _union([[since, since], *_spans(histories, HEARTBEAT), [until, until]], resolution(histories))
    return [[spans[index - 1][1], spans[index][0]] for index in range(1, len(spans))]


def events(histories: Histories, since: int, until: int) -> list[Event]:
    """The start and the end of each alert, once for all monitors."""
    step, found = resolution(histories), []
    for name in sorted({name for one in histories.values() for name in one['series']} - {HEARTBEAT}):
        witnesses = {node: one for node, one in histories.items() if name in one['series']}
        nodes, observed = ', '.join(sorted(witnesses)), _spans(witnesses, HEARTBEAT)
        for first, last in _spans(witnesses, name):
            start = 'firing at the start' if first < since + step else 'firing'
            found.append(Event(first, 'alert', f'{start}: {name}', nodes))
            if last >= until:
                end = 'still firing'
            elif any(early <= last < late for early, late in observed):
                end = 'resolved'
            else:
                end = 'last seen before the monitor stopped'
            found.append(Event(last, 'alert', f'{end}: {name}', nodes))
    return found


def resolution(histories: Histories) -> int:
    """Seconds by which the time of an alert may be off."""
    return int(max((one['step'] for one in histories.values()), default=EVALUATION_SECONDS))


def _description(labels: t.Mapping[str, str]) -> str:
    if labels['alertname'] == HEARTBEAT:
        return HEARTBEAT
    hidden = ('alertname', 'alertstate', 'severity', 'instance')
    others = [f'{name}={value}' for name, value in sorted(labels.items()) if name not in hidden]
    return ' '.join([labels['alertname'], f"({labels.get('severity', 'no level')})", *others])


def _spans(histories: Histories, name: str) -> Spans:
    return _union([span for one in histories.values() for span in one['series'].get(name, [])], resolution(histories))


def _union(spans: Spans, step: int) -> Spans:
    """Join adjacent spans. A busy monitor may skip an evaluation, which ends no alert."""
    joined: Spans = []
    for first, last in sorted(spans):
        if joined and first - joined[-1][1] <= step + EVALUATION_SECONDS:
            joined[-1][1] = max(joined[-1][1], last)
        else:
            joined.append([first, last])
    return joined
