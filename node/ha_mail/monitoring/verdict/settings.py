"""The configuration file, which role monitoring writes."""

import dataclasses

from ansible_collections.mail.ha.plugins.module_utils._health.model import Address, Node
from ha_mail import configuration, tls


@dataclasses.dataclass(frozen=True)
class Settings:
    """``port`` is node-monitor's; ``firewalls`` has the addresses to ping, by host."""

    nodes: dict[str, Node]
    addresses: list[Address]
    port: int
    firewalls: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    tls_directory: str = tls.DIRECTORY
    tls_identity: str = "node"
    metrics_file: str = "/run/ha-mail-metrics/verdict.prom"
    state_file: str = "/var/lib/ha-mail-verdict/maintenance.json"


def load(path: str) -> Settings:
    """Raises Problem if the file is missing or invalid."""
    return configuration.load(path, Settings, "monitoring")
