"""Exits with 0 if the TLS policy table answers. It asks for an address literal, which needs no DNS."""

import sys

from ha_mail import sockets

PATH = "/run/ha-mail-tls-policy"
EXPECTED = b"9:NOTFOUND ,"


def main() -> None:
    """The program."""
    try:
        reply = sockets.ask(PATH, b"18:policy [127.0.0.1],", b",", 4)
    except OSError as error:
        sys.exit(f"{PATH}: {error}, expected an answer. Outbound mail is deferred.")
    if reply != EXPECTED:
        sys.exit(f"{PATH}: found {reply!r}, expected {EXPECTED!r}.")
