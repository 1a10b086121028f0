"""Restart the smtpd processes after one of them has reported a failed lookup.

An smtpd process caches the class of each address, also a failure to find it, until it exits (smtpd_resolve.c). It would
defer that sender and recipient long after the directory is back. It exits before its next connection if a table file
that it has opened was replaced, so it opens an empty table for this purpose. Sessions and the queue are not disturbed.
"""

from __future__ import annotations

import os
import shutil

# main.cf sends this key for each reply that reports a failed lookup.
REQUEST_KEY = "restart-smtpd"
# ha-mail-repeats.service creates it.
TABLE = "/run/ha-mail-smtpd/restart.lmdb"


def reply(table: str = TABLE) -> str:
    """Replace the table with a copy; returns the socketmap reply. Postfix only logs an error."""
    try:
        shutil.copyfile(table, f"{table}.new")
        os.replace(f"{table}.new", table)
    except OSError as error:
        return f"TEMP cannot replace {table} ({error.strerror}); run: systemctl restart ha-mail-repeats"
    return "NOTFOUND "
