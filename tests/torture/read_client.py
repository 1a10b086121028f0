"""Prints the view that a mail client has of one account. Runs on the node `outside`; settings on standard input."""

import contextlib
import json
import sys
from typing import Any

from .clients import Account, Imap, Sieve, quote


def read(account: Account) -> dict[str, Any]:
    """Folders with their messages, subscriptions, Sieve scripts and the active script."""
    with Imap(account) as imap:
        view: dict[str, Any] = {
            "folders": {name: imap.messages_in(name, bodies=True) for name in imap.folders()},
            "subscribed": imap.folders(subscribed=True),
        }
    with contextlib.closing(Sieve(account)) as sieve:
        scripts = sieve.scripts()
        view["scripts"] = {name: sieve.command(f"GETSCRIPT {quote(name)}")[0] for name in scripts}
        view["active"] = next((name for name, active in scripts.items() if active), None)
    return view


if __name__ == "__main__":
    print(json.dumps(read(Account(json.load(sys.stdin)))))
