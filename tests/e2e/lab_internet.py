"""The lab's own Internet (lab/internet/README.md), for tests that run on the control host under lab/enter.

`outside` answers with changed DNS records at once; the nodes' resolvers may keep the old ones for TTL_SECONDS.
"""

import contextlib
import email
import email.policy
import email.utils
import json
import os
import pathlib
import subprocess
import types

ROOT = pathlib.Path(__file__).resolve().parents[2]
LAB = os.environ["LAB"]
TTL_SECONDS = 5


def _run(*command, stdin=""):
    result = subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=900, check=False, cwd=ROOT)
    assert result.returncode == 0, f"{command}:\n{result.stdout[-3000:]}\n{result.stderr[-3000:]}"
    return result.stdout


def on_outside(*command, stdin=""):
    return _run("podman", "exec", "-i", "-w", "/opt/lab", f"{LAB}-outside", *command, stdin=stdin)


def _call(command, **arguments):
    return json.loads(on_outside("python3", "-m", "internet", command, stdin=json.dumps(arguments)))


def published(name, record_type):
    """The values of a record set, in zone file syntax."""
    return _call("get_records", name=name, record_type=record_type)


@contextlib.contextmanager
def records(*changes):
    """Add or replace record sets for a while. A change is (name, type, [value in zone file syntax]); [] removes."""
    undo = _call("override_records", changes=changes)
    try:
        yield
    finally:
        _call("override_records", changes=undo)


def publish_site(site_records):
    """Replace the site's records with these, [{name, type, value}], until the next republish()."""
    _call("publish_site", records=site_records)


def republish(*arguments):
    """Publish the inventory's records and drop all other changes. The arguments are for ansible-playbook."""
    _run("ansible-playbook", "playbooks/lab-up.yml", "--limit", "outside", *arguments)


@contextlib.contextmanager
def failing(name):
    """Answer SERVFAIL for this name and all below it."""
    _call("set_failing", name=name, failing=True)
    try:
        yield
    finally:
        _call("set_failing", name=name, failing=False)


@contextlib.contextmanager
def strict():
    """Make all foreign domains as strict as strict.test."""
    _call("set_strict", strict=True)
    try:
        yield
    finally:
        _call("set_strict", strict=False)


def compose(author, recipient, subject, body=b"Hello\r\n"):
    """A well-formed message, as bytes."""
    return (
        f"From: {author}\r\nTo: {recipient}\r\nSubject: {subject}\r\nDate: {email.utils.formatdate()}\r\n"
        f"Message-ID: {email.utils.make_msgid(domain='foreign.test')}\r\nMIME-Version: 1.0\r\n"
        "Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: 8bit\r\n\r\n"
    ).encode() + body


def sign(message, domain="foreign.test"):
    """The message with a DKIM signature, which is valid for any of the foreign domains."""
    return _call("sign", message=message.decode("latin-1"), domain=domain).encode("latin-1")


def seal(message, domain="foreign.test", results="dmarc=pass"):
    """The message with the ARC seal of a foreign forwarder that found these results."""
    return _call("seal", message=message.decode("latin-1"), domain=domain, results=results).encode("latin-1")


def send(message, sender, *recipients, server="mail.ha.test", helo="mx.foreign.test", tls=True):
    """Send bytes from `outside` to port 25. Returns (code, text) of the first refusal, or else of the final reply."""
    envelope = {"sender": sender, "recipients": recipients}
    return tuple(_call("send", message=message.decode("latin-1"), server=server, helo=helo, tls=tls, **envelope))


def arrived(text, count=1, seconds=0):
    """The messages at the foreign MX that contain ``text``, after waiting up to ``seconds`` for ``count`` of them.

    Each has the fields of Verdict in lab/internet/verifier.py (``dkim`` is a list of dicts), and ``recipient``,
    ``refusal`` (what strict mode would have replied, or ""), ``raw`` (bytes, lines end in LF) and ``message`` (parsed).
    """
    found = [types.SimpleNamespace(**fields) for fields in _call("arrived", text=text, count=count, seconds=seconds)]
    for arrival in found:
        arrival.raw = arrival.raw.encode("latin-1")
        arrival.message = email.message_from_bytes(arrival.raw, policy=email.policy.default)
    return found


def wait_for(text, seconds=30):
    """The one message that contains ``text``."""
    found = arrived(text, seconds=seconds)
    assert len(found) == 1, f"found {len(found)} messages with {text!r} at the foreign MX, expected 1 in {seconds} s"
    return found[0]
