# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the records that name hosts and their certificates. What has the same effect is no difference."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator

from ansible_collections.mail.ha.plugins.module_utils._dns.comparison import Comparison, Difference
from ansible_collections.mail.ha.plugins.module_utils._dns.records import ancestors

# Some resolvers raise a short TTL, so one up to this many seconds is no proof that the zone has it.
RAISED_TTL = 300


def _addresses_of(comparison: Comparison, name: str) -> set[str]:
    answers = [comparison.resolver.lookup(name, record_type) for record_type in ('A', 'AAAA')]
    return {str(ipaddress.ip_address(value)) for answer in answers for value in answer.values}


def address(comparison: Comparison) -> Iterator[Difference]:
    """Both address families count, because clients would use a forgotten AAAA record."""
    site, name = comparison.site, comparison.record.name
    alias_of = comparison.resolver.lookup(name, 'A').alias_of
    if alias_of and name in site.hosts:
        yield Difference(
            f'a CNAME to {alias_of}, which the target of an MX or PTR record must not be (RFC 2181)',
            'replace the CNAME with what is expected',
        )
        return
    if alias_of == site.service:
        return  # wrong addresses are reported once, for the service
    found, expected = _addresses_of(comparison, name), set(site.hosts.get(name, site.hosts[site.service]))
    either = ''
    if site.sites and (name == site.service or name not in site.hosts):
        # Either site serves clients, the passive one through the active one.
        expected = max((set(entry['addresses']) for entry in site.sites), key=lambda own: len(own & found))
        either = ', so that it has the addresses of one site'
    if found == expected:
        yield from _long_ttl(comparison)
        return
    if alias_of:
        yield Difference(f'a CNAME to {alias_of}', 'replace it with what is expected')
    elif not found:
        yield comparison.missing()
    else:
        steps = [f'add {value}' for value in sorted(expected - found)]
        steps += [f'remove {value}' for value in sorted(found - expected)]
        yield Difference(', '.join(sorted(found)), ', '.join(steps) + either)


def _long_ttl(comparison: Comparison) -> Iterator[Difference]:
    """A cached answer shows only what is left of its TTL, so a single check may miss a long one."""
    record = comparison.record
    found = max(comparison.resolver.lookup(record.name, record_type).ttl for record_type in ('A', 'AAAA'))
    if record.ttl and found > record.ttl:
        yield Difference(
            f'a TTL of {found} s or more, for which clients would stay with a lost site',
            f'set the TTL to {record.ttl}',
            is_note=found <= RAISED_TTL,
        )


def target(comparison: Comparison) -> Iterator[Difference]:
    """MX and SRV. Priorities and weights do not matter."""
    ignored = 1 if comparison.record.type == 'MX' else 2
    values = comparison.answer.values
    expected = {tuple(record.data.split()[ignored:]): record.data for record in comparison.expected}
    found = {value: tuple(value.split()[ignored:]) for value in values}
    others = [value for value in values if found[value] not in expected]
    steps = [f'add {data}' for key, data in expected.items() if key not in found.values()]
    steps += [f'remove {" and ".join(others)}'] if others else []
    if not values:
        yield comparison.missing()
    elif steps:
        fix = comparison.replacement if len(others) == len(values) else ', '.join(steps)
        yield Difference(' and '.join(values), fix)


def ptr(comparison: Comparison) -> Iterator[Difference]:
    """The address records of the expected name are compared separately."""
    values = comparison.answer.values
    if values != (comparison.record.data,):
        yield Difference(
            ' and '.join(values) or 'no record',
            f'ask the provider of the address to make {comparison.record.data[:-1]} its only reverse name',
        )


def tlsa(comparison: Comparison) -> Iterator[Difference]:
    """Senders accept a server that matches any one record (RFC 7671 section 8.1), and ignore unsigned records."""
    answer, expected = comparison.answer, [record.data for record in comparison.expected]
    absent = [value for value in expected if value not in answer.values]
    if not answer.authenticated:
        yield Difference('no valid DNSSEC signature', 'sign the zone if senders are to use DANE', is_note=True)
    if not answer.values:
        yield from [comparison.missing()] if answer.authenticated else []
    elif absent:
        effect = '; without the current key, senders that use DANE hold back your mail' if expected[0] in absent else ''
        yield Difference(' and '.join(answer.values) + effect, f'add {" and ".join(absent)}')
    elif others := [value for value in answer.values if value not in expected]:
        yield Difference(f'also {" and ".join(others)}', 'remove it once no server has that key', is_note=True)


def caa(comparison: Comparison) -> Iterator[Difference]:
    """The nearest name that has CAA records decides (RFC 8659 section 3)."""
    for name in ancestors(comparison.record.name):
        values = comparison.resolver.lookup(name, 'CAA').values
        properties = [value.split(maxsplit=2) for value in values]
        issuers = {text.strip('"').partition(';')[0].strip() for _flags, tag, text in properties if tag == 'issue'}
        if comparison.site.caa_issuer in issuers:
            return
        if issuers:
            yield Difference(f'{" and ".join(values)} at {name}, which stops renewals', 'add the expected record')
            return
        if values:
            break
    yield comparison.missing()
