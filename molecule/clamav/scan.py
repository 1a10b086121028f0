"""scan.py BYTES: as an unprivileged user, scan a clean and an infected message of that size."""

import base64
import os
import socket
import sys

HEADER = (
    b"From: a@lab.test\nMIME-Version: 1.0\nContent-Type: application/octet-stream\n"
    b"Content-Transfer-Encoding: base64\n\n"
)


def scan(ending):
    message = HEADER + base64.encodebytes(b"x" * (int(sys.argv[1]) * 57 // 77) + ending)
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(120)
        connection.connect("/run/clamav/clamd.ctl")
        connection.sendall(b"nINSTREAM\n" + len(message).to_bytes(4) + message + bytes(4))
        return connection.recv(1000).decode().strip()


os.setgid(65534)
os.setuid(65534)
verdicts = [scan(b"harmless"), scan(b"ha-mail-lab-virus")]
assert verdicts == ["stream: OK", "stream: Lab.Virus.UNOFFICIAL FOUND"], verdicts
