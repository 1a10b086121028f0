"""Announced pauses of the probe accounts. A client cannot tell a paused account from a seat that is down."""

import time

from ha_mail import files

FILE = "paused-until"
# As long as a pause in the directory, so a playbook that dies hides no outage for longer than that.
LONGEST_SECONDS = 120
# For replicas of the directory, and Dovecot's cache.
SETTLE_SECONDS = 3


def announce(state: str, seconds: float) -> None:
    """Tell the daemon when the pause ends."""
    files.replace(f"{state}/{FILE}", f"{time.time() + seconds}\n")


def was_paused(state: str, seconds: float) -> bool:
    """Whether the accounts were paused at any time in the last so many seconds."""
    try:
        left = float(files.read_word(f"{state}/{FILE}")) - time.time()
    except (OSError, ValueError):
        return False
    return -seconds < left <= LONGEST_SECONDS
