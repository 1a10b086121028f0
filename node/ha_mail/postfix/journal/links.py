"""Connections between mailservers: TLS on which both sides show the certificate of their node."""

from __future__ import annotations

import functools
import http.client
import socket
import ssl
from collections.abc import Callable

from ha_mail import tls
from ha_mail.postfix.journal.settings import Settings

Context = Callable[[], ssl.SSLContext]


def context(settings: Settings, server: bool) -> Context:
    """A function that returns the context for one side of a new connection, with the current certificate.

    :raises OSError: the certificate cannot be loaded
    """
    contexts = tls.Contexts(settings.tls)
    contexts.get(server)
    return functools.partial(contexts.get, server)


class Link(http.client.HTTPConnection):
    """HTTPS to an address, with the certificate of a name."""

    def __init__(self, address: str, port: int, fqdn: str, made: ssl.SSLContext, patience: float) -> None:
        super().__init__(address, port, timeout=patience)
        self.fqdn, self.made, self.patience = fqdn, made, patience

    def connect(self) -> None:
        raw = socket.create_connection((self.host, self.port), self.patience)
        raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.sock = self.made.wrap_socket(raw, server_hostname=self.fqdn)
