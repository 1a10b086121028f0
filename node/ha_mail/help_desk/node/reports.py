"""This node's share of "ha-mail status" and "ha-mail message trace"."""

import concurrent.futures
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._trace import node_search
from ansible_collections.mail.ha.plugins.module_utils._trace.mail_journal import MailJournal
from ha_mail import Problem, commands, maintenance
from ha_mail.help_desk.node import queue
from ha_mail.help_desk.settings import Settings

CHECK_SECONDS = 20


def _failure(name: str, command: list[str]) -> str:
    try:
        done = commands.run(*command, seconds=CHECK_SECONDS)
    except Problem as problem:
        return f"{name}: {problem}"
    return f"{name}: {' '.join((done.stderr or done.stdout).split())[-400:]}" if done.returncode else ""


def status(settings: Settings) -> dict[str, Any]:
    """Its checks, its maintenance state and the sizes of its queues."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        problems = list(pool.map(_failure, settings.checks, settings.checks.values()))
    state, unreadable = maintenance.read_state()
    queues = {name: len(queue.places([name])) for name in queue.QUEUES}
    return {"maintenance": state, "queues": queues, "problems": list(filter(None, [*problems, unreadable]))}


def trace(**parameters: Any) -> dict[str, Any]:
    """With the parameters of mail.ha.mail_log_info."""
    seconds = parameters["timeout"]
    try:
        found: dict[str, Any] = node_search.answer(
            {**parameters, "spool": queue.SPOOL},
            MailJournal(seconds),
            lambda: asking.lines(node_search.QUEUE, seconds, []),
        )
    except asking.NoAnswer as error:
        raise Problem(f"its log could not be read: {error}.") from None
    return found
