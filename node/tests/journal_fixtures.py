"""Queue files as Postfix writes them, and two nodes of the queue journal with real links."""

from __future__ import annotations

import dataclasses
import datetime
import io
import json
import pathlib
import threading
import time

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from ha_mail.postfix.journal import (
    answers,
    departures,
    links,
    peers,
    postfix_log,
    refill,
)
from ha_mail.postfix.journal.directory import Directory, Mailbox
from ha_mail.postfix.journal.following import Following
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.peers import Copies, Peer
from ha_mail.postfix.journal.replay_requests import Request
from ha_mail.postfix.journal.settings import Member, Settings

QUEUE = "mail2.0123456789abcdef"


def record(kind, text=b""):
    length, sized = len(text), b""
    while length > 0x7F:
        sized, length = sized + bytes([length & 0x7F | 0x80]), length >> 7
    return kind + sized + bytes([length]) + text


def written(sender, recipients, lines, done=()):
    """A queue file as cleanup(8) writes it."""
    head = (
        record(b"C", b" " * 90)
        + record(b"T", b"1760000000 0")
        + record(b"A", b"log_client_name=x")
        + record(b"S", sender.encode())
    )
    for address, original in recipients:
        head += record(b"O", original.encode()) + record(b"D" if address in done else b"R", address.encode())
    body = b"".join(
        record(b"L", line[:2000]) + record(b"N", line[2000:]) if len(line) > 2000 else record(b"N", line)
        for line in lines
    )
    return head + record(b"p", b"0".rjust(15)) + record(b"M") + body + record(b"X") + record(b"E")


def settings(folder, uncopied=0.0):
    (folder / "spool/incoming").mkdir(parents=True, exist_ok=True)
    return Settings(
        "mail1", "192.0.2.1", 1, (), (), uncopied, 900, 0, folder=str(folder), postfix=str(folder / "spool")
    )


@pytest.fixture(name="nodes")
def fixture_nodes(tmp_path):
    """Two mailservers with certificates of one authority; the second one takes copies."""

    def certificate(name, signer=None):
        key = ec.generate_private_key(ec.SECP256R1())
        subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
        now = datetime.datetime.now(datetime.UTC)
        made = (
            x509.CertificateBuilder()
            .subject_name(subject)
            .issuer_name(signer[0].subject if signer else subject)
            .public_key(key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(now - datetime.timedelta(1))
            .not_valid_after(now + datetime.timedelta(1))
            .add_extension(x509.BasicConstraints(ca=not signer, path_length=None), critical=True)
            .add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
        )
        return made.sign(signer[1] if signer else key, hashes.SHA256()), key

    authority = certificate("authority")
    ours = {}
    for name, other in (("mail1", "mail2"), ("mail2", "mail1")):
        place = tmp_path / name
        (place / "spool/incoming").mkdir(parents=True)
        shown, key = certificate(f"{name}.test", authority)
        pem = serialization.Encoding.PEM
        (place / "ca.crt").write_bytes(authority[0].public_bytes(pem))
        (place / "node.crt").write_bytes(shown.public_bytes(pem))
        (place / "node.key").write_bytes(
            key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
        )
        ours[name] = Settings(
            name,
            "127.0.0.1",
            0,
            (Member(other, "127.0.0.1", f"{other}.test"),),
            (),
            0,
            900,
            0,
            folder=str(place),
            tls=str(place),
            postfix=str(place / "spool"),
        )
    server = answers.Server(ours["mail2"], Kept(ours["mail2"].folder, 0))
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    yield dataclasses.replace(ours["mail1"], port=server.server_address[1]), server.kept
    server.shutdown()
    server.server_close()


ANNA, BEN, NAME = "anna@a.test", "ben@a.test", "4dAAAAAA"
OWNERS = {ANNA: ("a.test/anna", "seat01"), BEN: ("a.test/ben", "seat01")}
DIRECTORY = Directory([Mailbox(name, address, seat, True) for address, (name, seat) in OWNERS.items()], [], ["a.test"])


def message_file(done=()):
    return written("s@c.test", [(ANNA, ""), (BEN, ""), ("x@c.test", "")], [b"Subject: x"], done)


def refilled(ours, seat="seat01", since=0, until=None, mailbox="", *, directory=DIRECTORY):
    """The deliveries that one pass hands to Dovecot, and its result."""
    stored, work = [], refill.Refill(ours, Request("r", seat, since, until or time.time(), mailbox))
    result = work.run(directory, lambda _name, _message, _recipient, target: stored.append(target.address))
    return stored, result


class Site:
    """mail1 accepts, and mail2 has the copies."""

    def __init__(self, ours, kept):
        kept.keep = 100
        self.ours, self.peer_kept = dataclasses.replace(ours, keep=100), kept
        self.theirs = dataclasses.replace(self.ours, node="mail2", folder=kept.folder, postfix=f"{kept.folder}/spool")
        self.path, self.queue, self.log = pathlib.Path(ours.postfix, "incoming", NAME), ours.queue, []
        self.restart()

    def restart(self):
        peer = Peer(self.ours.peers[0], self.ours, links.context(self.ours, server=False))
        self.copies = Copies(self.ours, [peer], lambda _addresses: OWNERS)
        self.step = Following(self.copies).step

    def accept(self, complete=True):
        self.path.write_bytes(message_file())
        assert self.copies.accept(NAME)
        self.path.chmod(0o700 if complete else 0o600)

    def refills(self):
        return [refilled(side)[0] for side in (self.ours, self.theirs)]


@pytest.fixture(name="site")
def fixture_site(nodes, monkeypatch):
    monkeypatch.setattr(peers, "PATIENCE", 10)
    site = Site(*nodes)
    monkeypatch.setattr(departures, "LOG_DELAY_SECONDS", 0)
    monkeypatch.setattr(postfix_log, "_search", lambda *_: [f"1.0 mail1 postfix/{line}" for line in site.log])
    return site


@pytest.fixture(name="ours")
def fixture_ours(tmp_path):
    """A node with the copy of one delivered message, in the format of earlier releases, and a request for it."""
    ours = dataclasses.replace(settings(tmp_path), keep=100, requests=str(tmp_path / "replays.json"))
    kept, data = Kept.of(ours), message_file()
    kept.heard(QUEUE)
    kept.take(QUEUE, NAME, io.BytesIO(data), len(data))
    kept.drop(QUEUE, [NAME])
    pathlib.Path(ours.requests).write_text(
        json.dumps([{"id": "r", "seat": "seat01", "since": 5, "until": time.time() - 60}])
    )
    return ours
