"""Which directory this node's mail belongs to, as role mail_store has recorded it on the node and in each store."""

import re

from ha_mail import Problem, files

RECORD = "/etc/ha-mail/directory-id"


def _read(path: str) -> str:
    text = files.read_word(path)
    return text if re.fullmatch(r"\d{8}-\d{6}-\d{6}", text) else ""


def expected() -> str:
    """The identity; empty on a node that an earlier release configured."""
    return _read(RECORD)


def probe_address() -> str:
    """An address that has no account. Its lookup fails in another directory (migration 013)."""
    return f"{identity}@directory.invalid" if (identity := expected()) else "nobody@health.invalid"


def require_own(store: str) -> None:
    """:raises Problem: the store belongs to another directory"""
    if (wanted := expected()) and (found := _read(f"{store}/.directory")) not in ("", wanted):
        raise Problem(
            f"{store} has the mailboxes of directory {found}, expected {wanted}. Mount the right disk, or an empty "
            "one, and run mail.ha.site."
        )
