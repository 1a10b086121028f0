# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Accounts that nobody may use while they change: the statements of the directory, each over a cursor of psycopg2.

A pause ends by itself, so that a run that dies leaves nobody outside. What is written under a pause has to be written before that, and known to
everybody; MARGIN is for the rest of it.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

# Seconds.
LENGTH = 120
MARGIN = 15


def begin(cursor: Any, name: str, accounts: Iterable[str], seconds: int = LENGTH) -> set[str]:
    """Pause accounts, or go on with their pause; return those for which that was done. Missing are unknown ones, and those that somebody else has paused."""
    cursor.execute(
        'UPDATE mail.accounts SET pause = %s, paused_until = now() + make_interval(secs => %s) '
        'WHERE address = ANY (%s) AND (pause = %s OR paused_until IS NULL OR paused_until < now()) RETURNING address',
        (name, seconds, list(accounts), name),
    )
    return {row[0] for row in cursor.fetchall()}


def end(cursor: Any, name: str) -> set[str]:
    """End a pause; return the accounts that were in it."""
    cursor.execute(
        'UPDATE mail.accounts SET pause = NULL, paused_until = NULL WHERE pause = %s RETURNING address', (name,)
    )
    return {row[0] for row in cursor.fetchall()}


def paused(cursor: Any, name: str, margin: int = MARGIN) -> set[str]:
    """The accounts in a pause that lasts for some more seconds."""
    cursor.execute(
        'SELECT address FROM mail.accounts WHERE pause = %s AND paused_until > now() + make_interval(secs => %s)',
        (name, margin),
    )
    return {row[0] for row in cursor.fetchall()}


def place(cursor: Any, name: str, mailboxes: Iterable[str], moved: bool, margin: int = MARGIN) -> set[str]:
    """Note where mailboxes lie from now on; return those for which that was done. Missing are those that somebody may have open.

    :param name: of the pause in which their accounts are; a mailbox that a removed account left needs none
    """
    cursor.execute(
        'UPDATE mail.mailboxes m SET moved = %s WHERE m.name = ANY (%s) AND (m.kept_until IS NOT NULL OR EXISTS (SELECT FROM mail.accounts a '
        'WHERE a.mailbox = m.name AND a.pause = %s AND a.paused_until > now() + make_interval(secs => %s))) RETURNING m.name',
        (moved, list(mailboxes), name, margin),
    )
    return {row[0] for row in cursor.fetchall()}


def why_not(cursor: Any, accounts: Iterable[str]) -> list[str]:
    """A sentence about each account that could not be paused."""
    cursor.execute(
        'SELECT w.address, a.address IS NOT NULL, ceil(extract(epoch FROM a.paused_until - now()))::int FROM unnest(%s::text[]) AS w (address) '
        'LEFT JOIN mail.accounts a ON a.address = w.address ORDER BY w.address',
        (list(accounts),),
    )
    return [
        f'{address} is being changed by another run; try again in {seconds} s at the latest'
        if known
        else f'there is no account {address}'
        for address, known, seconds in cursor.fetchall()
    ]
