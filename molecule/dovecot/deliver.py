"""Deliver test messages through Postfix's LMTP socket.

deliver.py ADDRESS burst        several at once; none may be deferred
deliver.py ADDRESS DEFERRALS    one by one, until ten in a row arrive; so many may be deferred before that
"""

import concurrent.futures
import smtplib
import sys
import time

MESSAGES = 10


def deliver(address: str) -> None:
    """One message, over a connection of its own."""
    with smtplib.LMTP("/run/dovecot/lmtp-postfix", timeout=20) as peer:
        peer.sendmail("", address, "Subject: auth\r\n\r\nverify\r\n")


def deliver_in_a_row(address: str, deferrals: int) -> None:
    """Exit with Dovecot's answer if it refuses a message, or defers too many."""
    for _ in range(deferrals + 1):
        try:
            for _ in range(MESSAGES):
                deliver(address)
            return
        except smtplib.SMTPRecipientsRefused as error:
            code, answer = error.recipients[address]
        except smtplib.SMTPResponseException as error:
            code, answer = error.smtp_code, str(error).encode()
        if not str(code).startswith("4"):
            break
        time.sleep(0.3)
    sys.exit(f"found {code} {answer!r}, expected {MESSAGES} deliveries in a row after at most {deferrals} deferrals")


if sys.argv[2] == "burst":
    with concurrent.futures.ThreadPoolExecutor(MESSAGES) as pool:
        list(pool.map(deliver, [sys.argv[1]] * MESSAGES))
else:
    deliver_in_a_row(sys.argv[1], int(sys.argv[2]))
