"""Reads moved messages with doveadm, from the node that serves the mailbox now."""

import json
import subprocess

from ha_mail import Problem, doveadm
from ha_mail.spam.junk_learning.moves import Move

# One user's clean-up must neither dominate the statistics nor delay the others for long.
MAX_PER_MOVE = 500
MAX_MESSAGE_BYTES = 10 << 20
# Dovecot dates a delivery at its start, and saves it a little later.
MIN_AGE_SECONDS = 2
TIMEOUT_SECONDS = 60
# Exit codes: invalid folder name, no such user, no such folder.
GONE = (65, 67, 68)


def _fetch(user: str, output: str, fields: str, *query: str) -> bytes:
    command = doveadm.command("fetch", fields, *query, user=user, output=output)
    try:
        result = subprocess.run(command, capture_output=True, timeout=TIMEOUT_SECONDS, check=False)
    except subprocess.TimeoutExpired:
        raise Problem(f"doveadm did not answer for {user} within {TIMEOUT_SECONDS} s") from None
    if result.returncode in GONE:
        return b""
    if result.returncode:
        raise Problem(f"doveadm failed for {user}: {result.stderr.decode(errors='replace').strip()[-300:]}")
    return result.stdout


def find(move: Move) -> list[tuple[str, str]]:
    """Folder GUID and UID of the moved messages that are still in the folder.

    The event of a MOVE lacks the new UIDs. But a moved message gets a new save date and keeps its date of receipt,
    which tells it from one that was delivered at the same time.

    :raises Problem: the mailbox is unavailable
    """
    query = (
        f"savedsince {move.started} savedbefore {move.ended + 1} before {move.started - MIN_AGE_SECONDS + 1} "
        f"smaller {MAX_MESSAGE_BYTES}"
    )
    rows = _fetch(move.user, "json", "mailbox mailbox-guid uid", "mailbox", move.folder, *query.split())
    # doveadm takes the folder name for a pattern.
    found = [(row["mailbox-guid"], row["uid"]) for row in json.loads(rows or b"[]") if row["mailbox"] == move.folder]
    return found[-MAX_PER_MOVE:]


def read(user: str, folder_guid: str, uid: str) -> bytes:
    """A message; empty if it is gone.

    :raises Problem: the mailbox is unavailable
    """
    output = _fetch(user, "pager", "text", "mailbox-guid", folder_guid, "uid", uid)
    # A line break follows the label, or a space if the command was proxied.
    return output.removeprefix(b"text:").lstrip()
