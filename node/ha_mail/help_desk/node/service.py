"""Serves one connection, which is standard input: from a mail server over TLS, or from a local user."""

import functools
import json
import os
import pwd
import socket
import struct
import sys
from typing import Any

from ha_mail import Problem, tls
from ha_mail.help_desk import local_socket, settings

STAFF_USER, PAGE_USER = "ha-mail-help-desk", "ha-mail-password-page"
REQUEST_SECONDS = 15


def _serve_local(connection: socket.socket) -> None:
    from ha_mail.help_desk import cli  # noqa: PLC0415 - a third of a second, which mail servers do not wait for

    _pid, uid, _gid = struct.unpack("3i", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
    user = pwd.getpwuid(uid).pw_name
    _data, descriptors, _flags, _address = socket.recv_fds(connection, 1, 3)
    request = json.loads(connection.makefile("rb").readline(local_socket.LARGEST_REQUEST_BYTES))
    if user == PAGE_USER:
        code = cli.main(["account", "close-sessions"])
    elif user == STAFF_USER and request["staff"] and len(descriptors) == 3:
        for number, descriptor in enumerate(descriptors):
            os.dup2(descriptor, number)
        sys.stdin, sys.stdout, sys.stderr = (
            open(number, mode, encoding="utf-8", closefd=False)  # noqa: SIM115 - until the process ends
            for number, mode in enumerate("rww")
        )
        try:
            code = cli.main(request["words"], request["staff"])
        except SystemExit as usage:
            code = int(usage.code or 0)
        sys.stdout.flush()
        sys.stderr.flush()
    else:
        raise Problem(f"refused the user {user}")
    connection.sendall(b"%d\n" % code)


def _serve_peer(connection: socket.socket) -> None:
    from ha_mail.help_desk.node import operations  # noqa: PLC0415 - not needed for a local user

    ours = settings.read()
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    with tls.mutual(ours.tls, server=True).wrap_socket(connection, server_side=True) as secured:
        if not tls.peer_names(secured) & {member["fqdn"].lower() for member in ours.members}:
            raise Problem(f"refused a certificate for {sorted(tls.peer_names(secured))}, expected a mail server's")
        name, arguments = json.loads(secured.makefile("rb").readline())

        def respond(key: str, value: Any) -> None:
            secured.sendall(json.dumps({key: value}).encode() + b"\n")

        try:
            operations.run(ours, name, arguments, functools.partial(respond, "result"))
        except Problem as problem:
            print(f"{name}: {problem}", file=sys.stderr)
            respond("problem", str(problem))


def main() -> None:
    """:raises Problem: the other side is refused, or has left"""
    with socket.socket(fileno=os.dup(0)) as connection:
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        connection.settimeout(REQUEST_SECONDS)
        try:
            (_serve_local if connection.family == socket.AF_UNIX else _serve_peer)(connection)
        except (OSError, ValueError) as error:
            raise Problem(f"a request has failed: {error}") from None
