"""The file that role site_agent writes."""

import dataclasses
import json
from typing import Any

from ha_mail import Problem, configuration, site, tls


@dataclasses.dataclass(frozen=True)
class Site:
    """An entry of mail_sites. The dictionaries give the address of each name."""

    name: str
    mailservers: dict[str, str]
    databases: dict[str, str]
    seats: dict[str, str]
    client_addresses: list[str]

    @property
    def nodes(self) -> list[str]:
        """Those that run the daemon."""
        return sorted(self.mailservers | self.databases)


@dataclasses.dataclass(frozen=True)
class Settings:
    """Paths have defaults so that tests can move them."""

    node: str
    own: Site
    other: Site
    domain: str
    service_name: str
    ports: dict[str, int]
    witness: list[str]  # NAME:PORT of the shared etcd, the nearest first; empty without a witness
    dns: dict[str, Any]
    gate_seconds: int
    takeover_seconds: int
    max_lag_seconds: int
    mail_path: str
    scope: str
    data_dir: str = "/var/lib/postgresql/17/main"
    tls_dir: str = tls.DIRECTORY
    state_dir: str = "/var/lib/ha-mail-site"
    state_file: str = site.STATE
    journal_answered: str = "/var/lib/ha-mail-queue-journal/far-answered"

    @property
    def is_mailserver(self) -> bool:
        """Whether this node has a gate."""
        return self.node in self.own.mailservers

    @property
    def is_database(self) -> bool:
        """Whether this node runs Patroni."""
        return self.node in self.own.databases

    def site(self, name: str) -> Site:
        """One of the two."""
        for candidate in (self.own, self.other):
            if candidate.name == name:
                return candidate
        raise Problem(f"found the site {name!r}, expected {self.own.name} or {self.other.name}. Nothing was changed.")

    def opposite(self, one: Site) -> Site:
        """The other one of the two."""
        return self.other if one is self.own else self.own

    def fqdn(self, node: str) -> str:
        """The name in a node's certificate."""
        return f"{node}.{self.domain}"


def _build(**values: Any) -> Settings:
    """Keys of a later release are ignored."""
    for key in ("own", "other"):
        values[key] = Site(**{field.name: values[key][field.name] for field in dataclasses.fields(Site)})
    return Settings(
        **{field.name: values[field.name] for field in dataclasses.fields(Settings) if field.name in values}
    )


def parse(text: str) -> Settings:
    """From JSON."""
    return _build(**json.loads(text))


def load(path: str = site.CONFIGURATION) -> Settings:
    """Read the file."""
    return configuration.load(path, _build, "site_agent", "Set mail_sites, and run mail.ha.site.")
