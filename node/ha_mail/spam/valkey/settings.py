"""The configuration that role valkey writes."""

import socket
from collections.abc import Sequence
from typing import NamedTuple

from ha_mail import configuration, tls

PATH = "/etc/ha-mail/valkey.json"
TLS = tls.DIRECTORY
SERVICE = "ha-mail"  # the name under which the Sentinels know the primary


class Settings(NamedTuple):
    """One node's configuration."""

    address: str
    servers: dict[str, str]  # node names by address
    sentinels: list[str]  # addresses
    ports: dict[str, int]  # server, sentinel, read, write
    password: str
    down_after_ms: int
    # The names of certificate files in TLS.
    server_identity: str = "node"
    client_identity: str = "node"
    further_passwords: Sequence[str] = ()  # accepted too, during a rotation

    @property
    def quorum(self) -> int:
        """A majority of the Sentinels."""
        return len(self.sentinels) // 2 + 1

    def name(self, address: str) -> str:
        """Return a server's node name, or the address of one that has left the inventory."""
        return self.servers.get(address, address)


def canonical(address: str) -> str:
    """Spell an IP address as Sentinel does."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    return socket.inet_ntop(family, socket.inet_pton(family, address))


def read(path: str = PATH) -> Settings:
    """Read the configuration."""
    given = configuration.load(path, Settings, "valkey")
    return given._replace(
        address=canonical(given.address),
        servers={canonical(address): name for address, name in given.servers.items()},
        sentinels=[canonical(address) for address in given.sentinels],
    )
