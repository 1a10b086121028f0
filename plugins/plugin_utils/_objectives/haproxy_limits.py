# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""How many sessions HAProxy takes for each service, so that none of them keeps others, or the health checks, from being served. Pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

# Parts of all sessions. A mail program keeps several IMAP sessions open for hours; all others end soon. Strangers are slow on purpose at port 25.
PARTS = {'imap': 20, 'smtp': 4, 'submission': 2, 'pop3': 1, 'sieve': 1}
# For a service that says only whose health decides about it.
USUAL = {'dovecot': 'imap', 'postfix': 'smtp', 'submission': 'submission'}
LEAST = 100


class LimitError(ValueError):
    """A number of sessions that is not enough to be shared; the text says what would be."""


def limits(services: Iterable[Mapping[str, Any]], sessions: int, of_one_source: int) -> dict[str, dict[str, int]]:
    """Share out the sessions of a balancer.

    :param services: with ``name``, ``check`` (a key of USUAL) and perhaps ``protocol`` (a key of PARTS)
    :param sessions: of all services together
    :param of_one_source: of one client address at one service at the most; 0 for no such limit
    :returns: ``{name: {sessions, of_one_source}}``. One source gets half of a service at the most; 0 is still no limit
    :raises LimitError: there are too few sessions
    """
    if sessions < LEAST:
        raise LimitError(
            f'haproxy_maxconn: found {sessions}, expected {LEAST} or more, for all services share them; set that, or leave it out.'
        )
    parts = {service['name']: PARTS[service.get('protocol') or USUAL[service['check']]] for service in services}
    shares = {name: max(2, sessions * part // sum(parts.values())) for name, part in parts.items()}
    return {
        name: {'sessions': share, 'of_one_source': min(of_one_source, share // 2)} for name, share in shares.items()
    }
