# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce one node's systemd journal to a bounded list of events. Pure."""

from __future__ import annotations

import collections
import re
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._incident.events import Event, utc
from ansible_collections.mail.ha.plugins.module_utils._operations.drill import journal_events

MAX_CHANGES = 1000
MAX_LOGS = 150
MAX_LOGS_PER_PROGRAM = 50
# After so long a pause, a repeated line gets a new row.
REPEAT_SECONDS = 600
# One failure moves several addresses within this time.
BURST_SECONDS = 2

COMMAND = ['journalctl', '--quiet', '--no-pager', '--output=short-unix', '--all']
_PROGRAMS = ('vrrp-notify', 'vrrp-checker', 'haproxy', 'patroni', 'systemd', 'Keepalived_vrrp')
_NOTABLE = (
    r' (MASTER|BACKUP|FAULT|STOP) priority |^Server \S+ (is|enters) |[Pp]romoted self|[Dd]emot\w+ self|not healthy'
    r'|^(WARNING|ERROR|CRITICAL): |^VRRP_Script\S+ (failed|timed_out|succeeded)|^check \S+ succeeded'
    r'|^Startup finished|^Shutting down|Main process exited|Scheduled restart'
    r'|^(Started|Stopped) (postfix|dovecot|haproxy|keepalived|patroni|etcd|glusterd|ha-mail-)\S*service'
)
# Arguments of journalctl; no line matches two of them. Most changes of state are logged as "notice" or "info".
QUERIES = (
    ['--priority=5..6', f'--grep={_NOTABLE}', *(f'--identifier={name}' for name in _PROGRAMS)],
    ['--priority=0..4'],
    ['--priority=5..5', '_SYSTEMD_UNIT=ha-mail-replicator.service'],
)

_LINE = re.compile(r'(\d+\.\d+) \S+ ([^\s\[:]+)(?:\[\d+\])?: (.*)')
# HAProxy repeats each change on stderr, and for every backend that tracks the server.
_REDUNDANT = re.compile(r'\[[A-Z]+\] |Server \S+ .* via ')
# Addresses, session and queue ids, and numbers, but not the digits of a name such as mail2.
_VARIABLE = re.compile(r'<[^<>]*>|[\w.+-]+@[\w.-]+|\b(?=[A-Za-z]*\d)[A-Za-z\d]{11,}\b|\b\d\w*')
_STATE = re.compile(r'(.+) (MASTER|BACKUP|FAULT|STOP|UP|DOWN)')


class Digest:
    """Collects lines of ``journalctl --output=short-unix``. Memory does not grow with their number."""

    def __init__(self) -> None:
        self._changes: list[Event] = []
        self._logs: list[Event] = []
        self._latest: dict[tuple[str, str], Event] = {}
        self._rows: collections.Counter[str] = collections.Counter()
        self._omitted = 0
        self._first_omitted = float('inf')

    def read(self, lines: t.Iterable[str]) -> None:
        """Add lines, the oldest first. Continuation lines are skipped."""
        for line in lines:
            match = _LINE.match(line[:1000].rstrip())
            if not match or (match[2] == 'haproxy' and _REDUNDANT.match(match[3])):
                continue
            time, program = float(match[1]), match[2]
            # Other programs quote what clients send, which must not pass for a failover.
            changes = journal_events(match[0]) if program in (*_PROGRAMS, 'ha-mail-firewall') else []
            if changes:
                self._add_change(changes[0])
            else:
                self._add_log(time, program, match[3])

    def events(self) -> list[Event]:
        """In order of time. Changes are joined only if consecutive, so that flapping stays visible."""
        joined: list[Event] = []
        for event in sorted(self._changes, key=lambda change: change.time):
            recent = joined and event.time - joined[-1].time <= BURST_SECONDS
            old, new = _STATE.fullmatch(joined[-1].text if recent else ''), _STATE.fullmatch(event.text)
            if old and new and old[2] == new[2] and len(old[0]) < 200:
                joined[-1] = Event(joined[-1].time, event.kind, f'{old[1]}, {event.text}')
            else:
                joined.append(event)
        return sorted(joined + self._logs, key=lambda event: event.time)

    def problems(self) -> list[str]:
        """What the limits have cut off."""
        if not self._omitted:
            return []
        return [
            f'{self._omitted} log lines are omitted, the first at {utc(self._first_omitted)}; choose a shorter period.'
        ]

    def _add_change(self, change: dict[str, t.Any]) -> None:
        kind = 'failover' if change['kind'] == 'takeover' else 'detection'
        if len(self._changes) < MAX_CHANGES:
            self._changes.append(Event(change['time'], kind, change['text'].partition(': ')[2]))
        else:
            self._omit(change['time'])

    def _add_log(self, time: float, program: str, message: str) -> None:
        key = program, _VARIABLE.sub('#', message)
        earlier = self._latest.get(key)
        if earlier and earlier.time <= time <= earlier.last + REPEAT_SECONDS:
            earlier.count += 1
            earlier.last = max(earlier.last, time)
        elif len(self._logs) < MAX_LOGS and self._rows[program] < MAX_LOGS_PER_PROGRAM:
            self._latest[key] = Event(time, 'log', f'{program}: {message}')
            self._logs.append(self._latest[key])
            self._rows[program] += 1
        else:
            self._omit(time)

    def _omit(self, time: float) -> None:
        self._omitted += 1
        self._first_omitted = min(self._first_omitted, time)
