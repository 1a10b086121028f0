"""Has the mail servers close the sessions that the directory lists as revoked (migration 014)."""

from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import connection, revocations
from ha_mail.help_desk import cluster
from ha_mail.help_desk.desk import Desk

REMEDY = 'Sessions may still be open there. When the node is back, run "ha-mail account close-sessions".'


def close_revoked(desk: Desk, hold_mail_of: str = "") -> cluster.Answers:
    """Also those that an earlier command has left. Each node answers with the queue ids that it has put on hold."""
    if desk.dry_run:
        return cluster.Answers()

    def read(cursor: Any) -> tuple[list[dict[str, Any]], str]:
        return revocations.pending(cursor, desk.settings.node_names), connection.position(cursor)

    pending, position = desk.write(read)
    requests = {
        name: {"revocations": due, "position": position, "hold_mail_of": hold_mail_of}
        for name in desk.settings.node_names
        if (due := [one for one in pending if name in one["nodes"]]) or hold_mail_of
    }
    answers = cluster.ask_each(desk.settings, "revoke", requests)
    remedy = "Sessions may still be open there, and mail is not on hold. Repeat the lock when the node is back."
    remedy = remedy if hold_mail_of else REMEDY
    answers.missing = {name: f"{reason.rstrip('.')}. {remedy}" for name, reason in answers.missing.items()}
    return answers
