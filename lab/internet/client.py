"""Sends mail as a foreign server, and reads what has arrived. Messages are Latin-1 strings, to pass through JSON."""

import contextlib
import json
import smtplib
import time
from typing import Any

import dkim

from . import settings


def sign(message: str, domain: str) -> str:
    signature = dkim.sign(
        message.encode("latin-1"), settings.DKIM_SELECTOR.encode(), domain.encode(), settings.DKIM_KEY.read_bytes()
    )
    return signature.decode() + message


def seal(message: str, domain: str, results: str) -> str:
    message = f"Authentication-Results: {domain}; {results}\r\n{message}"
    selector, key = settings.DKIM_SELECTOR.encode(), settings.DKIM_KEY.read_bytes()
    headers = dkim.arc_sign(message.encode("latin-1"), selector, domain.encode(), key, domain.encode())
    return b"".join(headers).decode() + message


def send(*, message: str, sender: str, recipients: list[str], server: str, helo: str, tls: bool) -> tuple[int, str]:
    """Returns the first refusal, or else the reply to the message."""
    options = ["BODY=8BITMIME"] + ([] if "".join([sender, *recipients]).isascii() else ["SMTPUTF8"])
    try:
        with smtplib.SMTP(server, 25, helo, timeout=120) as client:
            if tls:
                client.starttls()
            client.ehlo()
            code, text = client.mail(sender, options)
            for recipient in recipients:
                if code == 250:
                    code, text = client.rcpt(recipient)
            if code == 250:
                code, text = client.data(message.encode("latin-1"))
    except smtplib.SMTPResponseException as error:
        return error.smtp_code, str(error)
    return code, text.decode(errors="replace")


def arrived(text: str, count: int, seconds: float) -> list[dict[str, Any]]:
    """The messages that contain ``text``, as soon as there are ``count`` or the time is up."""
    deadline, seen, found = time.monotonic() + seconds, set[str](), []
    while True:
        for path in sorted(path for path in settings.MAILDIR.glob("new/*") if path.name not in seen):
            seen.add(path.name)
            with contextlib.suppress(FileNotFoundError):  # the ledger removes its own messages
                content = path.read_bytes()
                if text.encode() in content:
                    *headers, message = content.split(b"\n", 3)
                    _sender, recipient, verdict = (header.decode().partition(": ")[2] for header in headers)
                    found.append(json.loads(verdict) | {"recipient": recipient, "raw": message.decode("latin-1")})
        if len(found) >= count or time.monotonic() >= deadline:
            return found
        time.sleep(0.1)
