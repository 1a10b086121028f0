"""Signed heads. Kept out of the administrators' reach, they show that the chain up to them is still the same."""

from __future__ import annotations

import contextlib
import hmac
import pathlib
import subprocess
import tempfile
import time
from collections.abc import Iterator

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from ha_mail import Problem, files
from ha_mail.archive import state, store, verifier
from ha_mail.archive.chain import Damaged, Position
from ha_mail.archive.settings import Settings

SIGNING, SSH = "signing", "ssh"
GIVEN = "given-head-"
COMMAND_SECONDS = 120


def _key(settings: Settings, purpose: str) -> Ed25519PrivateKey:
    return Ed25519PrivateKey.from_private_bytes(hmac.digest(settings.secret.encode(), purpose.encode(), "sha256"))


def public_key(settings: Settings, purpose: str = SIGNING) -> str:
    """In OpenSSH's format."""
    key = _key(settings, purpose).public_key()
    return key.public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH).decode()


def public_keys(settings: Settings) -> str:
    """The signing key and the former ones, one in each line."""
    return "\n".join([public_key(settings), *settings.former_keys])


@contextlib.contextmanager
def key_file(settings: Settings, purpose: str) -> Iterator[str]:
    """The path of a private key, for OpenSSH's programs."""
    with tempfile.NamedTemporaryFile(dir=settings.root / "work") as file:
        encoding = serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, serialization.NoEncryption()
        file.write(_key(settings, purpose).private_bytes(*encoding))
        file.flush()
        yield file.name


def sign(settings: Settings, statement: str) -> str:
    """A text followed by its signature."""
    with key_file(settings, SIGNING) as key:
        command = ["ssh-keygen", "-q", "-Y", "sign", "-n", verifier.NAMESPACE, "-f", key]
        done = subprocess.run(command, input=statement, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Problem(f"ssh-keygen cannot sign: {done.stderr.strip()}")
    return statement + done.stdout


def parse(settings: Settings, signed: bytes, name: str, *, former_keys: bool = True) -> Position:
    """:raises Damaged: no key of the archive has signed this head"""
    try:
        return Position(*verifier.read_head(signed, (public_keys if former_keys else public_key)(settings), name))
    except verifier.Failure as failure:
        raise Damaged(str(failure)) from None


def paths(root: pathlib.Path) -> list[pathlib.Path]:
    """Of all heads, the oldest first."""
    return sorted(root.glob(f"heads/{'[0-9]' * 10}.txt"))


def keep_given(settings: Settings, signed: bytes) -> None:
    """Have this and all later checks compare the chain with a head from elsewhere.

    :raises Damaged: it is no head of this archive
    """
    position = parse(settings, signed, "The given head")
    (settings.root / f"state/{GIVEN}{position.number}-{position.head[:8]}.txt").write_bytes(signed)


def seal(settings: Settings) -> pathlib.Path:
    """Sign the present head."""
    with store.session(settings) as session:
        path = settings.root / f"heads/{session.end.number:010}.txt"
        if not path.exists():
            now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
            statement = f"ha-mail archive head\nentries: {session.end.number}\nhead: {session.end.head}\ntime: {now}\n"
            files.replace(str(path), sign(settings, statement), durable=True)
    return path


def publish(settings: Settings) -> None:
    """Give each head that it has not had to the site's command.

    :raises Problem: that fails
    """
    sent = state.read(settings, "heads").get("sent", 0)
    for path in paths(settings.root) if settings.head_command else ():
        if int(path.stem) > sent:
            # In a file, because the command may hold a secret.
            with tempfile.NamedTemporaryFile("w", dir=settings.root / "work") as script, path.open("rb") as head:
                script.write(settings.head_command)
                script.flush()
                command = ["timeout", str(COMMAND_SECONDS), "sh", "-e", script.name]
                code = subprocess.run(command, stdin=head, capture_output=True, check=False).returncode
            if code:
                raise Problem(f"mail_archive.head_command ended with exit code {code} for {path}, expected 0.")
            state.write(settings, "heads", {"sent": int(path.stem)})
