"""queue list, hold, release, retry and delete."""

import argparse
import contextlib
import re
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, spelling
from ha_mail import Problem
from ha_mail.help_desk import cluster, dates
from ha_mail.help_desk.desk import Desk, Outcome, table

# {action: (the queues that it takes messages from, what it does)}
ACTIONS = {
    "hold": (["incoming", "active", "deferred"], "put on hold"),
    "release": (["hold"], "released"),
    "retry": (["deferred"], "retried"),
    "delete": (["hold"], "deleted"),
}
SHOWN = 20


def _selection(desk: Desk, given: argparse.Namespace) -> dict[str, Any]:
    """The arguments of node/queue.select."""
    if wrong := [one for one in given.ids if not re.fullmatch(r"[0-9A-Za-z]{6,32}[*!]?", one)]:
        raise Problem(f'found {wrong[0]!r}, expected a queue id from "ha-mail queue list". Nothing was changed.')
    selection: dict[str, Any] = {"domains": list(desk.domains), "ids": [one.rstrip("*!") for one in given.ids]}
    for name in ("sender", "recipient"):
        if (text := getattr(given, name)) is not None:
            selection[name] = spelling.address(text.strip().strip("<>").removeprefix("@"))
            if addresses.check_destination(selection[name]) and addresses.check_domain(selection[name]):
                raise Problem(f"--{name}: found {text!r}, expected an address or a domain. Nothing was changed.")
    if given.account is not None:
        with desk.reading() as cursor:
            selection["account"] = desk.account(cursor, given.account).address
    return selection


def _lines(messages: list[dict[str, Any]], total: int) -> list[str]:
    rows = [["NODE", "ID", "QUEUE", "ARRIVED", "FROM", "TO", "REASON"]]
    for one in messages:
        first, *others = one["recipients"] or ["-"]
        sender = one["sender"] or "<>"
        if one["is_redirect"] or one["account"] not in ("", one["sender"]):
            sender += f" ({'redirect by ' * one['is_redirect']}{one['account']})"
        place = [one["node"], one["id"], one["queue"], dates.text_of(one["arrived"])]
        rows.append([*place, sender, first + f" and {len(others)} more" * bool(others), one["reason"][:200]])
    return (table(rows) if messages else []) + [f"... and {total - len(messages)} more"] * (total > len(messages))


def _select(desk: Desk, shown: int, **selection: Any) -> tuple[cluster.Answers, list[dict[str, Any]], int]:
    answers = cluster.ask_all(desk.settings, "queue_select", cluster.LONG_ANSWER_SECONDS, shown=shown, **selection)
    messages = [{**one, "node": node} for node, found in answers.found.items() for one in found["messages"]]
    total = sum(len(found["ids"]) for found in answers.found.values())
    return answers, sorted(messages, key=lambda one: one["arrived"])[:shown], total


def list_queue(desk: Desk, given: argparse.Namespace) -> Outcome:
    """List the mail that waits on all mail servers, the oldest first."""
    answers, messages, total = _select(desk, given.limit, **_selection(desk, given))
    lines = [*_lines(messages, total), f"Waiting on {', '.join(answers.found) or 'no node'}: {total}."]
    return Outcome(lines, {"messages": messages, "total": total}, missing=answers.missing)


def _owners_of_redirects(desk: Desk, answers: cluster.Answers) -> dict[str, str]:
    """``{queue id: the user for doveadm}``. A former address stands for its account."""
    redirects = {name: address for found in answers.found.values() for name, address in found["redirects"].items()}
    users = {}
    with desk.reading() as cursor:
        for address in set(redirects.values()):
            cursor.execute("SELECT account FROM mail.logins WHERE username = %s", (address,))
            with contextlib.suppress(Problem):
                users[address] = desk.account(cursor, (cursor.fetchone() or [address])[0]).user_by_id
    if orphans := sorted(name for name, address in redirects.items() if address not in users):
        raise Problem(
            f"found redirects that cannot be returned to an account of yours: {', '.join(orphans[:SHOWN])}. They may "
            "be the only copy; root can read them with postcat, and delete them with postsuper. Nothing was changed."
        )
    return {name: users[address] for name, address in redirects.items()}


def change(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Run one of ACTIONS on the messages that are selected now, and on no later ones."""
    selection, (queues, done) = _selection(desk, given), ACTIONS[given.action]
    if bool(given.ids or selection.keys() - {"domains", "ids"}) == given.all:
        raise Problem(
            "expected either queue ids, --account, --sender or --recipient, or else --all. Nothing was changed."
        )
    # A deletion cannot be undone, so it takes only what was named or put on hold first.
    queues = [] if given.action == "delete" and given.ids else queues
    answers, messages, total = _select(desk, SHOWN, queues=queues, **selection)
    chosen = {node: found["ids"] for node, found in answers.found.items() if found["ids"]}
    lines, data = _lines(messages, total), {"selected": chosen}
    if unknown := set(selection["ids"]).difference(*(found["known"] for found in answers.found.values())):
        problem = f'found no message {", ".join(sorted(unknown))} in "ha-mail queue list". Nothing was changed.'
        return Outcome([], data, missing=answers.missing, problems=[problem])
    if other := sum(len(found["known"]) for found in answers.found.values()) - total:
        lines.append(f"Left alone, because they are not in the queue {' or '.join(queues)}: {other}.")
    returned = _owners_of_redirects(desk, answers) if given.action == "delete" else {}
    if returned:
        lines.append(
            f"Redirects, which may be the only copy and so go to their account's INBOX first: {len(returned)}."
        )
    if desk.dry_run or not total:
        lines.append(f"Messages {'that would be ' * desk.dry_run}{done}: {total}.")
        return Outcome(lines, data, bool(total), answers.missing)
    criteria = [f"{name} {selection[name]}" for name in ("account", "sender", "recipient") if name in selection]
    summary = f"{total} messages; {', '.join(criteria + selection['ids'][:SHOWN]) or 'all'}"
    accounts = [selection["account"]] if "account" in selection else []
    desk.write(lambda cursor: desk.record(cursor, f"queue {given.action}", summary, accounts=accounts, ids=chosen))
    request = {"action": given.action, "queues": queues}
    requests = {
        node: {**request, "ids": ids, "return_to": {one: returned[one] for one in returned.keys() & ids}}
        for node, ids in chosen.items()
    }
    results = cluster.ask_each(desk.settings, "queue_change", requests, cluster.LONG_ANSWER_SECONDS)
    count = sum(results.found.values())
    late = sum(len(chosen[node]) for node in results.found) - count
    problems = [f'{late} left their queue meanwhile; see "ha-mail message trace".'] * bool(late)
    lines.append(f"Messages {done}: {count} of {total}.")
    return Outcome(lines, {**data, "count": count}, bool(count), answers.missing | results.missing, problems)
