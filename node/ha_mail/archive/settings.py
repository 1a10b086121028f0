"""What role archive configures."""

from __future__ import annotations

import dataclasses
import json
import pathlib

from ha_mail import Problem
from ha_mail.postfix.journal.settings import Member

CONFIGURATION = "/etc/ha-mail/archive/settings.json"


@dataclasses.dataclass(frozen=True)
class Settings:
    """As vars/main.yml of the role writes it."""

    path: str
    # The signing key and the SSH key follow from it, so that a rebuilt host has the same ones.
    secret: str = dataclasses.field(repr=False)
    sources: tuple[Member, ...] = ()
    journal_port: int = 0
    probe_domain: str = ""
    # Arguments of psycopg2.connect, and the port and password of doveadm at the seats.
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

    @property
    def root(self) -> pathlib.Path:
        """The archive's directory."""
        return pathlib.Path(self.path)


def read(path: str = CONFIGURATION) -> Settings:
    """:raises Problem: this host has no archive"""
    try:
        given = json.loads(pathlib.Path(path).read_text(encoding="utf-8"))
    except FileNotFoundError:
        raise Problem(f"found no {path}, expected an archive. Set mail_archive and run mail.ha.site.") from None
    return Settings(**{**given, "sources": tuple(Member(**member) for member in given.get("sources", ()))})
