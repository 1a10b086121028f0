"""Chooses between DANE and MTA-STS. An entry overrides Postfix's own DANE, which RFC 8461, 2 forbids for MTA-STS."""

import asyncio
from collections.abc import Collection

from ha_mail import log
from ha_mail.postfix.tls_policy.cache import Cache
from ha_mail.postfix.tls_policy.model import HOST_NAME, DnsError, Network, Policy

NO_POLICY = "NOTFOUND "
MAX_DOMAIN_LENGTH = 253 - len("_mta-sts.")
MAX_HOSTS = 20


def domain_of(next_hop: str) -> str:
    """Empty for what has no policy: addresses, [relay hosts], and Postfix's search for .parent domains."""
    domain = next_hop.lower().removesuffix(":25").removesuffix(".")
    try:
        domain = domain.encode("idna").decode()
    except UnicodeError:
        return ""
    return domain if len(domain) <= MAX_DOMAIN_LENGTH and HOST_NAME.fullmatch(domain) else ""


def _is_usable(tlsa: str) -> bool:
    """SMTP uses only DANE-TA and DANE-EE (RFC 7672, 3.1)."""
    usage, selector, matching = tlsa.split()[:3]
    return usage in {"2", "3"} and selector in {"0", "1"} and matching in {"0", "1", "2"}


def _enforce(domain: str, patterns: list[str]) -> str:
    names = ":".join(pattern.removeprefix("*") for pattern in patterns)
    hosts = " ".join(f"mx_host_pattern={pattern}" for pattern in patterns)
    return f"OK secure match={names} servername=hostname policy_type=sts policy_domain={domain} {hosts}"


class Table:
    """The content of smtp_tls_policy_maps. The MTA-STS policies of the ``ignored`` domains are not applied."""

    def __init__(self, cache: Cache, network: Network, ignored: Collection[str] = ()) -> None:
        self._cache, self._network, self._ignored = cache, network, ignored

    async def lookup(self, next_hop: str) -> str:
        """A reply as in socketmap_table(5). Without an entry, Postfix applies DANE itself."""
        domain = domain_of(next_hop)
        if not domain or domain in self._ignored:
            return NO_POLICY
        try:
            policy = await self._cache.get(domain)
            return await self._choose(domain, policy) if policy and policy.patterns else NO_POLICY
        except (DnsError, OSError) as error:
            log.warning(f"{domain}: mail is deferred, because a lookup failed: {error}")
            return f"TEMP {error}"

    async def _choose(self, domain: str, policy: Policy) -> str:
        mx = await self._network.query(domain, "MX")
        if not mx.secure:
            return _enforce(domain, policy.patterns)
        records = sorted((int(preference), host) for preference, host in map(str.split, mx.records))
        hosts = [host.lower().removesuffix(".") for _, host in records if host != "."] or [domain]
        results = await asyncio.gather(*map(self._has_tlsa, hosts[:MAX_HOSTS]))
        without_tlsa = [host for host, result in zip(hosts, results, strict=False) if result is False]
        permitted = list(filter(policy.permits, without_tlsa))
        primaries = hosts[: sum(preference == records[0][0] for preference, _ in records) or 1]
        # TLSA records of a backup must not exclude the primary hosts: Postfix tries only five addresses.
        if any(results) and not set(primaries) <= set(permitted):
            # With "dane", a host without TLSA records would get the mail unauthenticated.
            return "OK dane-only"
        if without_tlsa == hosts:
            return _enforce(domain, policy.patterns)
        # A host whose lookup failed must be skipped, but need not stop the others (RFC 7672, 2.1.2).
        if permitted:
            return _enforce(domain, permitted)
        raise DnsError(f"cannot tell whether the MX hosts of {domain} have TLSA records")

    async def _has_tlsa(self, host: str) -> bool | None:
        """None if DNS fails. Unsigned zones are not asked, because some mishandle TLSA queries (RFC 7672, 2.2.2)."""
        try:
            address = await self._network.query(host, "A")
            if address.secure:
                names = [address.name, host]
            elif address.name != host and (await self._network.query(host, "CNAME")).secure:
                names = [host]
            else:
                return False
            for name in dict.fromkeys(names):
                tlsa = await self._network.query(f"_25._tcp.{name}", "TLSA")
                if tlsa.secure and tlsa.records:
                    return any(map(_is_usable, tlsa.records))
        except DnsError as error:
            log.warning(str(error))
            return None
        return False
