"""The lab's own Internet (lab/internet/README.md), for tests that run on the control host under lab/enter.

`outside` answers with changed DNS records at once; the nodes' resolvers may keep the old ones for TTL_SECONDS.
"""

from __future__ import annotations

import contextlib
import email
import email.policy
import email.utils
import json
import types
from collections.abc import Iterator
from typing import Any

from .. import nodes, playbooks

TTL_SECONDS = 5


def on_outside(*command: str, stdin: str = "") -> str:
    return nodes.run("outside", *command, stdin=stdin, cwd="/opt/lab", timeout=900).stdout


def _call(command: str, **arguments: object) -> Any:
    return json.loads(on_outside("python3", "-m", "internet", command, stdin=json.dumps(arguments)))


def published(name: str, record_type: str) -> list[str]:
    """The values of a record set, in zone file syntax."""
    return _call("get_records", name=name, record_type=record_type)


@contextlib.contextmanager
def records(*changes: tuple[str, str, list[str]]) -> Iterator[None]:
    """Add or replace record sets for a while. A change is (name, type, [value in zone file syntax]); [] removes."""
    undo = _call("override_records", changes=changes)
    try:
        yield
    finally:
        _call("override_records", changes=undo)


def publish_site(site_records: list[dict[str, Any]]) -> None:
    """Replace the site's records with these, [{name, type, value}], until the next republish()."""
    _call("publish_site", records=site_records)


def republish(*arguments: str) -> None:
    """Publish the inventory's records and drop all other changes. The arguments are for ansible-playbook."""
    playbooks.run("playbooks/lab-up.yml", "--limit", "outside", *arguments)


@contextlib.contextmanager
def failing(name: str) -> Iterator[None]:
    """Answer SERVFAIL for this name and all below it."""
    _call("set_failing", name=name, failing=True)
    try:
        yield
    finally:
        _call("set_failing", name=name, failing=False)


@contextlib.contextmanager
def strict() -> Iterator[None]:
    """Make all foreign domains as strict as strict.test."""
    _call("set_strict", strict=True)
    try:
        yield
    finally:
        _call("set_strict", strict=False)


def compose(author: str, recipient: str, subject: str, body: bytes = b"Hello\r\n") -> bytes:
    """A well-formed message, as bytes."""
    return (
        f"From: {author}\r\nTo: {recipient}\r\nSubject: {subject}\r\nDate: {email.utils.formatdate()}\r\n"
        f"Message-ID: {email.utils.make_msgid(domain='foreign.test')}\r\nMIME-Version: 1.0\r\n"
        "Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: 8bit\r\n\r\n"
    ).encode() + body


def sign(message: bytes, domain: str = "foreign.test") -> bytes:
    """The message with a DKIM signature, which is valid for any of the foreign domains."""
    return _call("sign", message=message.decode("latin-1"), domain=domain).encode("latin-1")


def seal(message: bytes, domain: str = "foreign.test", results: str = "dmarc=pass") -> bytes:
    """The message with the ARC seal of a foreign forwarder that found these results."""
    return _call("seal", message=message.decode("latin-1"), domain=domain, results=results).encode("latin-1")


def send(
    message: bytes,
    sender: str,
    *recipients: str,
    server: str = "mail.ha.test",
    helo: str = "mx.foreign.test",
    tls: bool = True,
) -> tuple[int, str]:
    """Send bytes from `outside` to port 25. Returns (code, text) of the first refusal, or else of the final reply."""
    envelope = {"sender": sender, "recipients": recipients}
    return tuple(_call("send", message=message.decode("latin-1"), server=server, helo=helo, tls=tls, **envelope))


def arrived(text: str, count: int = 1, seconds: float = 0) -> list[types.SimpleNamespace]:
    """The messages at the foreign MX that contain ``text``, after waiting up to ``seconds`` for ``count`` of them.

    Each has the fields of Verdict in lab/internet/verifier.py (``dkim`` is a list of dicts), and ``recipient``,
    ``refusal`` (what strict mode would have replied, or ""), ``raw`` (bytes, lines end in LF) and ``message`` (parsed).
    """
    found = [types.SimpleNamespace(**fields) for fields in _call("arrived", text=text, count=count, seconds=seconds)]
    for arrival in found:
        arrival.raw = arrival.raw.encode("latin-1")
        arrival.message = email.message_from_bytes(arrival.raw, policy=email.policy.default)
    return found


def wait_for(text: str, seconds: float = 30) -> types.SimpleNamespace:
    """The one message that contains ``text``."""
    found = arrived(text, seconds=seconds)
    assert len(found) == 1, f"found {len(found)} messages with {text!r} at the foreign MX, expected 1 in {seconds} s"
    return found[0]


@contextlib.contextmanager
def only_signatures_pass(*domains: str) -> Iterator[None]:
    """The foreign MX refuses mail of these domains unless its DKIM signature is valid."""
    with strict(), records(*((domain, "TXT", ['"v=spf1 -all"']) for domain in domains)):
        yield
