"""check-clamav ping: succeed if clamd answers.

check-clamav metrics FILE: write the build time of the signatures that clamd has loaded, for the node exporter.
"""

import socket
import sys
import time

from ha_mail import files

SOCKET = "/run/clamav/clamd.ctl"
TIMEOUT_SECONDS = 3
METRIC = "ha_mail_virus_signatures_timestamp_seconds"


def query(command: str, expected: str) -> str:
    """The answer of clamd to a command.

    :raises ValueError: it does not begin as expected
    """
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(TIMEOUT_SECONDS)
        connection.connect(SOCKET)
        connection.sendall(f"n{command}\n".encode())
        with connection.makefile(encoding="ascii") as stream:
            answer = stream.readline().strip()
    if not answer.startswith(expected):
        raise ValueError(f"found {answer!r}, expected {expected}")
    return answer


def built_at(version: str) -> int:
    """The Unix time in "ClamAV VERSION/SERIAL/LOCAL TIME"; 0 if the official signatures are not loaded."""
    return int(time.mktime(time.strptime(version.rpartition("/")[2]))) if "/" in version else 0


def main() -> None:
    """Run one command."""
    try:
        match sys.argv[1:]:
            case ["ping"]:
                query("PING", "PONG")
            case ["metrics", path]:
                files.replace(path, f"# TYPE {METRIC} gauge\n{METRIC} {built_at(query('VERSION', 'ClamAV'))}\n")
            case _:
                sys.exit(__doc__)
    except (OSError, ValueError) as error:
        sys.exit(f'clamd at {SOCKET}: {error}. See "journalctl -u clamav-daemon".')
