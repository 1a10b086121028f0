"""What role help_desk writes for the command and its service."""

import dataclasses
from typing import Any

from ha_mail import configuration

PATH = "/etc/ha-mail/help-desk.json"


@dataclasses.dataclass(frozen=True)
class Settings:
    """See the role's variables."""

    name: str
    # {name, address, fqdn} of the mail servers of both sites.
    members: list[dict[str, str]]
    port: int
    # The options of module_utils/_directory/connection.py.
    database: dict[str, Any] = dataclasses.field(repr=False)
    # {name: domains}; none means all.
    staff: dict[str, list[str]]
    store: str
    submission_ports: list[int]
    login_guard_port: int
    purge_folder: str
    checks: dict[str, list[str]]
    tls: str = "/etc/ha-mail/tls"

    @property
    def node_names(self) -> list[str]:
        """Of all mail servers."""
        return [member["name"] for member in self.members]


def read() -> Settings:
    """:raises Problem: the file is unusable"""
    return configuration.load(PATH, Settings, "help_desk")
