# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The period of an incident report. Pure.

Times are resolved once on the control node: all nodes, Prometheus and the prober must get the same seconds.
"""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.module_utils._incident.events import utc
from ansible_collections.mail.ha.plugins.module_utils._monitoring.times import DAY, parse_time

MAX_DAYS = 31


def period(since: str, until: str, now: int) -> dict[str, int]:
    """``{since, until}`` in seconds since the epoch. Raises ValueError with a message for the user."""
    times = {}
    for name, text in (('since', since), ('until', until or 'now')):
        times[name] = int(parse_time(name, text, now))
        if times[name] > now:
            raise ValueError(
                f'{name}: found {text!r}, which is in the future, expected a time up to {utc(now)} UTC. '
                'Give a local time with its offset, such as +01:00.'
            )
    found = f'found {utc(times["since"])} to {utc(times["until"])} UTC'
    if times['since'] >= times['until']:
        raise ValueError(f'since and until: {found}, expected since to be earlier; correct one of them.')
    if times['until'] - times['since'] > MAX_DAYS * DAY:
        raise ValueError(f'since and until: {found}, expected at most {MAX_DAYS} days; choose a shorter period.')
    return times
