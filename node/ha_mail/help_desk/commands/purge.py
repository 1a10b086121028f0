"""message purge: moves one message out of all mailboxes, and back."""

import argparse
import collections
import contextlib
import dataclasses
import datetime
import itertools
import re
import uuid
from collections.abc import Iterable, Mapping

from ansible_collections.mail.ha.plugins.module_utils._directory import spelling
from ha_mail import Problem
from ha_mail.help_desk import dates, mailbox, progress
from ha_mail.help_desk.desk import Account, Desk, Outcome, table

FIELDS = "mailbox mailbox-guid uid guid hdr.message-id hdr.from hdr.subject.utf8"
SHOWN = 20
# An id that the sender chose may also be that of good mail, so each criterion has to match in full.
CRITERIA = {"message_id": ("header", "Message-ID"), "sender": ("header", "From"), "subject": ("subject",)}


@dataclasses.dataclass(frozen=True)
class Copy:
    """The message in one folder."""

    account: str
    mailbox: str
    folder: str
    folder_guid: str
    uid: str
    guid: str
    sender: str
    subject: str


def _plain(text: str) -> str:
    return " ".join(text.encode(errors="replace").decode().split())


def _values(message_id: str, sender: str, subject: str) -> dict[str, str]:
    # Not email.utils, which finds no address in the malformed headers of phishing.
    address = (re.findall(r"<([^<>]*)>", sender) or re.findall(r"[^\s(]+@[^\s(]+", sender) or [sender])[-1]
    address = spelling.address(_plain(address))
    return {"message_id": _plain(message_id).strip("<>"), "sender": address, "subject": _plain(subject)}


def criteria(given: argparse.Namespace) -> dict[str, str]:
    """:raises Problem: they do not name one message"""
    values = _values(given.message_id or "", given.sender or "", given.subject or "")
    wanted = {name: value for name, value in values.items() if getattr(given, name) is not None}
    if not all(wanted.values()) or not ("message_id" in wanted or wanted.keys() == {"sender", "subject"}):
        raise Problem(
            'expected --message-id, or both --sender and --subject, none of them empty. "ha-mail message trace" shows '
            "them. Nothing was changed."
        )
    return wanted


def matching(rows: mailbox.Rows, wanted: Mapping[str, str], accounts: Mapping[str, Account]) -> list[Copy]:
    """Dovecot finds substrings; these are the exact matches.

    :param accounts: by the name under which doveadm was asked
    """
    copies = []
    for row in rows:
        values, account = (
            _values(row["hdr.message-id"], row["hdr.from"], row["hdr.subject.utf8"]),
            accounts[row["username"]],
        )
        if wanted.items() <= values.items():
            place = (row["mailbox"], row["mailbox-guid"], row["uid"], row["guid"])
            copies.append(Copy(account.address, account.mailbox, *place, values["sender"], values["subject"]))
    return copies


def _move(user: str, folder: str, query: Iterable[str]) -> bool:
    """Whether there was such a message.

    :raises Problem: it has not moved
    """
    query = list(query)
    if not mailbox.rows(user, "search", *query):
        return False
    # It may exist, and then the move has the last word.
    with contextlib.suppress(Problem):
        mailbox.output(user, "mailbox create", folder)
    mailbox.output(user, "move", folder, *query)
    if mailbox.rows(user, "search", *query):
        raise Problem("the message is still there.")
    return True


def _overview(copies: list[Copy]) -> list[str]:
    counts = collections.Counter((one.sender, one.subject) for one in copies)
    kinds = [("COPIES", "FROM", "SUBJECT"), *((count, *kind) for kind, count in counts.most_common(SHOWN))]
    places = [("ACCOUNT", "FOLDER"), *((one.account, one.folder) for one in copies[:SHOWN])]
    return [*table(kinds), "", *table(places), *[f"... and {len(copies) - SHOWN} more"] * (len(copies) > SHOWN), ""]


def purge(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Move a message from all mailboxes to their folder of deleted mail."""
    if given.undo is not None:
        return _undo(desk, given)
    wanted, target = criteria(given), desk.settings.purge_folder
    since = dates.past("--since", given.since, datetime.datetime.now(datetime.UTC))
    with desk.reading() as cursor:
        accounts = {one.user_by_id: one for one in desk.accounts(cursor, given.domain)}
    # Dovecot does not unfold a header before it searches, so it gets one word of each criterion.
    words = itertools.chain(*((*CRITERIA[name], max(value.split(), key=len)) for name, value in wanted.items()))
    query = ["savedsince", f"{since.timestamp():.0f}", *words]
    rows, problems = progress.read_mailboxes(list(accounts), "fetch", FIELDS, *query)
    copies = [one for one in matching(rows, wanted, accounts) if one.folder != target]
    data = {"copies": list(map(dataclasses.asdict, copies))}
    searched = f"Searched {len(accounts)} mailboxes for mail since {dates.text_of(since.timestamp())}."
    if not copies:
        return Outcome([searched, f'No message outside "{target}" matches exactly.'], data, problems=problems)
    lines = [searched, "", *_overview(copies)]
    if len({(one.sender, one.subject) for one in copies}) > 1:
        problem = (
            "found different messages with this id, expected one. Add --sender and --subject. Nothing was changed."
        )
        return Outcome(lines, data, problems=[*problems, problem])
    if desk.dry_run:
        return Outcome([*lines, f'Copies that would be moved to "{target}": {len(copies)}.'], data, True, {}, problems)
    details = {
        "accounts": sorted({one.account for one in copies}),
        "folder": target,
        "copies": [(one.mailbox, one.folder, one.guid) for one in copies],
    }
    summary = f"{copies[0].sender}: {copies[0].subject}"
    record = desk.write(lambda cursor: desk.record(cursor, "message purge", summary, **details))
    users, moved = {one.mailbox: user for user, one in accounts.items()}, 0
    for copy in progress.counted(copies, "copies"):
        try:
            if not _move(
                users[copy.mailbox], target, ["mailbox-guid", copy.folder_guid, "uid", copy.uid, "guid", copy.guid]
            ):
                raise Problem("its user has just moved the message.")
            moved += 1
        except Problem as problem:
            problems.append(f"{copy.account}: {problem} Repeat the command.")
    lines += [
        f'Copies moved to "{target}": {moved} of {len(copies)}.',
        f"To undo: ha-mail message purge --undo {record}",
    ]
    return Outcome(lines, {**data, "moved": moved, "undo": record}, bool(moved), problems=problems)


def _undo(desk: Desk, given: argparse.Namespace) -> Outcome:
    if any(getattr(given, name) is not None for name in CRITERIA):
        raise Problem("found --undo with search criteria, expected it alone. Nothing was changed.")
    with desk.reading() as cursor:
        found = None
        with contextlib.suppress(ValueError):
            statement = "SELECT details FROM mail.audit_log WHERE id = %s AND details ? 'copies'"
            cursor.execute(statement, (str(uuid.UUID(given.undo.strip())),))
            found = cursor.fetchone()
        accounts = {one.mailbox: one for one in desk.accounts(cursor, given.domain)}
    copies = [copy for copy in found[0]["copies"] if copy[0] in accounts] if found else []
    if not found or not copies:
        raise Problem(
            f'found no purge {given.undo!r} in your mailboxes. "ha-mail audit" lists them. Nothing was changed.'
        )
    if desk.dry_run:
        return Outcome([f"Copies that would be moved back, if they are still there: {len(copies)}."], changed=True)
    addresses = sorted({accounts[copy[0]].address for copy in copies})
    desk.write(lambda cursor: desk.record(cursor, "message purge --undo", found[0]["summary"], accounts=addresses))
    moved, problems = 0, []
    for name, folder, guid in progress.counted(copies, "copies"):
        user, query = accounts[name].user_by_id, ["mailbox", found[0]["folder"], "guid", guid]
        try:
            # One of them: copies in several folders share their GUID.
            if rows := mailbox.rows(user, "search", *query):
                moved += _move(user, folder, [*query, "uid", rows[0]["uid"]])
        except Problem as problem:
            problems.append(f"{accounts[name].address}: {problem} Repeat the command.")
    lines = [f"Copies moved back: {moved} of {len(copies)}."]
    if gone := len(copies) - moved - len(problems):
        problems.append(
            f'{gone} are no longer in "{found[0]["folder"]}": moved back before, or expired. A backup may have them.'
        )
    return Outcome(lines, {"moved": moved}, bool(moved), problems=problems)
