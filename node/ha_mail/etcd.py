"""A client for the JSON gateway of etcd 3.5. Patroni's own is not a public interface, and retries for seconds."""

import base64
import http.client
import json
import ssl
from collections.abc import Sequence
from typing import Any

from ha_mail import tls

TIMEOUT_SECONDS = 1.0

Message = dict[str, Any]


class EtcdError(Exception):
    """A request failed, or its result is unknown."""


def encode(text: str) -> str:
    """A key or a value as the gateway takes it."""
    return base64.b64encode(text.encode()).decode()


def decode(text: str) -> str:
    """A key or a value from the gateway."""
    return base64.b64decode(text).decode(errors="replace")


class Client:
    """Keeps one connection, and moves to the next host after a failure."""

    def __init__(self, hosts: Sequence[str], tls_dir: str, timeout_seconds: float = TIMEOUT_SECONDS) -> None:
        self._hosts, self._tls_dir, self._timeout_seconds = list(hosts), tls_dir, timeout_seconds
        self._context: ssl.SSLContext | None = None
        self._connection: http.client.HTTPSConnection | None = None

    def request(self, path: str, body: Message, tolerate_not_found: bool = False) -> Message:
        """Send a request once."""
        host = self._hosts[0]
        try:
            connection = self._connection or self._connect(host)
            connection.request("POST", f"/v3/{path}", json.dumps(body).encode())
            response = connection.getresponse()
            answer: Message = json.loads(response.read())
            if response.status == 200 or (tolerate_not_found and response.status == 404):
                return answer
            reason = str(answer.get("message", response.status))
        except (OSError, http.client.HTTPException, ValueError) as error:
            reason = str(error) or type(error).__name__
            # The certificate may have been renewed. A timeout reads no file, because the disk may be its cause.
            if not isinstance(error, TimeoutError):
                self._context = None
        if self._connection:
            self._connection.close()
        self._connection = None
        self._hosts.append(self._hosts.pop(0))
        raise EtcdError(f"{host}: {reason}")

    def _connect(self, host: str) -> http.client.HTTPSConnection:
        if not self._context:
            self._context = tls.mutual(self._tls_dir)
        self._connection = http.client.HTTPSConnection(host, timeout=self._timeout_seconds, context=self._context)
        return self._connection
