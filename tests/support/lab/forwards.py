"""Signed mail from another domain to aliases that forward it."""

from __future__ import annotations

import json
import re
import types
from collections.abc import Iterator

import pytest

from ..mail import PROXIED, new_mark
from ..nodes import on
from ..waiting import wait_for
from . import MAILSERVERS, internet
from .directory import sql, write_directory

SERVICE_NAME, DAVE = "mail.ha.test", "dave@beta.test"
ALIAS, BOUNCING_ALIAS, TARGET = "forward-test@beta.test", "bounce-test@beta.test", "target@strict.test"
LENIENT_ALIAS = "spam-test@beta.test"
ALIASES = {ALIAS: [TARGET, DAVE], BOUNCING_ALIAS: ["refused@strict.test"], LENIENT_ALIAS: ["target@plain.test"]}
BODY = "Grüße\r\n.\r\n".encode() + b"a long line " * 250 + b"ends here\r\n"
CLIENT = """
address, sender, recipient, message = json.load(sys.stdin)
with Proxied(address) as client:
    reply = client.docmd(f"MAIL FROM:<{sender}> BODY=8BITMIME")
    reply = client.rcpt(recipient) if reply[0] == 250 else reply
    reply = client.data(message.encode("latin-1")) if reply[0] == 250 else reply
print(reply[0], reply[1].decode())
"""

every_node = pytest.mark.parametrize("node", MAILSERVERS)


class Mail:
    """A signed message from a foreign author, whose mark is in its subject and its sender."""

    def __init__(self, signed: bool = True) -> None:
        self.mark = new_mark()
        self.author = f"{self.mark}@strict.test"
        content = internet.compose(self.author, ALIAS, self.mark, BODY)
        self.content = internet.sign(content, "strict.test") if signed else content

    def send(self, node: str, recipient: str = ALIAS, *, sender: str | None = None, expected: str = "250") -> Mail:
        (address,) = internet.published("mx.foreign.test", "A")
        sender = self.author if sender is None else sender
        request = json.dumps([address, sender, recipient, self.content.decode("latin-1")])
        reply = on(node, "python3", "-c", PROXIED + CLIENT, timeout=600, stdin=request)
        assert reply.startswith(expected), reply
        return self

    def arrival(self) -> types.SimpleNamespace:
        return internet.wait_for(f"Subject: {self.mark}", seconds=90)

    def assert_forwarded(self) -> None:
        found = self.arrival()
        assert re.fullmatch(rf"SRS0=.{{8}}=..=strict\.test={self.mark}@{SERVICE_NAME}", found.sender)
        assert (found.recipient, found.spf, found.dmarc) == (TARGET, "pass", "pass")
        assert (found.arc, found.arc_domain, found.arc_dmarc) == ("pass", SERVICE_NAME, "pass")

    def assert_bounced(self) -> None:
        found = self.arrival()
        assert (found.sender, found.recipient, found.dmarc) == ("", self.author, "pass")
        assert {(one["domain"], one["result"]) for one in found.dkim} == {(SERVICE_NAME, "pass")}


@pytest.fixture(autouse=True, scope="module")
def aliases() -> Iterator[None]:
    remove = f"DELETE FROM mail.aliases WHERE address IN {tuple(ALIASES)}"
    rows = ", ".join(repr((alias, target)) for alias, targets in ALIASES.items() for target in targets)
    write_directory(
        f"{remove}; INSERT INTO mail.aliases (address) SELECT unnest(ARRAY{list(ALIASES)}); "
        f"INSERT INTO mail.alias_destinations VALUES {rows}"
    )
    wait_for(
        lambda: all(sql(f"SELECT mail.destinations('{ALIAS}')", node, timeout=600) for node in MAILSERVERS),
        30,
        interval=0.5,
    )
    yield
    write_directory(remove)
