"""status and audit."""

import argparse
import json
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import connection, revocations
from ha_mail import Problem
from ha_mail.help_desk import cluster, dates
from ha_mail.help_desk.desk import Desk, Outcome, table

AUDIT = """SELECT id::text, extract(epoch FROM time)::float8, person, reason, details - 'copies' - 'ids'
FROM mail.audit_log WHERE %(address)s::text IS NULL OR details -> 'accounts' ? %(address)s
OR %(address)s IN (details #>> '{new,address}', details #>> '{old,address}', details #>> '{new,account}',
                   details #>> '{old,account}', details #>> '{new,member}', details #>> '{old,member}')
ORDER BY time DESC LIMIT %(limit)s"""


def status(desk: Desk, _given: argparse.Namespace) -> Outcome:
    """Show the state of each mail server and of the directory."""
    answers, problems = cluster.ask_all(desk.settings, "status"), []
    rows: list[tuple[object, ...]] = [("NODE", "STATE", "QUEUED", "DEFERRED", "ON HOLD")]
    for node, found in answers.found.items():
        problems += [f"{node}: {problem}" for problem in found["problems"]]
        state, queues = "degraded" if found["problems"] else found["maintenance"], found["queues"]
        rows.append((node, state, sum(queues.values()), queues["deferred"], queues["hold"]))
    lines = table(rows + [(node, "no answer", "-", "-", "-") for node in answers.missing])

    def read(cursor: Any) -> list[dict[str, Any]]:
        return list(revocations.pending(cursor, desk.settings.node_names))

    try:
        pending = desk.write(read)
        lines.append("The directory has a leader.")
        if nodes := sorted({node for one in pending for node in one["nodes"]}):
            lines.append(
                f"Sessions of revoked logins are still being closed on {', '.join(nodes)}. If that lasts for a minute, "
                'run "ha-mail account close-sessions".'
            )
    except connection.DirectoryError as error:
        problems.append(f"Accounts cannot be changed: {error}.")
    return Outcome(lines, {"nodes": answers.found}, missing=answers.missing, problems=problems)


def describe(details: dict[str, Any]) -> str:
    """A record of the audit trail in one line."""
    if "command" in details:
        return f"{details['command']}: {details['summary']}"
    if "table" not in details:
        return f"restore: {json.dumps(details.get('request'), ensure_ascii=False)}"
    old, new = details.get("old", {}), details.get("new", {})
    row, verb = new or old, "changed" if old and new else "added" if new else "removed"
    names = [str(row[key]) for key in ("address", "account", "alias", "name", "member", "destination") if key in row]
    fields = [f"{key}={new.get(key)}" for key in sorted(old | new) if old and new and old.get(key) != new.get(key)]
    fields += ["password"] * ("password_changed" in details)
    return f"{details['table']} {verb}: {' '.join(names)}" + (f" ({', '.join(fields)})" if fields else "")


def audit(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Show who has changed what in the last 90 days, the latest first."""
    if desk.domains and given.address is None:
        raise Problem(f"expected the address of an account in one of your domains: {', '.join(desk.domains)}.")
    with desk.reading() as cursor:
        address = None if given.address is None else desk.account(cursor, given.address).address
        cursor.execute(AUDIT, {"address": address, "limit": given.limit})
        records = [
            {"id": key, "time": seconds, "person": person, "reason": reason, "change": describe(details)}
            for key, seconds, person, reason, details in cursor.fetchall()
        ]
    rows = [("TIME", "PERSON", "REASON", "CHANGE")]
    for one in records:
        undo = f" (--undo {one['id']})" * one["change"].startswith("message purge:")
        rows.append((dates.text_of(one["time"]), one["person"], one["reason"], one["change"] + undo))
    return Outcome(table(rows), {"records": records})
