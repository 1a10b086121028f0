"""Asks the site agents for their status, for programs on hosts that may have no agent: backups and monitors."""

import contextlib
import http.client
import json
from collections.abc import Iterable
from typing import Any

from ha_mail import tls

TIMEOUT_SECONDS = 3
Status = dict[str, Any]


def _fetch(agent: str, tls_directory: str, identity: str) -> Status | None:
    try:
        context = tls.mutual(tls_directory, identity=identity)
        with contextlib.closing(http.client.HTTPSConnection(agent, timeout=TIMEOUT_SECONDS, context=context)) as link:
            link.request("GET", "/status")
            status = json.load(link.getresponse())
            return {key: status[key] for key in ("site", "mode", "epoch", "active")}
    except (OSError, ValueError, KeyError, TypeError, http.client.HTTPException):
        return None


def ask(agents: Iterable[str], tls_directory: str, identity: str = "node") -> Status | None:
    """``{site, mode, epoch, active}`` of a site; None if no agent answers.

    A node that has just booted is closed although its site is not, so such an answer counts only if none is better.

    :param agents: NAME:PORT of each
    """
    answers = []
    for agent in agents:
        if status := _fetch(agent, tls_directory, identity):
            if status["mode"] in ("active", "passive"):
                return status
            answers.append(status)
    return max(answers, key=lambda status: (status["epoch"], status["mode"] != "closed"), default=None)
