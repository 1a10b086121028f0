# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether DNS lets a rotation of the DKIM keys or of the service key go on. Names without such records never object."""

from __future__ import annotations

import collections
from collections.abc import Callable, Iterable

from ansible_collections.mail.ha.plugins.module_utils._dns.records import Record
from ansible_collections.mail.ha.plugins.module_utils._dns.resolver import Answer

Lookup = Callable[[str, str], Answer]


def _key(text: str) -> str:
    tags = dict(tag.partition('=')[::2] for tag in ''.join(text.split()).split(';'))
    return tags.get('p', '')


def outdated_dkim(records: Iterable[Record], lookup: Lookup, first_selector: str, phase: str) -> list[str]:
    """The names whose record has to change before the phase can end."""
    domains: dict[str, dict[str, str]] = collections.defaultdict(dict)
    for record in (record for record in records if record.kind == 'dkim'):
        # A record without a key revokes it (RFC 6376, section 3.6.1).
        keys = [key for key in map(_key, lookup(record.name, 'TXT').values) if key]
        state = 'absent' if not keys else 'ours' if keys == [_key(record.data)] else 'other'
        domains[record.name.partition('._domainkey.')[2]][record.name] = state
    outdated = []
    for domain, states in domains.items():
        first = f'{first_selector}._domainkey.{domain}'
        others = {name: state for name, state in states.items() if name != first}
        if set(states.values()) == {'absent'}:
            continue
        if phase == 'planned':
            # The domain is signed with another key, which the next phase would replace.
            outdated += [first] if states.get(first) != 'ours' and 'ours' in others.values() else []
        elif phase == 'prepared':
            outdated += [name for name, state in others.items() if state == 'other' or 'ours' not in others.values()]
        else:
            outdated += [name for name, state in states.items() if state == 'other']
    return outdated


def outdated_tlsa(records: Iterable[Record], lookup: Lookup, phase: str) -> tuple[list[str], int]:
    """The same for TLSA records, and for how many seconds resolvers may still have earlier ones."""
    wanted: dict[str, set[str]] = collections.defaultdict(set)
    for record in (record for record in records if record.kind == 'tlsa'):
        wanted[record.name].add(''.join(record.data.split()))
    outdated, ttl = [], 0
    for name, ours in wanted.items():
        answer = lookup(name, 'TLSA')
        found, ttl = {''.join(value.split()) for value in answer.values}, max(ttl, answer.ttl)
        if found and {'prepared': not ours <= found, 'switched': found != ours}.get(phase, False):
            outdated.append(name)
    return outdated, ttl
