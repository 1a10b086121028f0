"""Connections between mailservers: TLS on which both sides show the certificate of their node."""

from __future__ import annotations

import http.client
import socket
import ssl

from ha_mail.postfix.journal.settings import Settings


def context(settings: Settings, server: bool) -> ssl.SSLContext:
    """For one side."""
    made = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if server else ssl.PROTOCOL_TLS_CLIENT)
    made.minimum_version = ssl.TLSVersion.TLSv1_3
    made.verify_mode = ssl.CERT_REQUIRED
    made.load_verify_locations(f"{settings.tls}/ca.crt")
    renew(made, settings)
    return made


def renew(made: ssl.SSLContext, settings: Settings) -> None:
    """Show the certificate that there is now; links that are open stay."""
    made.load_cert_chain(f"{settings.tls}/node.crt", f"{settings.tls}/node.key")


class Link(http.client.HTTPConnection):
    """HTTPS to an address, with the certificate of a name."""

    def __init__(self, address: str, port: int, fqdn: str, made: ssl.SSLContext, patience: float) -> None:
        super().__init__(address, port, timeout=patience)
        self.fqdn, self.made, self.patience = fqdn, made, patience

    def connect(self) -> None:
        raw = socket.create_connection((self.host, self.port), self.patience)
        raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.sock = self.made.wrap_socket(raw, server_hostname=self.fqdn)
