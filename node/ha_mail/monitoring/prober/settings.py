"""The configuration that role prober writes. Its argument spec describes the values."""

import dataclasses
from typing import Any

from ha_mail import configuration

PATH = "/etc/ha-mail/prober.json"


@dataclasses.dataclass(frozen=True)
class Settings:
    """Times are in seconds."""

    node: str
    server_name: str
    addresses: list[str]
    endpoints: list[dict[str, Any]]
    seats: list[str]
    domain: str
    password: str = dataclasses.field(repr=False)
    any_address: bool = False
    address_owners: dict[str, str] = dataclasses.field(default_factory=dict)
    site_agents: list[str] = dataclasses.field(default_factory=list)
    certificates: str = ""
    interval: float = 5
    seat_interval: float = 15
    timeout: float = 5
    greeting_wait: float = 2
    round_trip_interval: float = 60
    round_trip_timeout: float = 60
    ca_file: str = "/etc/ha-mail/tls/ca.crt"
    tls_identity: str = "node"
    state: str = "/var/lib/ha-mail-prober"
    metrics: str = "/run/ha-mail-metrics/prober.prom"

    def endpoint(self, protocol: str) -> dict[str, Any]:
        """The first client service with this protocol; empty if there is none."""
        return next((one for one in self.endpoints if one["protocol"] == protocol), {})

    def account(self, seat: str) -> str:
        """The address of a seat's probe account."""
        return f"{seat}@{self.domain}"

    def fallbacks(self, address: str) -> list[str]:
        """The addresses that a client tries, in this order, if it cannot connect to that one."""
        if not self.any_address:
            return []
        index = self.addresses.index(address)
        return self.addresses[index + 1 :] + self.addresses[:index]

    @property
    def senders(self) -> list[str]:
        """The offered protocols that accept mail."""
        return [protocol for protocol in ("smtp", "submission") if self.endpoint(protocol)]

    @property
    def services(self) -> list[str]:
        """What can be measured at this site."""
        if not self.endpoint("imap"):
            return self.senders
        return [*self.senders, "imap", "round_trip"] if self.senders else ["imap"]


def read(path: str = PATH) -> Settings:
    """Read the configuration."""
    return configuration.load(path, Settings, "prober")
