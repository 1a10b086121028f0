# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""An incident as the Markdown draft of a postmortem. Pure."""

from __future__ import annotations

import re
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._incident.events import Event, one_line, utc
from ansible_collections.mail.ha.plugins.plugin_utils._reports.incident import Incident

CONTACT = ('name', 'role', 'phone', 'email')
QUESTIONS = {
    'Cause': 'what triggered it, and why did redundancy not contain it?',
    'Response': 'what helped, what cost time, and did the alerts and runbooks fit?',
    'Actions': 'each with an owner, a date, and the drill or test that verifies it.',
}


def markdown(incident: Incident, contacts: t.Sequence[t.Mapping[str, t.Any]]) -> str:
    """The whole draft."""
    people = [[_escaped(one_line(contact.get(key) or '')) for key in CONTACT] for contact in contacts]
    resolution = f' Times of alerts are accurate to {incident.alert_resolution} s.' if incident.alert_resolution else ''
    blocks = [
        f'# Postmortem draft: {utc(incident.since)} to {utc(incident.until)} UTC',
        "Log lines may contain users' addresses. Review them before you share this file.",
        '## Summary',
        '*To write: severity, incident lead, what users noticed, and whether mail was lost.*',
        '## Missing evidence',
        '\n'.join(f'- **{_escaped(name)}**: {_escaped(reason)}' for name, reason in incident.missing)
        or 'None: all sources were read.',
        '## Effect on users',
        _effect(incident),
        *(block for title, text in QUESTIONS.items() for block in (f'## {title}', f'*To write: {text}*')),
        '## Contacts',
        _table(CONTACT, people) or 'The inventory has no `mail_contacts`.',
        '## Timeline',
        f"Times come from each host's own clock. Similar log lines share a row, which shows the first.{resolution}",
        _table(('time (UTC)', 'recorded by', 'kind', 'event'), list(map(_row, incident.timeline)))
        or 'The sources that could be read have no events in this period.',
    ]
    return '\n\n'.join(blocks) + '\n'


def summary(incident: Incident) -> list[str]:
    """Lines for the terminal."""
    lines = [f'{utc(incident.since)} to {utc(incident.until)} UTC: {len(incident.timeline)} events.']
    for monitor, services in incident.availability.items():
        down = ', '.join(
            f"{name} {seconds['bad_seconds']:.1f} s"
            + (f" ({seconds['unknown_seconds']:.0f} s unknown)" if seconds['unknown_seconds'] >= 1 else '')
            for name, seconds in services.items()
        )
        lines.append(f'Downtime measured by {monitor}: {down}.')
    return lines + [f'MISSING {name}: {reason}' for name, reason in incident.missing]


def _effect(incident: Incident) -> str:
    rows = sorted(
        [_escaped(name), _escaped(monitor), *(f"{seconds[f'{key}_seconds']:.1f}" for key in ('bad', 'good', 'unknown'))]
        for monitor, services in incident.availability.items()
        for name, seconds in services.items()
    )
    if not rows:
        return 'Not measured. This does not mean that users were unaffected.'
    return (
        _table(('service', 'measured by', 'down (s)', 'up (s)', 'unknown (s)'), rows)
        + '\n\nMonitors measure independently, so do not add their rows. Unknown time may hide an outage.'
    )


def _row(event: Event) -> list[str]:
    # A code span, because clients choose parts of log lines, which must not become links or HTML.
    text = re.sub(r'\\*\|', r'\\|', event.text.replace('`', "'"))
    repeats = f' ({event.count} times until {utc(event.last)})' if event.count > 1 else ''
    kind = event.kind if event.kind == 'log' else f'**{event.kind}**'
    return [utc(event.time), _escaped(event.node), kind, f'`{text}`{repeats}']


def _escaped(text: str) -> str:
    return re.sub(r'[\\`*\[\]<>|&~]|\b_|_\b', r'\\\g<0>', text)


def _table(head: t.Sequence[str], rows: t.Sequence[t.Sequence[str]]) -> str:
    return '\n'.join(f"| {' | '.join(row)} |" for row in [head, ['---'] * len(head), *rows]) if rows else ''
