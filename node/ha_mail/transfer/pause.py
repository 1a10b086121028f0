"""Keeps clients and deliveries out of mailboxes that come back whole. Postfix keeps their mail meanwhile.

It is the pause of accounts.yml, under a name that lets a mailbox's id user in (migration 009 of role directory).
It ends by itself if this process dies.
"""

from __future__ import annotations

import contextlib
import os
import threading
import time
from collections.abc import Iterable

from ha_mail import Problem, doveadm
from ha_mail.transfer import mailboxes, replicator, store
from ha_mail.transfer.mailboxes import Mailbox, quoted
from ha_mail.transfer.settings import Settings

WRITER = ("service=writer",)
LEASE_SECONDS, RENEW_SECONDS = 120, 30
LEASE = f"paused_until = now() + make_interval(secs => {LEASE_SECONDS})"
REPLICA_SECONDS = 10
# For Dovecot's cache of the directory, and for a login that has just been let in.
SETTLE_SECONDS = 1.0
# The name of a pause that the next restore takes over.
HANDOVER = "restore to come"


def _array(names: Iterable[str]) -> str:
    return f"ARRAY[{', '.join(map(quoted, names))}]::text[]"


def before_restore(seats: list[str]) -> None:
    """Pause the accounts of seats that are about to be served from empty disks."""
    mailboxes.ask(
        f"UPDATE mail.accounts SET pause = {quoted(HANDOVER)}, {LEASE} WHERE seat = ANY ({_array(seats)}) "
        "AND (paused_until IS NULL OR paused_until < now() OR pause LIKE 'restore %')",
        WRITER,
    )


class Pause:
    """Of one process. Any thread may call."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.name = settings, quoted(f"restore {os.urandom(6).hex()}")
        self._since: dict[str, float] = {}
        self._ended = threading.Event()

    def __enter__(self) -> Pause:
        threading.Thread(target=self._renew, daemon=True).start()
        return self

    def __exit__(self, kind: type | None, *_details: object) -> None:
        self._ended.set()
        if self._since and not kind:
            self.release(list(self._since))

    def _renew(self) -> None:
        while not self._ended.wait(RENEW_SECONDS):
            with contextlib.suppress(Problem):
                if self._since:
                    mailboxes.ask(f"UPDATE mail.accounts SET {LEASE} WHERE pause = {self.name}", WRITER)

    def _take(self, condition: str) -> list[str]:
        statement = f"UPDATE mail.accounts SET pause = {self.name}, {LEASE} WHERE {condition} RETURNING mailbox"
        names = [name for (name,) in mailboxes.ask(statement, WRITER)]
        self._since.update(dict.fromkeys(names, time.monotonic()))
        deadline = time.monotonic() + REPLICA_SECONDS
        for host in self.settings.databases if names else ():
            query = f"SELECT restoring FROM mail.mailboxes_by_id WHERE mailbox = {quoted(names[0])}"
            with contextlib.suppress(Problem):  # a database that is down tells no Dovecot anything
                while (
                    list(mailboxes.ask(query, [f"service=directory host={host} connect_timeout=2"])) != [["t"]]
                    and time.monotonic() < deadline
                ):
                    time.sleep(0.1)
        return names

    def take_over(self) -> None:
        """What :func:`before_restore` has paused."""
        self._take(f"pause = {quoted(HANDOVER)} AND paused_until > now()")

    def add(self, wanted: Iterable[Mailbox]) -> None:
        """Pause accounts, unless accounts.yml has paused them."""
        if names := [mailbox.name for mailbox in wanted if not mailbox.removed and mailbox.name not in self._since]:
            self._take(
                f"mailbox = ANY ({_array(names)}) "
                "AND (paused_until IS NULL OR paused_until < now() OR pause LIKE 'restore %')"
            )

    def exclude_users(self, mailbox: Mailbox, live: store.Live) -> None:
        """Return when only doveadm can open a mailbox.

        :raises Problem: that is not so
        """
        if mailbox.removed:
            return
        self.add([mailbox])
        if mailbox.name not in self._since:
            raise Problem("the account is being changed by accounts.yml; run this again when that has ended.")
        user = doveadm.user_name(mailbox.address)
        live.runner.order("auth cache flush", user)
        time.sleep(max(0, self._since[mailbox.name] + SETTLE_SECONDS - time.monotonic()))
        if self.settings.replicator_port:
            replicator.end_sessions(self.settings, mailbox)
        else:
            live.runner.order("kick", user)
            time.sleep(SETTLE_SECONDS)

    def abandon(self, mailbox: Mailbox) -> None:
        """Leave a half-restored mailbox closed for as long as the pause lasts, which a repeated restore takes over."""
        self._since.pop(mailbox.name, None)

    def release(self, names: Iterable[str]) -> None:
        """Let the users of mailboxes in again."""
        if ours := [name for name in names if self._since.pop(name, None) is not None]:
            mailboxes.ask(
                f"UPDATE mail.accounts SET pause = NULL, paused_until = NULL WHERE pause = {self.name} "
                f"AND mailbox = ANY ({_array(ours)})",
                WRITER,
            )
