"""Verifies and stores foreign mail. As Postfix's smtpd_proxy_filter it sees messages before cleanup(8) alters them."""

import asyncio
import dataclasses
import json
import mailbox
import os
import pwd
import re
import traceback

from aiosmtpd import smtp

from . import settings, verifier

PORT = 10025
# The header that Postfix has just added. It names the client only if its PTR record resolves back.
RECEIVED = re.compile(
    rb"Received: from (?P<helo>.*) \((?P<ptr>\S+) \[(?:IPv6:)?(?P<address>[^]]+)\]\)\r\n"
    rb"\tby .* with (?P<protocol>\w+).*\n(?:\t.*\n)*"
)


def receive(sender: str, recipients: list[str], content: bytes) -> str:
    """Returns the SMTP reply."""
    received = RECEIVED.match(content)
    if not received:
        raise ValueError(f"found {content[:200]!r}, expected the Received header of Postfix")
    helo, ptr, address, protocol = (field.decode() for field in received.groups())
    session = verifier.Session(address, helo, "" if ptr == "unknown" else ptr, protocol.endswith("SMTPS"), sender)
    verdict = verifier.verify(session, content[received.end() :])
    refusal = verifier.strict_refusal(verdict)
    domains = {recipient.rpartition("@")[2].lower() for recipient in recipients}
    if refusal and (settings.STRICT_DOMAIN in domains or settings.STRICT_SWITCH.exists()):
        return refusal
    results = json.dumps(dataclasses.asdict(verdict) | {"refusal": refusal})
    for folder in ("tmp", "new", "cur"):
        (settings.MAILDIR / folder).mkdir(exist_ok=True)
    for recipient in recipients:
        headers = f"Return-Path: <{sender}>\nDelivered-To: {recipient}\n{settings.VERDICT_HEADER}: {results}\n"
        mailbox.Maildir(settings.MAILDIR).add(
            headers.encode(errors="surrogateescape") + content.replace(b"\r\n", b"\n")
        )
    return "250 2.0.0 Ok: stored"


class Handler:
    async def handle_DATA(self, server: smtp.SMTP, session: smtp.Session, envelope: smtp.Envelope) -> str:
        sender = "" if envelope.mail_from == "<>" else envelope.mail_from
        return await asyncio.to_thread(receive, sender, envelope.rcpt_tos, envelope.original_content)

    async def handle_exception(self, error: Exception) -> str:
        traceback.print_exception(error)
        return "451 4.3.0 The verifier failed; see journalctl -u lab-mx"


class Server(smtp.SMTP):
    line_length_limit = 2**27  # senders must not fold long lines after they have signed them


async def main() -> None:
    owner = pwd.getpwnam("mail")
    os.setgid(owner.pw_gid)
    os.setuid(owner.pw_uid)
    listener = await asyncio.get_running_loop().create_server(
        lambda: Server(Handler(), hostname="localhost", data_size_limit=0, enable_SMTPUTF8=True), "127.0.0.1", PORT
    )
    await listener.serve_forever()


if __name__ == "__main__":
    asyncio.run(main())
