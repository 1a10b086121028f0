"""account vacation and stop-filters."""

import argparse
import datetime
import sys

from ha_mail import Problem
from ha_mail.help_desk import dates, mailbox, sieve_script
from ha_mail.help_desk.desk import Desk, Outcome

NEW_SCRIPT = "out-of-office"
LONGEST_MESSAGE, LONGEST_SUBJECT = 10_000, 200


def _reply(given: argparse.Namespace) -> tuple[str, str, datetime.date | None, datetime.date | None]:
    message = sys.stdin.read(LONGEST_MESSAGE + 1) if given.message == "-" else given.message
    subject = (given.subject or "").strip()
    for name, text, longest in (("--message", message, LONGEST_MESSAGE), ("--subject", subject, LONGEST_SUBJECT)):
        if len(text) > longest or any(one == "\0" or "\ud800" <= one <= "\udfff" for one in text):
            raise Problem(f"{name}: expected text in UTF-8, of at most {longest} characters. Nothing was changed.")
    message = "\n".join(message.removeprefix("\N{BYTE ORDER MARK}").strip().splitlines())
    if not message or len(subject.splitlines()) > 1:
        raise Problem("expected a message that is not empty, and a subject of one line. Nothing was changed.")
    first, last = (
        None if text is None else dates.day(name, text)
        for name, text in (("--from", given.first_day), ("--until", given.last_day))
    )
    today = datetime.datetime.now(datetime.UTC).date()
    if last and last < (earliest := max(first or today, today)):
        raise Problem(f"--until: found {last}, expected {earliest} or later. Nothing was changed.")
    return subject, message, first, last


def vacation(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Set or end the out-of-office reply. The other filters stay."""
    if given.off and (given.subject, given.first_day, given.last_day) != (None, None, None):
        raise Problem("found --off with --subject, --from or --until, expected it alone. Nothing was changed.")
    reply = None if given.off else _reply(given)
    with desk.reading() as cursor:
        account = desk.account(cursor, given.address)
    names, active, before = mailbox.scripts(account.user_by_id)
    after = sieve_script.with_reply(before, *reply) if reply else sieve_script.without_reply(before)
    state = f"on from {reply[2] or 'now'} until {reply[3] or 'it is turned off'}" if reply else "off"
    if after == before:
        return Outcome([f"The out-of-office reply of {account.address} is already {state}."])
    summary = f"{account.address}: {state}"
    desk.write(lambda cursor: desk.record(cursor, "account vacation", summary, accounts=[account.address]))
    if not desk.dry_run:
        # An inactive script of that name is the user's.
        candidates = (NEW_SCRIPT + f"-{number}" * bool(number) for number in range(len(names) + 1))
        name = active or next(one for one in candidates if one not in names)
        mailbox.output(account.user_by_id, "sieve put", name, options=["-a"], text=after)
    lines = [f"The out-of-office reply of {account.address} {'would be' if desk.dry_run else 'is'} {state}."]
    if reply and account.state != "active":
        lines.append(f"No reply is sent while the account is {account.state}.")
    return Outcome(lines, changed=True)


def stop_filters(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Deactivate the active filter script. It stays stored."""
    with desk.reading() as cursor:
        account = desk.account(cursor, given.address)
    _names, active, _text = mailbox.scripts(account.user_by_id)
    if not active:
        return Outcome([f"{account.address} has no active filter script."])
    summary = f"{account.address}: {active}"
    desk.write(lambda cursor: desk.record(cursor, "account stop-filters", summary, accounts=[account.address]))
    if not desk.dry_run:
        mailbox.output(account.user_by_id, "sieve deactivate")
    return Outcome([f'The script "{active}" {"would be" if desk.dry_run else "is"} deactivated.'], changed=True)
