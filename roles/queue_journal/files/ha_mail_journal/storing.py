"""Hands copies to Dovecot, with the mark of a repeated delivery, so that it looks whether it has them already (once.sieve of role dovecot)."""

from __future__ import annotations

import collections
import functools
import smtplib
import time
from collections.abc import Callable

from ha_mail import Problem, commands

from ha_mail_journal.queue_file import Message, Recipient

# Seconds for Dovecot: it may have to look for an earlier delivery.
PATIENCE = 60
# Seconds that may be spent in vain on one mailbox, or on reaching one seat: longer than a seat takes to move.
IN_VAIN = 10


def seat_of(address: str) -> str:
    """A word that is the same for all mailboxes of a seat; the address itself where its seat is not known."""
    said = commands.run("postmap", "-q", address.lower(), "proxy:pgsql:/etc/postfix/directory/recipients.cf").stdout.strip()
    return said if said.startswith("quota_") else address


def _taken(code: int, said: bytes) -> bool:
    if 300 <= code < 500:
        raise Problem(f"Dovecot says {code} {said.decode(errors='replace')}")
    return code < 300


class Storing:
    """For one replay. Each try at a seat that nobody serves takes seconds, and all others would wait for thousands: so it is left for the next replay."""

    def __init__(self, dovecot: str, seat: Callable[[str], str] = seat_of, clock: Callable[[], float] = time.monotonic) -> None:
        self.dovecot, self.seat, self.clock = dovecot, functools.cache(seat), clock
        self.in_vain = collections.defaultdict[str, float](float)

    def __call__(self, name: str, message: Message, recipient: Recipient) -> bool:
        """Hand a message to Dovecot, unless it has it -> whether it takes it.

        :raises Problem: that is not known yet
        """
        address, began, reached = recipient.address, self.clock(), False
        places = (address, self.seat(address)) if self.in_vain else ()
        if any(self.in_vain.get(place, 0) >= IN_VAIN for place in places):
            raise Problem("not tried, for this mailbox or its seat did not answer before. Try again when check-health.yml finds all seats served.")
        marks = f"X-HA-Mail-Repeated: {name}\r\n" + (f"X-Original-To: {recipient.original}\r\n" if recipient.original else "")
        try:
            with smtplib.LMTP(self.dovecot, timeout=PATIENCE) as dovecot:
                dovecot.ehlo_or_helo_if_needed()
                reached = _taken(*dovecot.mail(message.sender, ["BODY=8BITMIME"])) and _taken(*dovecot.rcpt(address))
                taken = reached and _taken(*dovecot.data(marks.encode("utf-8", "surrogateescape") + message.content))
        except UnicodeEncodeError:
            return False  # an address that is not ASCII, which smtplib cannot say
        except (Problem, OSError) as error:
            spent = self.clock() - began
            # Quick refusals hold nobody up, and are about one account.
            if spent >= 1:
                self.in_vain[address if reached else self.seat(address)] += spent
            raise Problem(str(error) if isinstance(error, Problem) else f"Dovecot does not answer: {error}") from error
        for place in places:
            self.in_vain.pop(place, None)
        return taken
