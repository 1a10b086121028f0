"""The commands of the compliance archive (docs/archive.md)."""

from __future__ import annotations

import argparse
import dataclasses
import io
import json
import os
import pwd
import shlex
import sys
import syslog
from collections.abc import Callable

from ha_mail import Problem
from ha_mail.archive import creation, heads, nightly, operations, query, second_copy, service, settings, status, store
from ha_mail.archive.operations import Outcome
from ha_mail.archive.settings import Settings

USER = "ha-mail-archive"
CRITERIA = query.TEXT_CRITERIA
TEXT_OPTIONS = {
    "address": "an address, the id of a mailbox, or *@DOMAIN",
    "since": "the first day, as 2026-03-04, in UTC",
    "before": "the day after the last one",
    "message_id": "a whole Message-ID",
    "subject": 'words or "a phrase" of the subject',
    "words": "the same for the text, the names in the header, and attachments",
    "reason": "for the audit trail",
    "case": "the name of a hold",
    "confirm": "the number of messages that are to be removed",
    "limit": "how many are listed",
    "format": "eml or mbox",
}
DEFAULTS = {"limit": "100", "format": "eml"}
SWITCHES = {
    "look": "change nothing",
    "unindexed": "only messages with parts that are not indexed; an erasure refuses it",
    "head": "compare with the signed head on standard input",
    "repair": "replace damaged files from the other copy",
    "reindex": "rebuild the index",
    "accept_clock": "the date is right",
    "to_file": "write a temporary file instead of standard output",
}


def _status(ours: Settings, _given: argparse.Namespace) -> Outcome:
    found = status.read(ours)
    return Outcome(status.text(found | {"problems": []}), problems=found["problems"], details=found)


def _initialise(ours: Settings, _given: argparse.Namespace) -> Outcome:
    done = creation.initialise(ours)
    return Outcome(done, changed=bool(done))


def _try_secret(ours: Settings, _given: argparse.Namespace) -> Outcome:
    if ours.second_copy:
        with second_copy.opened(dataclasses.replace(ours, secret=sys.stdin.read().strip())) as mirror:
            mirror.summary()
    return Outcome("")


def _adopt_key(ours: Settings, _given: argparse.Namespace) -> Outcome:
    is_new = creation.adopt_key(ours)
    return Outcome("adopted" * is_new, changed=is_new)


def _run(ours: Settings, _given: argparse.Namespace) -> Outcome:
    service.Service(ours).run()
    return Outcome("")


@dataclasses.dataclass(frozen=True)
class Command:
    """A subcommand."""

    function: Callable[[Settings, argparse.Namespace], Outcome]
    summary: str
    options: tuple[str, ...] = ()
    for_auditors: bool = False


COMMANDS = {
    "search": Command(operations.search, "list messages", (*CRITERIA, "unindexed", "reason", "limit"), True),
    "export": Command(
        operations.export_messages,
        "write a .tar.gz",
        (*CRITERIA, "unindexed", "reason", "format", "look", "to_file"),
        True,
    ),
    "audit": Command(operations.audit, "list the audit trail", ("since", "before", "limit"), True),
    "holds": Command(operations.list_holds, "list the legal holds", (), True),
    "check": Command(operations.verify, "verify everything", ("head", "repair", "reindex"), True),
    "head": Command(operations.show_head, "print the present head, signed", (), True),
    "key": Command(lambda ours, _given: Outcome(heads.public_keys(ours)), "print the public keys", (), True),
    "status": Command(_status, "say what is wrong", (), True),
    "hold": Command(operations.place_hold, "place a hold", ("case", "address", "since", "before", "reason", "look")),
    "release": Command(operations.release_hold, "request or complete a release", ("case", "reason", "look")),
    "erase": Command(
        operations.erase, "remove messages on request", (*CRITERIA, "unindexed", "reason", "confirm", "look")
    ),
    "expire": Command(operations.expire, "apply the retention", ("reason", "confirm", "accept_clock", "look")),
    "take-in": Command(operations.take_in, "archive what mailboxes hold", ("address", "reason", "look")),
    "ssh-key": Command(lambda ours, _given: Outcome(heads.public_key(ours, heads.SSH)), "for the second copy"),
    "try-secret": Command(_try_secret, "log in at the second copy with the key of the secret on standard input"),
    "adopt-key": Command(_adopt_key, "record a new signing key, and sign the present head with it"),
    "init": Command(_initialise, "create the archive, or restore it"),
    "nightly": Command(lambda ours, _given: Outcome("", problems=nightly.run(ours)), "ha-mail-archive-nightly"),
    "run": Command(_run, "ha-mail-archive.service"),
}
NOT_FOR_AUDITORS = ("repair", "reindex", "to_file", "look")


def parser(auditor: str = "") -> argparse.ArgumentParser:
    """An auditor's parser does not know the other commands and options."""
    main = argparse.ArgumentParser(prog="archive", description=__doc__, allow_abbrev=False)
    commands = main.add_subparsers(dest="command", required=True)
    for name, command in COMMANDS.items():
        if auditor and not command.for_auditors:
            continue
        sub = commands.add_parser(name, help=command.summary, allow_abbrev=False)
        sub.set_defaults(person=f"auditor {auditor}", max_mb=float("inf"), **dict.fromkeys(SWITCHES, False))
        sub.add_argument("--json", action="store_true")
        if not auditor:
            sub.add_argument("--person", default=os.environ.get("SUDO_USER", "root"), help="for the audit trail")
        for option in command.options:
            flag = f"--{option.replace('_', '-')}"
            if option in TEXT_OPTIONS:
                sub.add_argument(flag, default=DEFAULTS.get(option, ""), help=TEXT_OPTIONS[option])
            elif not auditor or option not in NOT_FOR_AUDITORS:
                sub.add_argument(flag, action="store_true", help=SWITCHES[option])
        if name == "export" and not auditor:
            sub.add_argument("--max-mb", type=float, default=float("inf"), help="refuse a larger export")
    return main


def _parse(arguments: list[str]) -> argparse.Namespace:
    """sshd runs "archive auditor NAME" for an auditor's key, whatever the client asks for."""
    if arguments[:1] != ["auditor"] or len(arguments) != 2:
        given = parser().parse_args(arguments)
        if given.person.casefold().split()[:1] == ["auditor"] and given.person.split()[1:]:
            raise Problem(f"person: found {given.person!r}, expected a name without 'auditor', which stands for a key.")
        return given
    try:
        asked = shlex.split(os.environ.get("SSH_ORIGINAL_COMMAND", "--help"))
    except ValueError as error:
        raise Problem(f"The command cannot be read: {error}.") from None
    return parser(arguments[1]).parse_args(asked)


def _drop_privileges() -> None:
    user = pwd.getpwnam(USER)
    os.initgroups(USER, user.pw_gid)
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)
    os.environ["HOME"] = user.pw_dir


def execute(ours: Settings, given: argparse.Namespace) -> Outcome:
    """Run a command."""
    try:
        if given.command not in ("init", "key", "ssh-key", "status"):
            store.require(ours)
        return COMMANDS[given.command].function(ours, given)
    except (Problem, OSError) as problem:
        return Outcome("", problems=[str(problem)])


def main(arguments: list[str]) -> int:
    """Returns the exit code."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")
    try:
        given, ours = _parse(arguments), settings.read()
    except Problem as problem:
        print(problem, file=sys.stderr)
        return 2
    os.umask(0o077)
    os.chdir("/")
    syslog.openlog(USER)
    # The health check may not change its user.
    if os.getuid() == 0 and given.command != "status":
        _drop_privileges()
    outcome = execute(ours, given)
    is_streaming = given.command == "export" and not (given.look or given.to_file)
    if given.json and not is_streaming:
        print(
            json.dumps(
                {**outcome.details, "text": outcome.text, "changed": outcome.changed, "problems": outcome.problems}
            )
        )
    else:
        print(outcome.text, end="\n" if outcome.text else "")
        for line in outcome.problems:
            print(query.printable(line), file=sys.stderr)
    return int(bool(outcome.problems))
