# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""A client for one Alertmanager."""

from __future__ import annotations

import base64
import datetime
import http.client
import json
import pathlib
import ssl
from collections.abc import Mapping
from typing import Any

ARGUMENTS: dict[str, dict[str, Any]] = {
    "address": {"type": "str", "required": True},
    "port": {"type": "int", "default": 9093},
    "ca_file": {"type": "path", "default": "/etc/ha-mail/tls/ca.crt"},
    "password_file": {"type": "path", "default": "/etc/ha-mail/monitoring/password", "no_log": False},
}
_TIMEOUT_SECONDS = 10


class AlertmanagerError(Exception):
    """Alertmanager gave no usable answer."""


def from_now(seconds: float) -> str:
    """A time in the format of the API."""
    return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=seconds)).isoformat()


class Alertmanager:
    """The server that a module's ARGUMENTS describe. All methods raise AlertmanagerError."""

    def __init__(self, params: Mapping[str, Any]) -> None:
        self._endpoint = (params["address"], params["port"])
        try:
            self._context = ssl.create_default_context(cafile=params["ca_file"])
            login = b"admin:" + pathlib.Path(params["password_file"]).read_bytes().strip()
        except OSError as error:
            raise AlertmanagerError(
                f"cannot read {error.filename or params['ca_file']} ({error.strerror}), expected an installed "
                "monitor; run site.yml"
            ) from error
        self._headers = {
            "Authorization": f"Basic {base64.b64encode(login).decode()}",
            "Content-Type": "application/json",
        }

    def api(self, method: str, path: str, body: object = None) -> Any:
        """Call API v2."""
        return json.loads(self._request(method, f"/api/v2/{path}", json.dumps(body) if body else None) or "null")

    def metrics(self) -> str:
        """Its own metrics as text."""
        return self._request("GET", "/metrics", None)

    def _request(self, method: str, path: str, body: str | None) -> str:
        connection = http.client.HTTPSConnection(*self._endpoint, timeout=_TIMEOUT_SECONDS, context=self._context)
        try:
            connection.request(method, path, body, self._headers)
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
            if response.status == http.HTTPStatus.OK:
                return text
            found = f"{response.status} {text.strip()[:200]}"
        except (OSError, http.client.HTTPException) as error:
            found = str(error)
        finally:
            connection.close()
        raise AlertmanagerError(
            f'found "{found}", expected an answer of Alertmanager; see "journalctl -u prometheus-alertmanager"'
        )
