"""doveadm, which goes to the node that serves a mailbox."""

import json
import re
import subprocess
import tempfile
from collections.abc import Sequence

from ha_mail import Problem, doveadm

Rows = list[dict[str, str]]

TIMEOUT_SECONDS = 30
SECONDS_PER_MAILBOX = 5
_SCRIPT_PAGE = re.compile(r"sieve script:(?: (?P<short>.*)\n|\n(?P<long>.*))", re.DOTALL)


def _run(command: list[str], seconds: float, text: str = "") -> tuple[str, str]:
    """The output, and the error if it has failed."""
    try:
        done = subprocess.run(
            command, input=text.encode(errors="surrogateescape"), capture_output=True, timeout=seconds, check=False
        )
    except subprocess.TimeoutExpired:
        return "", f"no answer within {seconds:g} s"
    error = " ".join(done.stderr.decode(errors="replace").split())[-400:] or f"exit code {done.returncode}"
    return done.stdout.decode(errors="surrogateescape"), error if done.returncode else ""


def output(user: str, name: str, *values: str, options: Sequence[str] = (), form: str = "", text: str = "") -> str:
    """Run a subcommand for one mailbox.

    :param text: its standard input
    :raises Problem: it fails
    """
    found, error = _run(doveadm.command(name, *values, user=user, options=options, output=form), TIMEOUT_SECONDS, text)
    if error:
        raise Problem(f'"doveadm {name}" failed: {error}. See "ha-mail status".')
    return found


def rows(user: str, name: str, *values: str) -> Rows:
    """:raises Problem: it fails"""
    found: Rows = json.loads(output(user, name, *values, form="json") or "[]", strict=False)
    return found


def rows_of_many(users: Sequence[str], name: str, *values: str) -> tuple[Rows, str]:
    """The rows, each with its ``username``, and the error if a mailbox could not be read."""
    with tempfile.NamedTemporaryFile("w", encoding="ascii") as file:
        print(*map(doveadm.user_name, users), sep="\n", file=file, flush=True)
        command = doveadm.command(name, *values, options=["-F", file.name], output="json")
        found, error = _run(command, TIMEOUT_SECONDS + SECONDS_PER_MAILBOX * len(users))
    try:
        return json.loads(found or "[]", strict=False), error
    except ValueError:
        return [], error or "its answer was cut off"


def scripts(user: str) -> tuple[list[str], str, str]:
    """The names of all Sieve scripts, that of the active one, and its text."""
    listed = rows(user, "sieve list")
    active = next((row["script"] for row in listed if row.get("active")), "")
    # Not as JSON: that formatter drops the rest of a text when a character is split between two chunks.
    text = ""
    if active:
        if not (page := _SCRIPT_PAGE.fullmatch(output(user, "sieve get", active, form="pager"))):
            raise Problem('"doveadm sieve get" printed no script. Nothing was changed.')
        text = (page["short"] or page["long"] or "").replace("\r\n", "\n")
    return [row["script"] for row in listed], active, text
