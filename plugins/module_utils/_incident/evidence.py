# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the sources of an incident report on a node. Each may fail without affecting the others."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import http.client
import json
import pathlib
import ssl
import typing as t
import urllib.parse

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._incident import alerts, journal
from ansible_collections.mail.ha.plugins.module_utils._incident.events import Event, one_line, utc

MAX_RECORDS = 200
MAX_RESPONSE_BYTES = 16 * 2**20
STATES = ('good_seconds', 'bad_seconds', 'unknown_seconds')


class Evidence:
    """What this node recorded between two times, in seconds since the epoch."""

    def __init__(self, since: int, until: int, timeout: float) -> None:
        self._since, self._until, self._timeout = since, until, timeout
        self._events: list[Event] = []
        self._problems: list[str] = []
        self._monitoring: dict[str, t.Any] = {}

    def result(self) -> dict[str, t.Any]:
        """See RETURN of the module incident_evidence_info."""
        return {'events': list(map(dataclasses.asdict, self._events)), 'problems': self._problems, **self._monitoring}

    def read_journal(self) -> None:
        """Failovers, restarts and warnings."""
        digest = journal.Digest()
        for query in journal.QUERIES:
            with self._source('the log is incomplete', 'Choose a shorter period, or see "journalctl --verify".'):
                digest.read(self._journal([f'--since=@{self._since}', f'--until=@{self._until}', *query]))
        with self._source('the start of the log is unknown', 'See "journalctl --list-boots".'):
            first = next(self._journal([]), '')
            if not first:
                self._problems.append('the log is empty, or the login user may not read it.')
            elif (begins := float(first.split()[0])) > self._since:
                self._problems.append(f'the log begins only at {utc(begins)}.')
        self._events += digest.events()
        self._problems += digest.problems()

    def read_remedies(self, path: str) -> None:
        """The log of remedies, with its rotated copies. It does not exist before the first remedy."""
        log, found, damaged = pathlib.Path(path), [], 0
        with self._source('remedies are missing', 'See "systemctl status ha-mail-health".'):
            for file in [file for file in log.parent.iterdir() if file.name.startswith(log.name)]:
                for line in file.read_bytes().splitlines():
                    try:
                        act = json.loads(line)
                        if self._since <= act['time'] <= self._until:
                            text = f"{act['remedy']}: {act['outcome']}; evidence: {act.get('evidence') or 'none'}"
                            found.append(Event(act['time'], 'remedy', text))
                    except (ValueError, KeyError, TypeError):
                        damaged += 1
        if damaged:
            self._problems.append(f'damaged lines in {path}: {damaged}.')
        self._add('remedies', found)

    def read_prober(self, program: str) -> None:
        """Availability and outages."""
        with self._source('the effect on users is missing', 'See "systemctl status ha-mail-prober".'):
            argv = [program, 'report', '--since', str(self._since), '--until', str(self._until)]
            report = asking.ask_json(asking.run, argv, self._timeout)
            self._add('outages', [self._outage(outage) for outage in report['outages']])
            self._monitoring['availability'] = {
                name: {state: float(seconds[state]) for state in STATES} for name, seconds in report['services'].items()
            }

    def read_alerts(self, url: str, password_file: str, ca_file: str) -> None:
        """The history of alerts."""
        with self._source('alerts are missing', 'See "systemctl status prometheus".'):
            login = base64.b64encode(b'admin:' + pathlib.Path(password_file).read_bytes().strip()).decode()
            query = alerts.query(self._since, self._until)
            # Unlike urllib, this takes the password to no proxy and follows no redirect.
            connection = http.client.HTTPSConnection(
                urllib.parse.urlsplit(url).netloc,
                timeout=self._timeout,
                context=ssl.create_default_context(cafile=ca_file),
            )
            with contextlib.closing(connection):
                path = f'/api/v1/query_range?{urllib.parse.urlencode(query)}'
                connection.request('GET', path, headers={'Authorization': f'Basic {login}'})
                response = connection.getresponse()
                body = response.read(MAX_RESPONSE_BYTES + 1)
            if response.status != 200:
                raise ValueError(f'found HTTP status {response.status}, expected 200')
            if len(body) > MAX_RESPONSE_BYTES:
                raise ValueError('too many alerts; choose a shorter period')
            self._monitoring['alerts'] = alerts.history(json.loads(body), query['step'])

    def _outage(self, outage: t.Mapping[str, t.Any]) -> Event:
        start, end = max(outage['start'], self._since), min(outage['end'], self._until)
        # The prober's history lags, so an end before that of the period does not prove a recovery.
        ending = f'last seen down at {utc(end)}'
        return Event(start, 'outage', f"{outage['service']} down for {end - start:.1f} s, {ending}: {outage['detail']}")

    def _journal(self, arguments: list[str]) -> t.Iterator[str]:
        argv = ['env', 'LC_ALL=C.UTF-8', 'SYSTEMD_COLORS=0', *journal.COMMAND, *arguments]
        try:
            yield from asking.lines(argv, self._timeout, [])
        except asking.NoAnswer as error:
            # With --grep, journalctl exits with 1 and prints nothing if no line matches.
            if str(error) != asking.reason(argv, 1, '', self._timeout):
                raise asking.NoAnswer(str(error).replace(' '.join(argv), 'journalctl')) from error

    def _add(self, what: str, events: list[Event]) -> None:
        self._events += sorted(events, key=lambda event: event.time)[:MAX_RECORDS]
        if len(events) > MAX_RECORDS:
            self._problems.append(f'the last {len(events) - MAX_RECORDS} {what} are omitted; choose a shorter period.')

    @contextlib.contextmanager
    def _source(self, effect: str, advice: str) -> t.Iterator[None]:
        try:
            yield
        except (asking.NoAnswer, http.client.HTTPException, OSError, ValueError, KeyError, TypeError) as error:
            self._problems.append(f"{effect}: {one_line(error).rstrip('.')}. {advice}")
