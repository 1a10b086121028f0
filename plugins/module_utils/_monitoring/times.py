# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The times that users give as since and until, for availability and incident reports. Pure."""

from __future__ import annotations

import datetime
import re

DAY = 86400
FORMS = "a time such as '2 hours ago', -90m, yesterday, '2026-01-31 08:00' (UTC) or 2026-01-31T09:00+01:00"
_UNITS = {
    name: seconds
    for names, seconds in (
        ('s sec second seconds', 1),
        ('m min minute minutes', 60),
        ('h hr hour hours', 3600),
        ('d day days', DAY),
        ('w week weeks', 7 * DAY),
        ('y year years', 365 * DAY),
    )
    for name in names.split()
}


def parse_time(name: str, text: str, now: float) -> float:
    """Seconds since the epoch, at least 0. A time without a zone is UTC. Raises ValueError with a message for users."""
    today = now - now % DAY
    named = {'now': now, 'today': today, 'yesterday': today - DAY}
    if text in named:
        return named[text]
    # Shorter numbers without "@" are more likely a year or a date.
    if re.fullmatch(r'0|(@\d{1,10}|\d{9,10})(\.\d+)?', text):
        return float(text.removeprefix('@'))
    relative = re.fullmatch(r'-(\d{1,30}) ?([a-z]+)', text) or re.fullmatch(r'(\d{1,30}) ?([a-z]+) ago', text)
    if relative and relative[2] in _UNITS:
        return max(0, now - int(relative[1]) * _UNITS[relative[2]])
    date = f'{datetime.datetime.fromtimestamp(now, datetime.UTC):%Y-%m-%d} ' if re.match(r'\d\d:', text) else ''
    try:
        moment = datetime.datetime.fromisoformat(date + text.removesuffix(' UTC'))
    except ValueError:
        raise ValueError(
            f'{name}: found {repr(text) if text else "nothing"}, expected {FORMS}. '
            f"""A time with spaces needs two pairs of quotes: -e "{name}='2 hours ago'"."""
        ) from None
    return max(0, moment.replace(tzinfo=moment.tzinfo or datetime.UTC).timestamp())
