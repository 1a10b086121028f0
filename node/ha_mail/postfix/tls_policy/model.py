"""The types that the table, the cache and the network share."""

import dataclasses
import re
from typing import Any, Protocol

HOST_NAME = re.compile(r"(?=.{1,253}\Z)([a-z0-9_-]{1,63}\.)+[a-z][a-z0-9-]{0,62}")
# Keeps a reply below Postfix's limit of 100,000 bytes.
MAX_PATTERNS = 150


class DnsError(Exception):
    """A lookup timed out, failed, or did not pass validation."""


@dataclasses.dataclass(frozen=True)
class Answer:
    """Records as text, none if the name does not exist. ``name`` is the end of the CNAME chain."""

    name: str
    records: list[str]
    secure: bool


@dataclasses.dataclass(frozen=True)
class Policy:
    """An MTA-STS policy. ``patterns`` is empty unless it is enforced; ``max_age`` is in seconds."""

    id: str
    max_age: int
    patterns: list[str]

    @classmethod
    def from_fields(cls, policy_id: str, fields: dict[str, Any]) -> "Policy | None":
        """None if it is invalid. Only host names are kept, because Postfix would read other text as attributes."""
        if fields["mode"] != "enforce":
            return cls(policy_id, fields["max_age"], [])
        names = dict.fromkeys(pattern.lower().removesuffix(".") for pattern in fields["mx"])
        patterns = [name for name in names if HOST_NAME.fullmatch(name.removeprefix("*."))]
        return cls(policy_id, fields["max_age"], patterns[:MAX_PATTERNS]) if patterns else None

    def permits(self, host: str) -> bool:
        """A wildcard stands for exactly one label (RFC 8461, 4.1)."""
        wildcard = f"*.{host.partition('.')[2]}"
        return bool(HOST_NAME.fullmatch(host)) and (host in self.patterns or wildcard in self.patterns)


class Network(Protocol):
    """The source of DNS records and policies."""

    async def query(self, name: str, record_type: str) -> Answer:
        """Raises DnsError."""

    async def fetch(self, domain: str, known_id: str | None) -> Policy | None:
        """The published policy; None if it has ``known_id``, is invalid or cannot be fetched."""
