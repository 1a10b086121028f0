"""The configuration, as vars/main.yml of the role writes it."""

from __future__ import annotations

import dataclasses
import os
from typing import Any

from ha_mail import configuration, site

CONFIGURATION = "/etc/ha-mail/replicator.json"


@dataclasses.dataclass(frozen=True)
class Settings:
    """Paths have defaults so that tests can move them."""

    node: str
    # {seat: its two holders, the preferred one first}
    seats: dict[str, list[str]]
    # On the loopback interface, for Dovecot's hook, the status and the metrics.
    port: int
    # Syncs at a time, for each other mail server.
    workers: int
    # (address, port) of the agents of all other nodes. A node that reaches none of them is isolated.
    witnesses: list[tuple[str, int]]
    # The other mail servers.
    members: list[str] = dataclasses.field(default_factory=list)
    # {seat: mail servers that have an additional copy, and never serve it}
    further: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    # The mail servers of the other site, and this node's share of the bandwidth for catching up; 0: no limit.
    far: list[str] = dataclasses.field(default_factory=list)
    far_bytes_per_second: float = 0
    site_state: str = site.STATE
    # How long a write waits for the replica; 0: not at all.
    sync_timeout_seconds: float = 0
    # How long a node that has just booted waits for a silent peer, which may have the newer copy.
    boot_wait_seconds: float = 60
    scrub_days: float = 7
    # Names the mail disk: another content means another disk.
    mark: str = "/srv/mail/.copy"
    # Where the mailboxes are that migrate-store.yml has not moved here yet; empty if there are none.
    shared: str = ""
    run: str = "/run/ha-mail-replicator"
    state: str = "/var/lib/ha-mail-replicator"
    tunnels: str = "/run/ha-mail-replicator-tunnel"
    # Where keepalived writes its state, and where it reads the weight of each seat.
    vrrp: str = "/run/ha-mail/vrrp"
    copies: str = "/run/ha-mail/copies"

    @property
    def root(self) -> str:
        """The directory of the mailboxes."""
        return os.path.dirname(self.mark)

    @property
    def socket(self) -> str:
        """Where the service listens for other mail servers and for the command line."""
        return f"{self.run}/socket"

    def keepers(self, seat: str) -> list[str]:
        """The nodes on which the mailboxes of a seat belong."""
        return self.seats.get(seat, []) + self.further.get(seat, [])


def _build(witnesses: list[list[Any]], seats: dict[str, list[str]], **others: Any) -> Settings:
    return Settings(
        witnesses=[(address, int(port)) for address, port in witnesses],
        seats={seat: holders[:2] for seat, holders in seats.items()},
        **others,
    )


def read(path: str = CONFIGURATION) -> Settings:
    """:raises Problem: the configuration is missing or invalid"""
    return configuration.load(path, _build, "replicator")
