"""What a mail server does for another one. Each request starts a process, so a module is imported only if needed."""

# ruff: noqa: PLC0415

from collections.abc import Callable
from typing import Any

from ha_mail import Problem
from ha_mail.help_desk.settings import Settings


def run(settings: Settings, name: str, arguments: dict[str, Any], respond: Callable[[Any], None]) -> None:
    """:raises Problem: it has failed"""
    match name:
        case "revoke":
            from ha_mail.help_desk.node import revoke

            revoke.run(settings, respond, **arguments)
        case "activity" | "blocked" | "last_logins":
            from ha_mail.help_desk.node import logins

            respond(getattr(logins, name)(settings, **arguments))
        case "queue_select" | "queue_change":
            from ha_mail.help_desk.node import queue

            respond((queue.select if name == "queue_select" else queue.change)(**arguments))
        case "status" | "trace":
            from ha_mail.help_desk.node import reports

            respond(reports.status(settings) if name == "status" else reports.trace(**arguments))
        case _:
            raise Problem(f"does not know the operation {name!r}. Run mail.ha.upgrade.")
