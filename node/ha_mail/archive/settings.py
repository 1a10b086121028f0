"""What role archive configures."""

from __future__ import annotations

import dataclasses
import pathlib
from collections.abc import Iterable, Sequence
from typing import Any

from ha_mail import configuration
from ha_mail.postfix.journal.settings import Member

CONFIGURATION = "/etc/ha-mail/archive/settings.json"


@dataclasses.dataclass(frozen=True)
class Settings:
    """As vars/main.yml of the role writes it."""

    path: str
    # The signing key and the SSH key follow from it, so that a rebuilt host has the same ones.
    secret: str = dataclasses.field(repr=False)
    # The public signing keys of earlier secrets, the latest first.
    former_keys: Sequence[str] = ()
    sources: tuple[Member, ...] = ()
    journal_port: int = 0
    probe_domain: str = ""
    # Parameters of libpq, and the port and password of doveadm at the seats.
    database: dict[str, str] = dataclasses.field(default_factory=dict, repr=False)
    doveadm_port: int = 0
    doveadm_password: str = dataclasses.field(default="", repr=False)
    # {domain or "*": period such as 10y}
    retention: dict[str, str] = dataclasses.field(default_factory=dict)
    second_copy: str = ""  # user@host:/path, or a path
    second_copy_host_key: str = ""
    second_copy_port: int = 22
    head_command: str = dataclasses.field(default="", repr=False)
    forward_host: str = ""
    forward_port: int = 25
    forward_address: str = ""
    forward_tls: str = "verify"
    tls: str = "/etc/ha-mail/tls"
    # On the system disk, so that it still tells of an archive whose own disk is not mounted.
    home: str = "/var/lib/ha-mail-archive"
    extractor_socket: str = "/run/ha-mail-archive-extractor.socket"

    @property
    def root(self) -> pathlib.Path:
        """The archive's directory."""
        return pathlib.Path(self.path)


def _build(sources: Iterable[dict[str, Any]] = (), **given: Any) -> Settings:
    return Settings(sources=tuple(Member(**member) for member in sources), **given)


def read(path: str = CONFIGURATION) -> Settings:
    """:raises Problem: this host has no archive"""
    return configuration.load(path, _build, "archive", "Set mail_archive and run mail.ha.site.")
