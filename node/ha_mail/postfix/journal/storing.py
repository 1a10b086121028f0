"""Hands copies to Dovecot, marked as repeated, so that it checks whether it has them (once.sieve of role dovecot)."""

from __future__ import annotations

import collections
import contextlib
import re
import smtplib
import time
from collections.abc import Callable

from ha_mail import Problem
from ha_mail.postfix.journal.directory import Target, Undeliverable
from ha_mail.postfix.journal.queue_file import Message, Recipient, quoted

# Dovecot may have to search for an earlier delivery.
TIMEOUT_SECONDS = 60
# Time that may be spent in vain on one mailbox, or on reaching one seat: longer than a seat takes to move.
IN_VAIN_SECONDS = 10
# "No such user" and "proxying loops" can come from a database replica that is behind; Postfix retries them too.
TRANSIENT = (b"5.1.1", b"5.4.6")


def _expect(reply: tuple[int, bytes]) -> None:
    code, text = reply
    if code >= 400 or code < 200:
        error = Undeliverable if code >= 500 and not text.startswith(TRANSIENT) else Problem
        raise error(f"Dovecot says {code} {' '.join(text.decode(errors='replace').split())}")


def _command(dovecot: smtplib.LMTP, line: str) -> None:
    """As bytes, because smtplib rewrites addresses and accepts only ASCII."""
    dovecot.send(re.sub(r"[\r\n]", " ", line).encode("utf-8", "surrogateescape") + b"\r\n")
    _expect(dovecot.getreply())


class Storing:
    """For one pass. An attempt at a seat without a primary takes seconds, so such a seat is left for the next pass."""

    def __init__(self, dovecot: str, clock: Callable[[], float] = time.monotonic) -> None:
        self.dovecot, self.clock = dovecot, clock
        self.in_vain = collections.defaultdict[str, float](float)

    def __call__(self, name: str, message: Message, recipient: Recipient, target: Target) -> None:
        """Have Dovecot store a message, unless it has or had it.

        :raises Undeliverable: Dovecot refuses it
        :raises Problem: the delivery is deferred
        """
        began, reached = self.clock(), False
        if any(self.in_vain[place] >= IN_VAIN_SECONDS for place in (target.mailbox, target.seat)):
            raise Problem(
                "not tried, because this mailbox or its seat did not answer before. "
                "Try again when check-health.yml finds all seats served."
            )
        marks = f"X-HA-Mail-Repeated: {name}\r\nX-HA-Mail-Repeated-For: {target.mailbox}\r\n"
        if recipient.address.lower() != target.address.lower():
            marks += f"X-HA-Mail-Accepted-For: {recipient.address}\r\n"  # by which the replicator knows the original
        marks += f"X-Original-To: {recipient.original}\r\n" if recipient.original else ""
        try:
            dovecot = smtplib.LMTP(self.dovecot, local_hostname="localhost", timeout=TIMEOUT_SECONDS)
            with contextlib.closing(dovecot):
                dovecot.ehlo_or_helo_if_needed()
                try:
                    _command(dovecot, f"MAIL FROM:<{quoted(message.sender)}> BODY=8BITMIME")
                except Undeliverable:
                    # Postfix accepts senders that Dovecot cannot parse, and that no bounce would reach either.
                    _command(dovecot, "MAIL FROM:<> BODY=8BITMIME")
                _command(dovecot, f"RCPT TO:<{quoted(target.address)}>")
                reached = True
                _expect(dovecot.data(marks.encode("utf-8", "surrogateescape") + message.content))
                with contextlib.suppress(OSError):
                    dovecot.quit()
        except (Problem, OSError) as error:
            spent = self.clock() - began
            # Quick failures delay nothing, and concern one account.
            if spent >= 1:
                self.in_vain[target.mailbox if reached else target.seat] += spent
            raise Problem(str(error) if isinstance(error, Problem) else f"Dovecot does not answer: {error}") from error
        for place in (target.mailbox, target.seat):
            self.in_vain.pop(place, None)
