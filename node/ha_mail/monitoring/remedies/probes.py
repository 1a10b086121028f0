"""Liveness probes. None needs the directory, a mailbox or another node, whose failure would look like a hang."""

import contextlib
import http.client
import pathlib
import socket
import ssl
import struct
import urllib.parse

# FAILING is a refusal or a wrong answer. systemd restarts what has died, and a restart repairs no configuration.
OK, HUNG, FAILING = "ok", "hung", "failing"


def unix_socket(path: str, request: bytes, expected: bytes, timeout: float) -> str:
    """Probe a socket whose response starts with ``expected``."""
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(timeout)
            connection.connect(path)
            if request:
                connection.sendall(request)
            with connection.makefile("rb") as response:
                return OK if response.read(len(expected)) == expected else FAILING
    except (TimeoutError, BlockingIOError):  # the latter: the backlog is full, because no process accepts
        return HUNG
    except OSError:
        return FAILING


def process_state(pid: int) -> str:
    """The state letter of proc_pid_stat(5); empty if the process has ended."""
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_bytes().rpartition(b") ")[2][:1].decode()
    except OSError:
        return ""


def dovecot(timeout: float) -> str:
    """The master has to start a process for each of these connections."""
    return unix_socket("/run/dovecot/health-check", b"", b"PONG", timeout)


def postfix(timeout: float, spool: str = "/var/spool/postfix") -> str:
    """Wait for the greeting of discard(8). That of smtpd would also wait for lookups and the milter."""
    # A running discard(8) answers up to max_use connections without the master.
    with contextlib.suppress(OSError, ValueError):
        if process_state(int(pathlib.Path(spool, "pid/master.pid").read_bytes())) == "T":
            return HUNG
    return unix_socket(f"{spool}/private/discard", b"", b"protocol\0", timeout)


def haproxy(timeout: float) -> str:
    """The worker serves this socket from the event loop of its clients, and regardless of their limit."""
    return unix_socket("/run/haproxy/admin.sock", b"show info\n", b"Name: ", timeout)


def rspamd(timeout: float) -> str:
    """A scanner negotiates the milter options in its event loop. A scan could also wait for DNS or Valkey."""
    header = struct.pack("!Ic", 13, b"O")
    return unix_socket("/run/rspamd/milter.sock", header + struct.pack("!III", 6, 0x1FF, 0xFF080), header, timeout)


def valkey(timeout: float) -> str:
    """The demand for a password is answer enough."""
    return unix_socket("/run/ha-mail-valkey/server.sock", b"PING\r\n", b"-NOAUTH", timeout)


def valkey_proxy(timeout: float) -> str:
    """The runtime API answers without any Valkey server."""
    return unix_socket("/run/ha-mail-valkey-proxy/admin.sock", b"show info\n", b"Name: ", timeout)


def patroni(url: str, context: ssl.SSLContext, timeout: float) -> str:
    """/liveness runs no query, and answers 503 if the main loop is stuck (Patroni's manual, "REST API")."""
    host = urllib.parse.urlsplit(url).netloc
    try:
        with contextlib.closing(http.client.HTTPSConnection(host, timeout=timeout, context=context)) as connection:
            connection.request("GET", "/liveness")
            with connection.getresponse() as response:
                return {200: OK, 503: HUNG}.get(response.status, FAILING)
    except TimeoutError:
        return HUNG
    except (OSError, http.client.HTTPException):
        return FAILING
