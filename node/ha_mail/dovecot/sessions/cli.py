"""end-sessions before|after: end all sessions of some accounts on this node, and return when nobody is at work in their mailboxes any more.

Standard input has whom it is about, as mail.ha.mail_directory returns it (disturbed), with the addresses of the seats:

    {"store": "/srv/mail", "seats": {"seat01": "192.0.2.201"},
     "accounts": [{"address": "anna@example.org", "mailbox": "example.org/anna", "new_address": "anna@example.org", "seat": "seat01"}]}

Where mailboxes move to another store, "store" has both, with a colon between them.

The accounts are paused, so nobody comes back. Deliveries are waited for. After the change this program returns only when this node's Dovecot knows
it: two nodes that believe each in another seat would both write to a mailbox. Before each look Dovecot forgets all that it remembers of the directory.

Dovecot knows whom it serves only since its last start, and a session begins a moment after its login was let in. So what counts as well is who has
files of the mailbox open, and nobody may be seen twice.

end-sessions revoke: close sessions, submission too, without a pause. Standard input has the arguments of revocation.revoke.
"""

import contextlib
import ipaddress
import json
import os
import re
import signal
import time
from typing import Any

from ha_mail import Problem, commands, doveadm, processes
from ha_mail.dovecot.sessions import revocation

# Seconds for all of it, and between the two looks that have to find nobody.
DEADLINE = 40
APART = 1.0
# Programs of Dovecot that open mailboxes; the first ones serve people, and end when they are asked to.
SESSIONS = ("imap", "pop3", "managesieve")
OTHERS = ("lmtp", "quota-status", "indexer-worker", "doveadm")

Account = dict[str, Any]


def known(accounts: list[Account], seats: dict[str, str]) -> str:
    """What this node's Dovecot does not know yet of where the accounts are served; nothing if it knows all."""
    # As people do: an administrator's doveadm gets at disabled accounts too.
    answer = commands.run(
        *doveadm.command(
            "auth lookup", *(account["new_address"] for account in accounts), options=["-x", "protocol=imap"]
        )
    ).stdout
    hosts = dict(re.findall(r"^passdb: (\S+)\n(?:  .*\n)*?  host *: (\S+)$", answer, re.M))
    hosts.update(dict.fromkeys(re.findall(r"^passdb lookup: user (\S+) doesn't exist$", answer, re.M), ""))
    for account in accounts:
        found, expected = hosts.get(account["new_address"]), seats[account["seat"]] if account["seat"] else ""
        if found is None:
            return f"Dovecot cannot look up {account['new_address']}"
        if found != expected and not (
            found and expected and ipaddress.ip_address(found) == ipaddress.ip_address(expected)
        ):
            return f"Dovecot has {account['new_address']} at {found or 'no seat'}, expected {expected or 'none'}; the directory that it asks lags behind"
    return ""


def sessions(accounts: list[Account]) -> dict[str, str]:
    """``{user: service}`` of those who are logged in or get a delivery, here or by way of this node."""
    names = {account[key] for account in accounts for key in ("address", "new_address")}
    found = json.loads(commands.output("doveadm", "-f", "json", "who", "-1") or "[]")
    return {entry["username"]: entry["service"] for entry in found if entry["username"] in names}


def at_work(accounts: list[Account], store: str) -> dict[int, str]:
    """``{process id: program}`` of those who have files of the mailboxes open."""
    places = tuple(f"{place.rstrip('/')}/{account['mailbox']}/" for place in store.split(":") for account in accounts)
    return {
        pid: program
        for program in SESSIONS + OTHERS
        for pid, files in processes.named(program)
        if any(path.startswith(places) for path in files.values())
    }


def end(accounts: list[Account], store: str) -> str:
    """Ask all of them to end; say who there still was, or nothing."""
    served, busy = sessions(accounts), at_work(accounts, store)
    for user in served:
        commands.run(*doveadm.command("kick", doveadm.user_name(user)))
    for pid, program in busy.items():
        if program in SESSIONS and not served:  # Dovecot does not know of it
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGTERM)
    return ", ".join(
        [f"{user} ({service})" for user, service in sorted(served.items())]
        + [f"{program} {pid}" for pid, program in sorted(busy.items())]
    )


def main(when: str, about: dict[str, Any]) -> None:
    """Return when all is quiet.

    :raises Problem: it is not in time, or Dovecot does not answer
    """
    if when == "revoke":
        revocation.revoke(**about)
        return
    if not about["accounts"]:
        return
    deadline, quiet = time.monotonic() + DEADLINE, None
    while True:
        commands.output("doveadm", "auth", "cache", "flush")
        obstacle = known(about["accounts"], about["seats"]) if when == "after" else ""
        obstacle = obstacle or end(about["accounts"], about["store"])
        now = time.monotonic()
        if obstacle:
            quiet = None
        elif quiet is None:
            quiet = now
        elif now - quiet >= APART:
            return
        if now > deadline:
            raise Problem(
                f"after {DEADLINE} s still found: {obstacle or 'somebody now and then'}. Expected nobody; see \"doveadm who\" and "
                '"journalctl -u dovecot".'
            )
        time.sleep(0.25)
