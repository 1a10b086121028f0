"""Routing in the local HAProxy instance, through its runtime API.

HAProxy's own checks cannot tell the primary from a former one that has not yet heard of its successor.
"""

import socket

from ha_mail import Problem

SOCKET = "/run/ha-mail-valkey-proxy/admin.sock"
STOPPED = "0"  # srv_op_state


def _call(command: str) -> str:
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(1)
            connection.connect(SOCKET)
            connection.sendall(f"{command}\n".encode())
            with connection.makefile(encoding="utf-8") as reply:
                return reply.read()
    except OSError as error:
        raise Problem(f"The proxy does not answer ({error}). Restart ha-mail-valkey-proxy.") from error


def route(backend: str, target: str) -> None:
    """Enable only the server of this name in a backend, and end the sessions of the others."""
    rows = [line.split() for line in _call(f"show servers state {backend}").splitlines()[2:] if line]
    enabled = {row[3] for row in rows if row[5] != STOPPED}
    for name in enabled - {target}:
        _call(f"set server {backend}/{name} state maint; shutdown sessions server {backend}/{name}")
    if target and target not in enabled:
        _call(f"set server {backend}/{target} state ready")
