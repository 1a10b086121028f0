"""The configuration that role acme writes, and the certificates that follow from it."""

import dataclasses
from fnmatch import fnmatchcase
from pathlib import Path

from ha_mail import configuration

PATH = "/etc/ha-mail/acme.json"
SERVICE = "service"
WEB_LABELS = ("mta-sts", "autoconfig", "autodiscover")


@dataclasses.dataclass(frozen=True)
class Certificate:
    """One certificate that this node needs."""

    name: str  # SERVICE or a domain
    names: list[str]
    optional_names: list[str]
    node_count: int  # nodes that order these names with the same account
    key: Path
    installed: Path
    workspace: Path
    hooks: tuple[str, ...]


@dataclasses.dataclass(frozen=True)
class Settings:
    """See roles/acme/meta/argument_specs.yml."""

    directory: str
    account_key: str = dataclasses.field(repr=False)
    service_names: list[str]
    node_name: str
    web_domains: list[str]
    mail_server_count: int
    load_balancer_count: int
    check_dns: bool = True
    optional_names: list[str] = dataclasses.field(default_factory=list)
    omitted_names: list[str] = dataclasses.field(default_factory=list)
    tls: str = "/etc/ha-mail/tls"
    state: str = "/var/lib/ha-mail-acme"
    metrics: str = "/run/ha-mail-metrics"

    def service_certificate(self) -> Certificate:
        """That of Postfix and Dovecot."""
        return Certificate(
            name=SERVICE,
            names=self.service_names,
            optional_names=[name for name in (self.node_name, *self.optional_names) if name],
            node_count=self.mail_server_count,
            key=Path(self.tls, "acme.key"),
            installed=Path(self.tls, "service.crt"),
            workspace=Path(self.state, SERVICE),
            hooks=("dovecot", "postfix"),
        )

    def web_certificate(self, domain: str) -> Certificate:
        """That of a domain's web names. One name that leads elsewhere would fail the whole order."""
        names = [f"{label}.{domain}" for label in WEB_LABELS]
        return Certificate(
            name=domain,
            names=[name for name in names if not any(fnmatchcase(name, pattern) for pattern in self.omitted_names)],
            optional_names=[],
            node_count=self.load_balancer_count,
            key=Path(self.state, "web", domain, "key.pem"),
            installed=Path(self.tls, "web", f"{domain}.pem"),
            workspace=Path(self.state, "web", domain),
            hooks=("haproxy",),
        )

    def certificates(self) -> list[Certificate]:
        """All of them. Role certificates deletes the service's key when it takes service.crt back."""
        service = self.service_certificate()
        web = [certificate for certificate in map(self.web_certificate, self.web_domains) if certificate.names]
        return [service, *web] if service.names and service.key.exists() else web


def read(path: str) -> Settings:
    """Read the configuration file."""
    return configuration.load(path, Settings, "acme")
