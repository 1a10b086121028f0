"""The packet filter of a mail server: its seats take connections only while a ticket runs.

A ticket is an nftables set with one element, which the kernel removes. It is armed before the permission is asked
for, so no delay of this program can extend it. The same table sends deliveries for the other site into the tunnel.
"""

from __future__ import annotations

import json
import os

from ha_mail import commands
from ha_mail.sites.settings import Settings

NFT, NAME = "/usr/sbin/nft", "ha_mail_site"
TABLE = f"inet {NAME}"
REMOVE = f"add table {TABLE}; delete table {TABLE}"
GATED_PORTS = ("imaps", "pop3s", "sieve", "lmtp", "doveadm", "quota_status", "site_lmtp", "site_quota")
TIMEOUT_SECONDS = 5


def _nft(*statements: str) -> None:
    commands.output(NFT, "; ".join(statements), seconds=TIMEOUT_SECONDS)


def _to(address: str) -> str:
    return f"{'ip6' if ':' in address else 'ip'} daddr {address}"


class Gate:
    """Each change is one transaction. Methods raise Problem."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._tickets: set[str] | None = None  # None: not known, as after a start or an error

    def _rules(self, ticket: str, far_quota: bool) -> list[str]:
        settings, ports = self._settings, self._settings.ports
        gated = ", ".join(str(ports[name]) for name in GATED_PORTS)
        rules = [
            f"add table {TABLE}",
            f"add chain {TABLE} gate",
            f"add chain {TABLE} input {{ type filter hook input priority filter - 10; }}",
            f"add chain {TABLE} output {{ type nat hook output priority -100; }}",
            *(f"flush chain {TABLE} {chain}" for chain in ("input", "gate", "output")),
            *([f"add rule {TABLE} gate meta l4proto @{ticket} accept"] if ticket else []),
            f"add rule {TABLE} gate meta l4proto tcp reject with tcp reset",
        ]
        for number, seat in enumerate(sorted(settings.own.seats)):
            own, far, tunnel = (
                settings.own.seats[seat],
                settings.other.seats.get(seat),
                ports["site_tunnel"] + 2 * number,
            )
            rules.append(f"add rule {TABLE} input {_to(own)} tcp dport {{ {gated} }} jump gate")
            if far:
                rules.append(f"add rule {TABLE} output {_to(far)} tcp dport {ports['lmtp']} redirect to :{tunnel}")
            if far and far_quota:
                quota = ports["quota_status"]
                rules.append(f"add rule {TABLE} output {_to(own)} tcp dport {quota} redirect to :{tunnel + 1}")
        return rules

    def arm(self) -> str:
        """Start a ticket that opens nothing yet, and return its name."""
        ticket, known, self._tickets = f"ticket_{os.urandom(8).hex()}", self._tickets, None
        _nft(
            f"add table {TABLE}",
            f"add set {TABLE} {ticket} {{ type inet_proto; flags timeout; }}",
            f"add element {TABLE} {ticket} {{ tcp timeout {self._settings.gate_seconds}s }}",
        )
        self._tickets = None if known is None else known | {ticket}
        return ticket

    def confirm(self, ticket: str) -> None:
        """Open for the rest of a ticket. This fails if `close` was called since it was armed."""
        known, self._tickets = self._tickets, None
        if known is None:
            listed = json.loads(commands.output(NFT, "--json", "list", "table", "inet", NAME, seconds=TIMEOUT_SECONDS))
            known = {item["set"]["name"] for item in listed["nftables"] if "set" in item}
        _nft(*self._rules(ticket, False), *(f"delete set {TABLE} {name}" for name in known - {ticket}))
        self._tickets = {ticket}

    def close(self, far_quota: bool = False) -> None:
        """Reject all connections, established ones too, and void every ticket.

        :param far_quota: Postfix's quota lookups go to the other site
        """
        self._tickets = None
        _nft(REMOVE, *self._rules("", far_quota))
        self._tickets = set()
