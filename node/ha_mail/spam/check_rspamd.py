"""Check that rspamd signs a message that it gets through its milter socket. Nothing is sent.

Usage: check-rspamd [--directory] [--wait=SECONDS]
"""

import socket
import struct
import sys
import time

from ha_mail import Problem, sockets

TIMEOUT_SECONDS = 5
# Milter protocol 6, with all actions and all options to omit replies.
SESSION = (
    b"O" + struct.pack("!III", 6, 0x1FF, 0xFF080),
    b"DC{daemon_name}\0check\0",
    b"Clocalhost\0" + b"4\0\0" + b"127.0.0.1\0",
    b"M<>\0",
    b"R<check@localhost>\0",
    b"LFrom\0check@localhost\0",
    b"N",
    b"Bcheck\r\n",
    b"E",
)


def check_signing() -> None:
    """Raise Problem or OSError unless the message is signed and accepted."""
    with socket.socket(socket.AF_UNIX) as milter, milter.makefile("rb") as replies:
        milter.settimeout(TIMEOUT_SECONDS)
        milter.connect("/run/rspamd/milter.sock")
        milter.sendall(b"".join(struct.pack("!I", len(packet)) + packet for packet in SESSION))
        signed = False
        while (reply := replies.read(int.from_bytes(replies.read(4))))[:1] in (b"O", b"c", b"i", b"h", b"m"):
            signed = signed or b"DKIM-Signature\0" in reply
    if reply != b"a" or not signed:
        raise Problem(f"found the reply {reply!r} and {'a' if signed else 'no'} signature, expected a signed message")


def check_directory() -> None:
    """Raise Problem or OSError unless a lookup succeeds."""
    response = sockets.ask("/run/ha-mail-senders", b'{"login": "", "address": "a@invalid"}\n', b"\n", TIMEOUT_SECONDS)
    if not response.startswith(b'{"domain"'):
        raise Problem(f"found {response!r}, expected an answer from the directory")


def main() -> None:
    """Exit with 1 and a message if a check still fails when the time is up."""
    options = dict(argument.partition("=")[::2] for argument in sys.argv[1:])
    if options.keys() - {"--directory", "--wait"} or not options.get("--wait", "0").isdecimal():
        sys.exit(__doc__)
    deadline = time.monotonic() + int(options.get("--wait", "0"))
    checks = {"rspamd": check_signing} | ({"ha-mail-senders": check_directory} if "--directory" in options else {})
    for unit, check in checks.items():
        while True:
            try:
                check()
                break
            except (OSError, Problem) as error:
                if time.monotonic() >= deadline:
                    sys.exit(f'{unit}: {error}. See "journalctl -u {unit}".')
                time.sleep(0.2)
