"""Runs one command of ha-mail as root, for root or for a member of the staff, and prints its outcome."""

import io
import json
import os
import sys
import syslog
from collections.abc import Sequence

from ansible_collections.mail.ha.plugins.module_utils._directory import connection
from ha_mail import Problem
from ha_mail.help_desk import arguments, settings
from ha_mail.help_desk.desk import Desk, Outcome


def printable(line: str) -> str:
    """Subjects and filters come from strangers, and must not control a terminal."""
    return line if line.isprintable() else "".join(one if one.isprintable() else ascii(one)[1:-1] for one in line)


def _report(outcome: Outcome, as_json: bool) -> int:
    problems = [*outcome.problems, *(f"{node}: {reason}" for node, reason in outcome.missing.items())]
    text = "".join(f"{printable(line)}\n" for line in outcome.lines)
    if as_json:
        common = {"changed": outcome.changed, "problems": problems, "missing": sorted(outcome.missing), "text": text}
        print(json.dumps({**common, **outcome.data}))
    else:
        print(text, end="", flush=True)
        for problem in problems:
            print(f"ha-mail: {printable(problem)}", file=sys.stderr)
    return int(bool(problems))


def main(words: Sequence[str], staff_name: str = "") -> int:
    """Returns the exit code."""
    for stream in (sys.stdin, sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="surrogateescape")
    os.environ["PATH"] = "/usr/sbin:/usr/bin"
    syslog.openlog("ha-mail", facility=syslog.LOG_AUTHPRIV)
    person = staff_name or os.environ.get("SUDO_USER") or "root"
    if words and words[0] in arguments.TOOLS:
        if staff_name:
            return _report(Outcome([], problems=[f"{words[0]} needs root. Ask an administrator."]), as_json=False)
        syslog.syslog(syslog.LOG_NOTICE, printable(f"{person}: {' '.join(words)}"))
        os.execv(f"/usr/local/lib/ha-mail/{words[0]}", list(words))
    given = arguments.parser().parse_args(words or ["--help"])
    try:
        if any(one == "\0" or "\ud800" <= one <= "\udfff" for word in words for one in word):
            raise Problem("found a command line that is not in UTF-8. Set your terminal to it. Nothing was changed.")
        ours = settings.read()
        if staff_name and (staff_name not in ours.staff or given.person is not None):
            raise Problem("expected a current member of the help desk, without --person. Nothing was changed.")
        domains = ours.staff[staff_name] if staff_name else []
        outcome = given.run(Desk(ours, given.person or person, domains, given.reason, given.dry_run), given)
    except (Problem, connection.DirectoryError) as problem:
        outcome = Outcome([], problems=[str(problem)])
    return _report(outcome, given.json)
