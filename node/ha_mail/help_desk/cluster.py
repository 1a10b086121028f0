"""Asks the mail servers at once. A request and its answer are one line of JSON each, over mutual TLS."""

import concurrent.futures
import dataclasses
import json
import socket
import ssl
from collections.abc import Mapping
from typing import Any

from ha_mail import Problem, tls
from ha_mail.help_desk.settings import Settings

CONNECT_SECONDS, HANDSHAKE_SECONDS, ANSWER_SECONDS = 3, 15, 60
LONG_ANSWER_SECONDS = 1800


@dataclasses.dataclass
class Answers:
    """By node. Each node that was asked is in one of the two."""

    found: dict[str, Any] = dataclasses.field(default_factory=dict)
    missing: dict[str, str] = dataclasses.field(default_factory=dict)


def _ask(context: ssl.SSLContext, member: dict[str, str], port: int, request: object, seconds: float) -> Any:
    with socket.create_connection((member["address"], port), CONNECT_SECONDS) as plain:
        plain.settimeout(HANDSHAKE_SECONDS)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # A node that loses power during a long operation is noticed within 20 s.
        plain.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL):
            plain.setsockopt(socket.IPPROTO_TCP, option, 2)
        with context.wrap_socket(plain, server_hostname=member["fqdn"]) as secured, secured.makefile("rb") as lines:
            secured.settimeout(seconds)
            secured.sendall(json.dumps(request).encode() + b"\n")
            line = lines.readline()
    if not line.endswith(b"\n"):
        raise Problem('closed the connection; see "journalctl -t ha-mail" there')
    answer = json.loads(line)
    if "problem" in answer:
        raise Problem(answer["problem"])
    return answer["result"]


def ask_each(
    settings: Settings, operation: str, arguments: Mapping[str, Mapping[str, Any]], seconds: float = ANSWER_SECONDS
) -> Answers:
    """Run an operation of node/operations.py.

    :param arguments: for each node that is to be asked
    """
    context, answers = tls.mutual(settings.tls), Answers()
    with concurrent.futures.ThreadPoolExecutor(len(settings.members)) as pool:
        calls = {
            name: pool.submit(_ask, context, member, settings.port, [operation, arguments[name]], seconds)
            for member in settings.members
            if (name := member["name"]) in arguments
        }
    for name, call in calls.items():
        try:
            answers.found[name] = call.result()
        except Problem as problem:
            answers.missing[name] = str(problem)
        except OSError as error:
            answers.missing[name] = f"did not answer ({error.strerror or error})"
    return answers


def ask_all(settings: Settings, operation: str, seconds: float = ANSWER_SECONDS, /, **arguments: Any) -> Answers:
    """The same, with one request for all."""
    return ask_each(settings, operation, dict.fromkeys(settings.node_names, arguments), seconds)
