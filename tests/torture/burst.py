"""Appends messages to INBOX as fast as it can. Runs on the node `outside`; settings on standard input.

The settings add `prefix` for the tokens, `count`, and the `seconds` that the first message may take. Prints the token,
UIDVALIDITY and UID of each acknowledged message.
"""

import contextlib
import itertools
import json
import re
import sys
import time
from typing import Any

from . import messages
from .clients import ERRORS, Account, Imap

# Above the time for which the first write waits for a lost replica, and short enough to try another address.
TIMEOUT_SECONDS = 4
# After the first message.
BURST_SECONDS = 8


def append(settings: dict[str, Any]) -> list[dict[str, Any]]:
    """A message without an answer is not sent again."""
    account, serial, deadline = Account(settings), itertools.count(1), time.monotonic() + settings["seconds"]
    account.timeout_seconds = TIMEOUT_SECONDS
    stored: list[dict[str, Any]] = []

    def is_due() -> bool:
        return len(stored) < settings["count"] and time.monotonic() < deadline

    while is_due():
        with contextlib.suppress(*ERRORS), contextlib.ExitStack() as stack:
            imap = account.open(Imap)
            stack.callback(imap.shutdown)
            while is_due():
                token = f"{settings['prefix']}-{next(serial)}"
                answer = imap.ok(imap.append("INBOX", "()", "", messages.compose(token)))
                [(uidvalidity, uid)] = re.findall(r"APPENDUID (\d+) (\d+)", answer[-1].decode())
                stored.append({"token": token, "uidvalidity": int(uidvalidity), "uid": int(uid)})
                if len(stored) == 1:
                    deadline = time.monotonic() + BURST_SECONDS
        time.sleep(0.2 * is_due())
    return stored


if __name__ == "__main__":
    print(json.dumps(append(json.load(sys.stdin))))
