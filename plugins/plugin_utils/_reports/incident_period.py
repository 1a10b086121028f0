# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The period of an incident report. Pure.

The forms are those of journalctl, but are resolved once on the control node: all nodes, Prometheus and the prober
must get the same seconds.
"""

from __future__ import annotations

import datetime
import re

from ansible_collections.mail.ha.plugins.module_utils._incident.events import utc

DAY = 86400
MAX_DAYS = 31
FORMS = "a time such as '2 hours ago', -90m, yesterday, '2026-01-31 08:00' (UTC) or 2026-01-31T09:00+01:00"
_UNITS = {
    name: seconds
    for names, seconds in (
        ('s sec second seconds', 1),
        ('m min minute minutes', 60),
        ('h hr hour hours', 3600),
        ('d day days', DAY),
        ('w week weeks', 7 * DAY),
    )
    for name in names.split()
}


def parse_time(text: str, now: int) -> int:
    """Seconds since the epoch. Raises ValueError."""
    today = now - now % DAY
    named = {'now': now, 'today': today, 'yesterday': today - DAY}
    if text in named:
        return named[text]
    if re.fullmatch(r'@\d{1,10}', text):
        return int(text[1:])
    relative = re.fullmatch(r'-(\d+) ?([a-z]+)', text) or re.fullmatch(r'(\d+) ?([a-z]+) ago', text)
    if relative and relative[2] in _UNITS:
        seconds = now - int(relative[1]) * _UNITS[relative[2]]
    else:
        dated = f'{utc(today)[:10]} {text}' if re.match(r'\d\d:', text) else text
        if not re.match(r'\d{4}-\d\d-\d\d($|[ T])', dated):
            raise ValueError(text)
        moment = datetime.datetime.fromisoformat(dated.removesuffix(' UTC'))
        seconds = int(moment.replace(tzinfo=moment.tzinfo or datetime.UTC).timestamp())
    if seconds < 0:
        raise ValueError(text)
    return seconds


def period(since: str, until: str, now: int) -> dict[str, int]:
    """``{since, until}`` in seconds since the epoch. Raises ValueError with a message for the user."""
    times = {}
    for name, text in (('since', since), ('until', until or 'now')):
        try:
            times[name] = parse_time(text, now)
        except ValueError:
            raise ValueError(
                f'{name}: found {repr(text) if text else "nothing"}, expected {FORMS}. '
                f'''A time with spaces needs two pairs of quotes: -e "{name}='2 hours ago'".'''
            ) from None
        if times[name] > now:
            raise ValueError(
                f'{name}: found {text!r}, which is in the future, expected a time up to {utc(now)} UTC. '
                'Give a local time with its offset, such as +01:00.'
            )
    found = f"found {utc(times['since'])} to {utc(times['until'])} UTC"
    if times['since'] >= times['until']:
        raise ValueError(f'since and until: {found}, expected since to be earlier; correct one of them.')
    if times['until'] - times['since'] > MAX_DAYS * DAY:
        raise ValueError(f'since and until: {found}, expected at most {MAX_DAYS} days; choose a shorter period.')
    return times
