"""What role backup says about the site."""

from __future__ import annotations

import dataclasses
from typing import Any

from ha_mail import configuration

CONFIGURATION = "/etc/ha-mail/backup"


@dataclasses.dataclass(frozen=True)
class Place:
    """A further archive elsewhere."""

    name: str
    repository: str
    environment: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class Settings:
    """One host's backups."""

    folder: str
    port: int  # where mailservers give copies of mailboxes, at their seats
    slot: str  # by which databases know this host
    workers: int
    keep: dict[str, int]  # {hourly: 48, ...}
    directory_days: int
    places: tuple[Place, ...] = ()
    rate: int = 0  # KiB a second to places elsewhere; 0 for no limit
    key_kept: str = ""  # checksum of the archive's key, from a copy that somebody keeps elsewhere
    times: str = "hourly"  # when backups are made, as systemd.time(7) has it
    password: str = dataclasses.field(default="", repr=False)  # of doveadm on the mailservers
    replicator_port: int = 0  # at the seats; 0 on a shared store
    deleted_folder: str = ""  # where Dovecot keeps what users delete; empty if it does not
    tls: str = "/etc/ha-mail/tls"
    databases: tuple[str, ...] = ()
    site_agents: tuple[str, ...] = ()  # NAME:PORT; empty on a single site
    # hosts, port and password; empty without a spam filter
    valkey: dict[str, Any] = dataclasses.field(default_factory=dict, repr=False, compare=False)

    @property
    def present(self) -> str:
        """Where the newest copy of everything is."""
        return f"{self.folder}/present"

    @property
    def work(self) -> str:
        """For what is only needed for a moment."""
        return f"{self.folder}/work"

    def mailbox(self, name: str) -> str:
        """Where the newest copy of a mailbox is."""
        return f"{self.present}/mail/{name}"


def _build(places: list[dict[str, Any]], **given: Any) -> Settings:
    given |= {name: tuple(given.get(name, ())) for name in ("databases", "site_agents")}
    return Settings(places=tuple(Place(**place) for place in places), **given)


def read(path: str = f"{CONFIGURATION}/settings.json") -> Settings:
    """:raises Problem: the file is missing or damaged"""
    return configuration.load(path, _build, "backup")
