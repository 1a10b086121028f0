"""Asking Dovecot's administration (doveadm HTTP API, version 1) through a UNIX socket: the one here, or a peer's through its tunnel."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import http.client
import json
import socket
from typing import Any

from ha_mail import sockets

# No secret: the socket lets nobody in but this program's user. Dovecot wants to be shown something all the same (doveadm_api_key).
KEY = base64.b64encode(b"by-the-socket").decode()
# Comes back with the answer. With an empty one Dovecot 2.4.1 dies of an assertion (json-generator.c).
TAG = "asked"
# How one Dovecot begins to talk to another one (doveadm-protocol.h).
GREETING = b"VERSION\tdoveadm-server\t1\t0\n"
ANSWER = b'[["doveadmResponse",'
# Exit codes of doveadm (sysexits.h): there is no such account.
NO_USER = 67


class Failure(Exception):
    """Dovecot did not do it; ``code`` is doveadm's exit code, or 0 where nobody answered."""

    def __init__(self, words: str, code: int = 0) -> None:
        super().__init__(words)
        self.code = code


class _Connection(http.client.HTTPConnection):
    """HTTP over a UNIX socket."""

    def __init__(self, path: str, patience: float) -> None:
        super().__init__("localhost", timeout=patience)
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


def there(path: str, patience: float) -> bool:
    """Whether a Dovecot answers at a socket for dsync. It is greeted, and not asked for anything, for it would log that."""
    try:
        return sockets.ask(path, GREETING, b"\n", patience) == b"+\n"
    except OSError:
        return False


class Dovecot:
    """One Dovecot. Any number of threads may ask at the same time."""

    def __init__(self, path: str) -> None:
        self.path = path

    def _answer(self, command: str, patience: float, parameters: dict[str, Any]) -> tuple[_Connection, http.client.HTTPResponse]:
        link = _Connection(self.path, patience)
        link.request("POST", "/doveadm/v1", json.dumps([[command, parameters, TAG]]), {"Authorization": f"X-Dovecot-API {KEY}"})
        return link, link.getresponse()

    def ask(self, command: str, patience: float, **parameters: Any) -> list[dict[str, str]]:
        """What a command of doveadm answers.

        :param patience: seconds of silence after which it counts as failed; doveadm's own time-out does not see a peer that is frozen
        :raises Failure: it failed, or nobody answers
        """
        try:
            link, response = self._answer(command, patience, parameters)
            with contextlib.closing(link), response:
                said = json.loads(response.read())
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise Failure(f"{command}: no answer from {self.path} ({error or type(error).__name__})") from error
        kind, content = said[0][:2]
        if kind != "doveadmResponse":
            code = content.get("exitCode", 0)
            raise Failure(f"{command}: Dovecot ended with code {code or content}", code)
        answer: list[dict[str, str]] = content
        return answer

    def digest(self, command: str, patience: float, **parameters: Any) -> str:
        """A checksum of what a command answers, however long that is.

        :raises Failure: as :meth:`ask`
        """
        checksum, begins = hashlib.sha256(), b""
        try:
            link, response = self._answer(command, patience, parameters)
            with contextlib.closing(link), response:
                while piece := response.read(1 << 16):
                    begins = begins or piece[:len(ANSWER)]
                    checksum.update(piece)
                if response.length:
                    raise http.client.IncompleteRead(b"", response.length)
        except (OSError, http.client.HTTPException) as error:
            raise Failure(f"{command}: no answer from {self.path} ({error or type(error).__name__})") from error
        if begins != ANSWER:
            raise Failure(f"{command}: Dovecot refuses")
        return checksum.hexdigest()
