"""What this node knows of an account's logins."""

import contextlib
import json
import os
import socket
from typing import Any

from ha_mail import Problem, commands
from ha_mail.dovecot.sessions import submission
from ha_mail.dovecot.sessions.mailbox import SERVICES
from ha_mail.help_desk.settings import Settings

# Written by Dovecot's plugin last_login. A file's name is that of the mailbox, with ":" for "/".
LAST_LOGINS = "/var/lib/dovecot/last-login"
GUARD_SECONDS = 5


def last_logins(_settings: Settings) -> dict[str, int]:
    """``{mailbox: seconds since the epoch}``."""
    found = {}
    for entry in os.scandir(LAST_LOGINS):
        with contextlib.suppress(FileNotFoundError):
            found[entry.name.replace(":", "/")] = int(entry.stat().st_mtime)
    return found


def blocked(settings: Settings, names: list[str], client: str = "", unblock: bool = False) -> list[str]:
    """The networks that the login guard refuses for these login names."""
    networks = []
    for name in names:
        body = json.dumps({"login": name, "remote": client}).encode()
        head = f"POST /?command={'unblock' if unblock else 'blocked'} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n"
        try:
            # Not http.client, whose import takes longer than all of this.
            with socket.create_connection(("127.0.0.1", settings.login_guard_port), GUARD_SECONDS) as guard:
                guard.sendall(head.encode() + body)
                guard.shutdown(socket.SHUT_WR)
                networks += json.loads(guard.makefile("rb").read().partition(b"\r\n\r\n")[2])["blocked"]
        except (OSError, ValueError, KeyError) as error:
            raise Problem(
                f'its login guard does not answer ({error}). See "journalctl -u ha-mail-login-guard".'
            ) from None
    return networks


def _sessions(settings: Settings, address: str) -> list[dict[str, str]]:
    listed = json.loads(commands.output("doveadm", "-f", "json", "who", "-1") or "[]")
    found = [
        {"protocol": one["service"], "client": one["ip"], "member": one.get("user_member", "")}
        for one in listed
        if one["username"] == address and one["service"] in SERVICES
    ]
    connections = submission.connections(settings.submission_ports)
    senders = submission.logins({one.pid for one in connections})
    count = sum(senders.get(one.pid) == address for one in connections)
    return found + [{"protocol": "submission", "client": "a load balancer", "member": ""}] * count


def activity(settings: Settings, address: str, names: list[str], mailbox: str) -> dict[str, Any]:
    """Its sessions, its last login, and where it is blocked."""
    last_login = 0
    with contextlib.suppress(FileNotFoundError):
        last_login = int(os.stat(f"{LAST_LOGINS}/{mailbox.replace('/', ':')}").st_mtime)
    return {"sessions": _sessions(settings, address), "last_login": last_login, "blocked": blocked(settings, names)}
