"""Tries one mailbox through each of two sites once a second, and prints the attempts. Runs on the node `outside`.

The first line of standard input has the settings of the account, and `plan`: for each site its `vips`, and the
`actions` that take turns there. The probe stops when the input ends.
"""

import contextlib
import itertools
import json
import sys
import threading
import time
from typing import Any

from . import messages
from .clients import ERRORS, Account, Imap

INTERVAL_SECONDS = 1.0
# For each site. A node that serves fewer logins than it is offered would otherwise never catch up.
MAX_PENDING = 4
TIMEOUT_SECONDS = 10
OUTPUT_LOCK = threading.Lock()


def act(account: Account, action: str, token: str) -> float:
    """Connect, and select, append or deliver; returns the seconds that this took after the login."""
    if action == "deliver":
        with contextlib.closing(account.smtp(submission=False)) as smtp:
            began = time.time()
            smtp.sendmail("sender@foreign.test", [account.address], messages.compose(token))
            return time.time() - began
    imap = Imap(account)
    try:
        began = time.time()
        imap.ok(imap.select("INBOX") if action == "select" else imap.append("INBOX", "", "", messages.compose(token)))
        return time.time() - began
    finally:
        with contextlib.suppress(OSError):
            imap.shutdown()


def attempt(account: Account, site: str, action: str, token: str) -> None:
    """Print the record of one attempt."""
    record: dict[str, Any] = {"site": site, "action": action, "begin": time.time()}
    try:
        record["waited"] = act(account, action, token)
    except ERRORS as error:
        record["error"] = repr(error)[:200]
    with OUTPUT_LOCK:
        print(json.dumps(record | {"end": time.time()}), flush=True)


def main() -> None:
    """Each attempt has its own thread, so that one that hangs does not hide the moment at which a site opens."""
    settings, stopping = json.loads(sys.stdin.readline()), threading.Event()

    def wait_for_end() -> None:
        sys.stdin.read()
        stopping.set()

    threading.Thread(target=wait_for_end, daemon=True).start()
    accounts = {site: Account(settings | {"vips": plan["vips"]}) for site, plan in settings["plan"].items()}
    for account in accounts.values():
        account.timeout_seconds = TIMEOUT_SECONDS
    pending: dict[str, list[threading.Thread]] = {site: [] for site in accounts}
    for number in itertools.count():
        for site, plan in settings["plan"].items():
            action = plan["actions"][number % len(plan["actions"])]
            pending[site] = [thread for thread in pending[site] if thread.is_alive()]
            if len(pending[site]) < MAX_PENDING:
                thread = threading.Thread(target=attempt, args=(accounts[site], site, action, f"probe-{number}"))
                thread.start()
                pending[site].append(thread)
        if stopping.wait(INTERVAL_SECONDS):
            return


if __name__ == "__main__":
    main()
