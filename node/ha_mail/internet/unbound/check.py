"""Exits with 0 if Unbound answers and the node uses it, also while DNS outside the node is down."""

import os
import sys

from ha_mail.internet.unbound import probe, resolv_conf

TIMEOUT_SECONDS = 4


def main() -> None:
    """The program."""
    if not probe.answers(TIMEOUT_SECONDS):
        sys.exit(f"Found no answer at 127.0.0.1:53, expected one within {TIMEOUT_SECONDS} s.")
    if not resolv_conf.is_claimed():
        sys.exit(f"Found other settings in {resolv_conf.PATH}, expected only 127.0.0.1 with trust-ad, for DANE.")
    if not os.path.isdir("/run/ha-mail-unbound-watchdog"):
        sys.exit("Found ha-mail-unbound-watchdog.service stopped, expected it to run.")
