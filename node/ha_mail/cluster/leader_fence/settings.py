"""The file that role postgresql writes for this daemon."""

import dataclasses
import json

from ha_mail import Problem

PATH = "/etc/patroni/ha-mail-fence.json"


@dataclasses.dataclass(frozen=True)
class Member:
    """A database node."""

    name: str
    address: str
    fqdn: str


@dataclasses.dataclass(frozen=True)
class Settings:
    """`etcd_hosts` are NAME:PORT. `fence_seconds` and `resign_seconds` are timeouts of the replicas and the leader."""

    name: str
    members: dict[str, Member]
    scope: str
    etcd_hosts: list[str]
    postgresql_port: int
    patroni_port: int
    data_dir: str
    tls_dir: str
    fence_seconds: float
    resign_seconds: float


def load(path: str) -> Settings:
    """Read the file."""
    try:
        with open(path, encoding="utf-8") as file:
            values = json.load(file)
        known = {field.name: values[field.name] for field in dataclasses.fields(Settings)}
        members = {item["name"]: Member(item["name"], item["address"], item["fqdn"]) for item in values["members"]}
        return Settings(**known | {"members": members})
    except (OSError, ValueError, LookupError, TypeError) as error:
        raise Problem(
            f"{path}: found {error!r}, expected the settings of role postgresql. "
            "Run mail.ha.site with --tags postgresql."
        ) from error
