# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""DNS lookups with dnspython, and SPF evaluation with pyspf over the same lookups."""

from __future__ import annotations

import selectors
import time
import types
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

try:
    import dns.exception
    import dns.flags
    import dns.query
    import dns.resolver
    import spf

    HAS_LIBRARIES = True
except ImportError:
    HAS_LIBRARIES = False

EDNS_PAYLOAD = 1232
# After so many timeouts without one answer the resolver counts as down, and the other lookups fail at once.
TIMEOUTS_OF_DEAD_RESOLVER = 32


class LookupFailedError(Exception):
    """DNS said neither what the records are nor that there are none."""


@dataclass(frozen=True)
class Answer:
    """The records of one name and type, after following CNAMEs."""

    # In lower case and zone file syntax. A TXT record is its joined strings, with one character for each octet.
    values: tuple[str, ...] = ()
    # The end of the CNAME chain, if the name is an alias.
    alias_of: str = ''
    # Whether the resolver validated the answer with DNSSEC.
    authenticated: bool = False
    # Seconds for which the resolver still keeps the records.
    ttl: int = 0


class Resolver:
    """Remembers answers and failures, so it serves one check. Several threads may use it."""

    def __init__(
        self, nameservers: Sequence[str] = (), port: int = 53, timeout: float = 6, time_limit: float = 600
    ) -> None:
        self._resolver = dns.resolver.Resolver(configure=not nameservers)
        self._resolver.port = port
        self._resolver.nameservers = list(nameservers) or self._resolver.nameservers
        self._resolver.timeout, self._resolver.lifetime = timeout / 2, timeout
        self._resolver.use_edns(0, 0, EDNS_PAYLOAD)
        self._resolver.set_flags(dns.flags.RD | dns.flags.AD)
        self._deadline = time.monotonic() + time_limit
        self._results: dict[tuple[str, str], Answer | str] = {}
        self._timeouts, self._has_answered = 0, False
        # pyspf has no other way to choose the resolver.
        spf.DNSLookup = self._lookup_for_spf
        # dnspython 2.7 leaves each query's selector to the garbage collector. With epoll, a large check would run out
        # of file descriptors.
        dns.query.selectors = types.SimpleNamespace(**vars(selectors) | {'DefaultSelector': selectors.PollSelector})

    def lookup(self, name: str, record_type: str) -> Answer:
        """Raises LookupFailedError for anything but an answer, NODATA and NXDOMAIN."""
        key = (name.removesuffix('.'), record_type)
        if key not in self._results:
            self._results[key] = self._query(*key)
        result = self._results[key]
        if isinstance(result, str):
            raise LookupFailedError(f'the lookup of {key[0]} {record_type} failed ({result})')
        return result

    def _query(self, name: str, record_type: str) -> Answer | str:
        if time.monotonic() > self._deadline:
            return 'the check reached its time limit'
        if self._timeouts >= TIMEOUTS_OF_DEAD_RESOLVER and not self._has_answered:
            return 'the resolver does not answer'
        try:
            response = self._resolver.resolve(f'{name}.', record_type, raise_on_no_answer=False).response
        except dns.resolver.NXDOMAIN as error:
            response = next(iter(error.responses().values()))
        except dns.exception.Timeout:
            self._timeouts += 1
            return 'timeout'
        except dns.resolver.NoNameservers as error:
            return ', '.join(sorted({str(attempt[3]) for attempt in error.kwargs['errors']}))
        except (dns.exception.DNSException, OSError) as error:
            return str(error)
        self._has_answered = True
        return _answer(response, record_type)

    def spf(self, domain: str, address: str) -> tuple[str, str]:
        """The result of RFC 7208 for mail from an address, such as pass or permerror, and its explanation."""
        result, _code, explanation = spf.query(address, f'postmaster@{domain}', domain).check()
        return result, explanation.removeprefix('SPF Permanent Error: ')

    def _lookup_for_spf(self, name: str, record_type: str, *_options: Any) -> list[tuple[tuple[str, str], Any]]:
        return [((name, record_type), _for_spf(record_type, value)) for value in self.lookup(name, record_type).values]


def _answer(response: Any, record_type: str) -> Answer | str:
    chain = response.resolve_chaining()
    # A referral, or a CNAME that leaves the zone of an authoritative server, says nothing about the records.
    is_final = response.flags & dns.flags.RA or (response.flags & dns.flags.AA and not chain.cnames)
    if chain.answer is None and not is_final:
        return 'the server is not a recursive resolver'
    values = [
        b''.join(record.strings).decode('latin-1') if record_type == 'TXT' else record.to_text().lower()
        for record in chain.answer or ()
    ]
    alias_of = chain.canonical_name.to_text(omit_final_dot=True).lower() if chain.cnames else ''
    ttl = chain.answer.ttl if values else 0
    return Answer(tuple(sorted(values)), alias_of, bool(response.flags & dns.flags.AD), ttl)


def _for_spf(record_type: str, value: str) -> Any:
    if record_type == 'TXT':
        return [value.encode('latin-1')]
    if record_type == 'MX':
        preference, exchange = value.split()
        return int(preference), exchange
    return value.removesuffix('.')
