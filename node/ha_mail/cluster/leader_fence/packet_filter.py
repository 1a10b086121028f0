"""The fence: an nftables table of its own, which rejects this node's packets to some ports of one address."""

import ipaddress
import math
from collections.abc import Sequence

from ha_mail import commands

TABLE = "inet ha_mail_leader_fence"
REMOVE = f"add table {TABLE}; delete table {TABLE}"
NFT = "/usr/sbin/nft"
TIMEOUT_SECONDS = 10


class PacketFilter:
    """Each method is one transaction, and raises Problem if it fails."""

    def __init__(self, ports: Sequence[int]) -> None:
        self._ports = ", ".join(str(int(port)) for port in ports)

    def _rules(self, address: str, seconds: float) -> str:
        parsed = ipaddress.ip_address(address)
        family = "ip" if parsed.version == 4 else "ip6"
        return (
            f"{REMOVE}; add table {TABLE}; "
            f"add set {TABLE} fenced {{ type ipv{parsed.version}_addr; flags timeout; }}; "
            f"add element {TABLE} fenced {{ {parsed} timeout {math.ceil(seconds)}s }}; "
            f"add chain {TABLE} output {{ type filter hook output priority filter; }}; "
            # With a reset, Patroni does not wait for the old leader during the election.
            f"add rule {TABLE} output {family} daddr @fenced tcp dport {{ {self._ports} }} reject with tcp reset"
        )

    def check(self, address: str) -> None:
        """Ask the kernel whether it would accept a fence, and change nothing."""
        commands.output(NFT, "--check", self._rules(address, 1), seconds=TIMEOUT_SECONDS)

    def fence(self, address: str, seconds: float) -> None:
        """The kernel ends the fence after `seconds`. It also breaks established connections."""
        commands.output(NFT, self._rules(address, seconds), seconds=TIMEOUT_SECONDS)

    def lift(self) -> None:
        """Remove the table, if it is there."""
        commands.output(NFT, REMOVE, seconds=TIMEOUT_SECONDS)
