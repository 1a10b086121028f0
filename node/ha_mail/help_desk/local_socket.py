"""How users without root reach the service of this node. The service tells them apart by their user id."""

import json
import os
import shlex
import socket
import sys

from ha_mail import Problem

PATH = "/run/ha-mail-help-desk"
LARGEST_REQUEST_BYTES = 200_000


def _call(request: object, descriptors: list[int], seconds: float | None) -> int:
    line = json.dumps(request).encode() + b"\n"
    if len(line) > LARGEST_REQUEST_BYTES:
        raise Problem(f"found a command of {len(line)} bytes, expected at most {LARGEST_REQUEST_BYTES}.")
    try:
        with socket.socket(socket.AF_UNIX) as service:
            service.settimeout(seconds)
            service.connect(PATH)
            socket.send_fds(service, [b" "], descriptors)
            service.sendall(line)
            return int(service.makefile("rb").readline())
    except (OSError, ValueError) as error:
        raise Problem(
            f'the service has failed ({error}). Try another mail server; see "journalctl -t ha-mail".'
        ) from None


def run_ssh_command(name: str) -> int:
    """The forced command of a staff key. No shell sees what was typed. Returns the exit code."""
    try:
        words = shlex.split(os.environ.get("SSH_ORIGINAL_COMMAND", ""))
    except ValueError as error:
        raise Problem(f"cannot read the command: {error}. ssh needs a second pair of quotes around it.") from None
    streams = [sys.stdin.fileno(), sys.stdout.fileno(), sys.stderr.fileno()]
    return _call({"staff": name, "words": words[1:] if words[:1] == ["ha-mail"] else words}, streams, None)


def close_revoked_sessions(seconds: float) -> bool:
    """For the password page. Whether all mail servers have done it."""
    try:
        return not _call({}, [], seconds)
    except Problem:
        return False
