"""Closes the sessions of revoked logins on this node, and holds the mail of a locked account."""

import contextlib
from collections.abc import Callable
from typing import Any

from ha_mail import Problem
from ha_mail.dovecot.sessions import revocation
from ha_mail.help_desk.node import queue
from ha_mail.help_desk.settings import Settings

DATABASE_SECONDS = 10


def run(
    settings: Settings,
    respond: Callable[[Any], None],
    revocations: list[dict[str, Any]],
    position: str,
    hold_mail_of: str,
) -> None:
    """Answer when the established sessions are gone. The directory lists them until the second sweep is done too."""

    def hold() -> list[str]:
        return queue.hold_mail_of(hold_mail_of) if hold_mail_of else []

    def on_closed() -> None:
        held = hold()
        # The second sweep is due even if the caller has left.
        with contextlib.suppress(OSError):
            respond(held)

    # Also if the sessions cannot be closed.
    hold()
    revocation.revoke(revocations, position, settings.store, settings.submission_ports, on_closed)
    _finish(settings, [one["id"] for one in revocations], hold_mail_of)


def _finish(settings: Settings, ids: list[str], hold_mail_of: str) -> None:
    # Late, because this import takes longer than the first sweep.
    from ansible_collections.mail.ha.plugins.module_utils._directory import connection, revocations  # noqa: PLC0415

    options = {**settings.database, "timeout": DATABASE_SECONDS}
    try:
        with connection.connected(options) as link, link.cursor() as cursor:
            link.autocommit = True
            cursor.execute("SELECT mail.is_locked(%s)", (hold_mail_of,))
            if cursor.fetchone()[0]:
                queue.hold_mail_of(hold_mail_of)
            revocations.acknowledge(cursor, ids, [settings.name], settings.node_names)
    except connection.DirectoryError as error:
        raise Problem(str(error)) from None
