"""Discovers MTA-STS policies and keeps them on disk, one file for each domain (RFC 8461, 3.3 and 5.1)."""

import asyncio
import contextlib
import dataclasses
import json
import pathlib
import time
from collections.abc import Callable

from ha_mail import files, log
from ha_mail.postfix.tls_policy.model import DnsError, Network, Policy

REFRESH_SECONDS = 86400
RETRY_SECONDS = 300
# Some name servers fail for every name that they lack. Mail to their domains must leave in the end.
DNS_FAILURE_SECONDS = 300
LONGEST_MAX_AGE = 31557600


class Cache:
    """A policy stays in force for its max_age unless a valid one replaces it."""

    def __init__(self, directory: pathlib.Path, network: Network, clock: Callable[[], float] = time.time) -> None:
        self._directory, self._network, self._clock = directory, network, clock
        self._running: dict[str, asyncio.Task[Policy | None]] = {}
        self._failing_since: dict[str, float] = {}
        self._fruitless_at: dict[int, float] = {}

    async def get(self, domain: str) -> Policy | None:
        """The policy in force. Concurrent calls share one discovery. Raises DnsError."""
        if domain not in self._running:
            self._running[domain] = asyncio.create_task(self._discover(domain))
            self._running[domain].add_done_callback(lambda _: self._running.pop(domain))
        return await asyncio.shield(self._running[domain])

    def prune(self) -> None:
        """Forget old failures, and files that have certainly expired."""
        now = self._clock()
        self._failing_since = {key: at for key, at in self._failing_since.items() if now - at < REFRESH_SECONDS}
        self._fruitless_at.clear()
        for path in self._directory.iterdir():
            with contextlib.suppress(OSError):
                if now - path.stat().st_mtime > LONGEST_MAX_AGE:
                    path.unlink()

    def _load(self, domain: str) -> tuple[Policy | None, float]:
        """The policy, unless it has expired, and its age in seconds."""
        try:
            saved = json.loads((self._directory / f"{domain}.json").read_bytes())
            policy, age = Policy(**saved["policy"]), self._clock() - saved["fetched_at"]
            return policy if age < policy.max_age else None, age
        except FileNotFoundError:
            pass
        except (ValueError, KeyError, TypeError) as error:
            log.warning(f"{domain}: the cached policy is damaged and is ignored: {error!r}")
        return None, 0

    async def _save(self, domain: str, policy: Policy) -> None:
        text = json.dumps({"fetched_at": self._clock(), "policy": dataclasses.asdict(policy)})
        try:
            await asyncio.to_thread(files.replace, str(self._directory / f"{domain}.json"), text, durable=True)
        except OSError as error:
            log.error(f"{domain}: the policy is applied, but cannot be cached: {error}")

    async def _discover(self, domain: str) -> Policy | None:
        now = self._clock()
        cached, age = self._load(domain)
        try:
            announcement = await self._network.query(f"_mta-sts.{domain}", "TXT")
        except DnsError:
            if cached or now - self._failing_since.setdefault(domain, now) >= DNS_FAILURE_SECONDS:
                return cached
            raise
        self._failing_since.pop(domain, None)
        if not announcement.records:
            return cached
        # A new announcement ends the pause after a fruitless attempt, and so does the loss of the cached policy.
        attempt = hash((domain, cached is None, *announcement.records))
        if attempt in self._fruitless_at and 0 <= now - self._fruitless_at[attempt] < RETRY_SECONDS:
            return cached
        known_id = cached.id if cached and age < min(REFRESH_SECONDS, cached.max_age / 2) else None
        if policy := await self._network.fetch(domain, known_id):
            await self._save(domain, policy)
            return policy
        self._fruitless_at[attempt] = now
        return cached
