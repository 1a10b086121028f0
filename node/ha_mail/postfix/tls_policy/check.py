"""Exits with 0 if the TLS policy table answers. It asks for an address literal, which needs no DNS."""

import socket
import sys

PATH = "/run/ha-mail-tls-policy"
EXPECTED = b"9:NOTFOUND ,"


def main() -> None:
    """The program."""
    with socket.socket(socket.AF_UNIX) as client:
        client.settimeout(4)
        try:
            client.connect(PATH)
            client.sendall(b"18:policy [127.0.0.1],")
            reply = client.recv(100)
        except OSError as error:
            sys.exit(f"{PATH}: {error}, expected an answer. Outbound mail is deferred.")
    if reply != EXPECTED:
        sys.exit(f"{PATH}: found {reply!r}, expected {EXPECTED!r}.")
