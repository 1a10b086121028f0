"""The command line of ha-mail."""

import argparse
from collections.abc import Callable
from typing import Any

from ha_mail.help_desk.commands import accounts, credentials, filters, overview, purge, queue, trace

# For root only. They keep their own options, and work on this node alone.
TOOLS = {"replicator": "Mailbox replication on this node.", "queue-journal": "Queue replication on this node."}
EPILOG = "Exit code: 0 if all was done, 1 if something failed or a node did not answer, 2 for a wrong command line."


def _count(text: str) -> int:
    if not (text.isascii() and text.isdigit() and 0 < int(text) <= 100_000):
        raise argparse.ArgumentTypeError(f"found {text!r}, expected a number from 1 to 100000")
    return int(text)


def _command(
    group: Any, name: str, run: Callable[..., object], summary: str = "", *, changes: bool = False
) -> argparse.ArgumentParser:
    summary = summary or run.__doc__ or ""
    command: argparse.ArgumentParser = group.add_parser(
        name, help=summary, description=summary, epilog=EPILOG, allow_abbrev=False
    )
    command.set_defaults(run=run, dry_run=False, reason="", person=None)
    command.add_argument("--json", action="store_true", help="print the result as JSON")
    if changes:
        command.add_argument("-n", "--dry-run", action="store_true", help="show what would happen, and change nothing")
        command.add_argument("--reason", default="", metavar="TEXT", help="why, for the audit trail")
        command.add_argument("--person", metavar="NAME", help="who, for the audit trail (only root)")
    return command


def _account_commands(group: Any) -> None:
    def command(name: str, run: Callable[..., object], changes: bool = True) -> argparse.ArgumentParser:
        parser = _command(group, name, run, changes=changes)
        parser.add_argument("address", metavar="ADDRESS")
        return parser

    listing = _command(group, "list", accounts.list_accounts)
    listing.add_argument("--domain", help="only this domain")
    listing.add_argument("--locked", action="store_true", help="only locked accounts")
    listing.add_argument("--usage", action="store_true", help="with the space used, which opens each mailbox")
    command("show", accounts.show, changes=False)
    command("lock", credentials.lock)
    command("unlock", credentials.unlock)
    command("reset-password", credentials.reset_password).add_argument(
        "--password-stdin", action="store_true", help="read it from standard input, instead of generating one"
    )
    command("unblock", credentials.unblock).add_argument(
        "--client", metavar="IP", help="only from this address; by default from all that are blocked for the account"
    )
    vacation = command("vacation", filters.vacation)
    choice = vacation.add_mutually_exclusive_group(required=True)
    choice.add_argument("--message", metavar="TEXT", help='the reply; "-" reads it from standard input')
    choice.add_argument("--off", action="store_true", help="end the replies")
    vacation.add_argument("--subject", metavar="TEXT", help="by default that of the message that is answered")
    vacation.add_argument("--from", dest="first_day", metavar="YYYY-MM-DD", help="the first day, in UTC")
    vacation.add_argument("--until", dest="last_day", metavar="YYYY-MM-DD", help="the last day, in UTC")
    choice = command("app-password", credentials.app_password).add_mutually_exclusive_group()
    choice.add_argument("--add", metavar="NAME", help="create one, for example for a phone")
    choice.add_argument("--revoke", metavar="NAME", help="delete one, and end the account's sessions")
    command("stop-filters", filters.stop_filters)
    _command(group, "close-sessions", credentials.close_sessions, changes=True)


def _queue_commands(group: Any) -> None:
    summaries = {
        "list": "",
        "hold": "Keep messages in the queue until they are released.",
        "release": "Deliver held messages.",
        "retry": "Try deferred messages again now.",
        "delete": "Delete messages for good, without a bounce: those that are named by id, or else held ones.",
    }
    for name, summary in summaries.items():
        command = _command(group, name, queue.change if summary else queue.list_queue, summary, changes=bool(summary))
        command.add_argument("ids", nargs="*", metavar="ID", help="queue ids")
        command.add_argument("--account", metavar="ADDRESS", help="what this account or its filter has sent")
        command.add_argument("--sender", help="the envelope sender, or its domain")
        command.add_argument("--recipient", help="one of the recipients, or its domain; affects the whole message")
        if summary:
            command.add_argument("--all", action="store_true", help="all messages")
        else:
            command.add_argument("--limit", type=_count, default=100, help="how many are shown (100)")


def _message_commands(group: Any) -> None:
    command = _command(group, "trace", trace.trace)
    for name in ("sender", "recipient", "subject", "message-id"):
        command.add_argument(f"--{name}", metavar="TEXT", help="a part is enough")
    command.add_argument("--since", default="2 days ago", metavar="TIME", help="how far back (2 days ago)")
    command.add_argument("--limit", type=_count, default=20, help="how many are shown (20)")
    command = _command(group, "purge", purge.purge, changes=True)
    command.add_argument("--message-id", metavar="ID", help="the whole Message-ID")
    command.add_argument("--sender", metavar="ADDRESS", help="the address in the From header")
    command.add_argument("--subject", metavar="TEXT", help="the whole subject")
    command.add_argument("--since", default="14 days ago", metavar="TIME", help="how far back (14 days ago)")
    command.add_argument("--domain", help="only the mailboxes of this domain")
    command.add_argument("--undo", metavar="ID", help="move back what this purge has moved")


def parser() -> argparse.ArgumentParser:
    """Sets ``run`` to the function of the command."""
    description = "Daily work on the whole mail cluster."
    top = argparse.ArgumentParser("ha-mail", description=description, epilog=EPILOG, allow_abbrev=False)
    subjects = top.add_subparsers(required=True, metavar="COMMAND")
    _command(subjects, "status", overview.status)
    for name, summary, add in (
        ("account", "Show, lock and help accounts.", _account_commands),
        ("queue", "List and change waiting mail.", _queue_commands),
        ("message", "Trace or purge a message.", _message_commands),
    ):
        subject = subjects.add_parser(name, help=summary, description=summary, allow_abbrev=False)
        add(subject.add_subparsers(required=True, dest="action", metavar="ACTION"))
    audit = _command(subjects, "audit", overview.audit)
    audit.add_argument("address", nargs="?", metavar="ADDRESS", help="only this account")
    audit.add_argument("--limit", type=_count, default=50, help="how many are shown (50)")
    for name, summary in TOOLS.items():
        subjects.add_parser(name, help=f"{summary} Only root.")
    return top
