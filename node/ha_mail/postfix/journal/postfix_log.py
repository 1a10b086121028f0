"""What Postfix's log says about messages: the evidence for whatever the journal service did not see itself.

An outcome is ``{recipient in lower case: SENT or BOUNCED}``; the key REST stands for all other recipients. A recipient
that an outcome does not cover was delivered, so the usual outcome is empty.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from ha_mail import Problem, commands

Outcome = dict[str, str]
REST = "*"
SENT, BOUNCED, REMOVED = "sent", "bounced", "removed"
# To the old server of an import, which brings the message from there. Role postfix writes the mark.
RELAYED, RELAY_MARK = "relayed", "(old server: "

# Anchored, because the log also has text from senders, such as subjects.
LINE = re.compile(r"\S+ \S+ postfix/(?:\S+/)?([\w-]+)\[\d+\]: (\w+): (.*)")
DELIVERY = re.compile(r"to=<(.*?)>, (?:orig_to=<.*?>, )?relay=.*?, dsn=[\d.]+, status=(\w+) ")
EXPIRED = re.compile(r"from=<.*>, status=(force-)?expired, returned to sender$")
# A long queue id begins with the seconds of its creation, in six of these digits (postconf(5)).
DIGITS = "0123456789BCDFGHJKLMNPQRSTVWXYZbcdfghjklmnpqrstvwxyz"
IDS_PER_SEARCH = 500


def was_delivered(outcome: Outcome, address: str) -> bool:
    """Whether an outcome allows a replay to this recipient."""
    return outcome.get(address.lower(), outcome.get(REST, SENT)) == SENT


def reached_nobody(outcome: Outcome) -> bool:
    """Whether the message was refused or removed before any delivery."""
    return REST in outcome and not {SENT, RELAYED} & set(outcome.values())


def created(name: str) -> int:
    """When a message arrived, in seconds since 1970; 0 if its queue id does not say."""
    if len(name) < 12 or not set(name[:6]) <= set(DIGITS):
        return 0
    return sum(DIGITS.index(digit) * len(DIGITS) ** power for power, digit in enumerate(reversed(name[:6])))


def _search(pattern: str, since: float) -> list[str]:
    done = commands.run(
        "journalctl",
        "--quiet",
        "--all",
        "--output=short-unix",
        f"--since=@{max(since, 1):.0f}",
        "--case-sensitive=true",
        f"--grep={pattern}",
        "SYSLOG_FACILITY=2",
    )
    # The exit code is 1 also when nothing matches.
    if done.returncode not in (0, 1) or (done.returncode and "Failed" in done.stderr):
        raise Problem(f"Postfix's log cannot be read: {done.stderr.strip() or done.returncode}")
    return done.stdout.split("\n")


def parse(lines: Iterable[str]) -> tuple[dict[str, Outcome], set[str]]:
    """The outcomes so far, and the messages that have left the queue."""
    outcomes, ended = dict[str, Outcome](), set[str]()
    for line in filter(None, map(LINE.match, lines)):
        program, name, text = line.groups()
        outcome = outcomes.setdefault(name, {})
        if (delivery := DELIVERY.match(text)) and delivery[2] in (SENT, BOUNCED):
            is_relayed = delivery[2] == SENT and text.startswith(RELAY_MARK, delivery.end())
            outcome[delivery[1].lower()] = RELAYED if is_relayed else delivery[2]
        elif text in ("removed", "requeued") or text.startswith("milter-reject: "):
            ended.add(name)
            if program != "qmgr":
                outcome[REST] = REMOVED
        elif EXPIRED.match(text):
            outcome[REST] = REMOVED
    return outcomes, ended


def departures(names: Collection[str]) -> dict[str, Outcome]:
    """The outcomes of those of these messages that have left the queue according to the log.

    :raises Problem: the log cannot be read
    """
    found, ordered = {}, sorted(names)
    for start in range(0, len(ordered), IDS_PER_SEARCH):
        batch = ordered[start : start + IDS_PER_SEARCH]
        outcomes, ended = parse(_search(f"^({'|'.join(batch)}): ", min(map(created, batch)) - 3600))
        found.update({name: outcomes[name] for name in ended})
    return found


def bounces(since: float) -> dict[str, Outcome]:
    """Deliveries that Dovecot refused, or that went to an old server. A queue file marks them like successful ones.

    :raises Problem: the log cannot be read
    """
    outcomes, _ended = parse(
        _search(r"relay=\S+lmtp\S*, .*status=bounced |status=sent " + re.escape(RELAY_MARK), since)
    )
    return {name: outcome for name, outcome in outcomes.items() if {BOUNCED, RELAYED} & set(outcome.values())}
