"""DNS through the node's Unbound, and policies through postfix-mta-sts-resolver."""

import asyncio

import dns.asyncquery
import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.rcode
from postfix_mta_sts_resolver.resolver import STSFetchResult, STSResolver

from ha_mail.postfix.tls_policy.model import Answer, DnsError, Policy

ATTEMPTS = 3
ATTEMPT_SECONDS = 3


async def _exchange(query: dns.message.Message) -> dns.message.Message:
    # Unbound drops the reply to a slow query, but answers its repetition.
    for _ in range(ATTEMPTS):
        try:
            return (await dns.asyncquery.udp_with_fallback(query, "127.0.0.1", ATTEMPT_SECONDS))[0]
        except dns.exception.Timeout:
            continue
    raise dns.exception.Timeout


class Internet:
    """Implements model.Network."""

    def __init__(self, fetch_seconds: float) -> None:
        self._resolver = STSResolver(timeout=fetch_seconds, loop=asyncio.get_running_loop())

    async def query(self, name: str, record_type: str) -> Answer:
        """Raises DnsError."""
        try:
            query = dns.message.make_query(name, record_type, use_edns=0, flags=dns.flags.RD | dns.flags.AD)
            response = await _exchange(query)
            if response.rcode() not in {dns.rcode.NOERROR, dns.rcode.NXDOMAIN}:
                raise DnsError(f"{name} {record_type}: {dns.rcode.to_text(response.rcode())}")
            chain = response.resolve_chaining()
        except dns.name.NameTooLong:
            return Answer(name, [], secure=False)
        except (OSError, EOFError, dns.exception.DNSException) as error:
            raise DnsError(f"{name} {record_type}: {error}") from error
        return Answer(
            chain.canonical_name.to_text(omit_final_dot=True).lower(),
            sorted(record.to_text() for record in chain.answer or []),
            secure=bool(response.flags & dns.flags.AD),
        )

    async def fetch(self, domain: str, known_id: str | None) -> Policy | None:
        """The library logs why a download failed."""
        status, result = await self._resolver.resolve(domain, known_id)
        return Policy.from_fields(*result) if status is STSFetchResult.VALID else None
