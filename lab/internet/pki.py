"""The lab's public CA, and the keys of the foreign servers."""

import datetime
import pathlib
from collections.abc import Iterable
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

from . import settings

ROOT_NAME = x509.Name.from_rfc4514_string("CN=Public CA of the ha-mail lab")
CA_USAGE = x509.KeyUsage(
    digital_signature=True,
    key_cert_sign=True,
    crl_sign=True,
    content_commitment=False,
    key_encipherment=False,
    data_encipherment=False,
    key_agreement=False,
    encipher_only=False,
    decipher_only=False,
)


def _load_key(path: pathlib.Path) -> Any:
    return serialization.load_pem_private_key(path.read_bytes(), None)


def public_key_der(path: pathlib.Path) -> bytes:
    return _load_key(path).public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)


def _issue(subject: x509.Name, public_key: Any, extensions: Iterable[x509.ExtensionType]) -> bytes:
    root_key, now = _load_key(settings.ROOT_KEY), datetime.datetime.now(datetime.UTC)
    builder = x509.CertificateBuilder(
        issuer_name=ROOT_NAME,
        subject_name=subject,
        public_key=public_key,
        serial_number=x509.random_serial_number(),
    )
    builder = builder.not_valid_before(now - datetime.timedelta(days=1))
    builder = builder.not_valid_after(now + datetime.timedelta(days=3650))
    for extension in (*extensions, x509.AuthorityKeyIdentifier.from_issuer_public_key(root_key.public_key())):
        builder = builder.add_extension(extension, critical=isinstance(extension, x509.BasicConstraints))
    return builder.sign(root_key, hashes.SHA256()).public_bytes(Encoding.PEM)


def _issue_ca(subject: x509.Name, public_key: Any, key_id: x509.SubjectKeyIdentifier) -> bytes:
    return _issue(subject, public_key, [x509.BasicConstraints(ca=True, path_length=None), CA_USAGE, key_id])


def _write_atomically(path: pathlib.Path, content: bytes) -> None:
    temporary = path.with_suffix(".new")
    temporary.touch(0o600)
    temporary.write_bytes(content)
    temporary.replace(path)


def create() -> None:
    """Create the keys and the root where they are missing, and a new server certificate."""
    for path in (settings.ROOT_KEY, settings.SERVER_KEY, settings.DKIM_KEY):
        if not path.exists():
            is_rsa = path == settings.DKIM_KEY
            key = rsa.generate_private_key(65537, 2048) if is_rsa else ec.generate_private_key(ec.SECP256R1())
            _write_atomically(path, key.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption()))
    if not settings.ROOT_CERTIFICATE.exists():
        public_key = _load_key(settings.ROOT_KEY).public_key()
        root = _issue_ca(ROOT_NAME, public_key, x509.SubjectKeyIdentifier.from_public_key(public_key))
        _write_atomically(settings.ROOT_CERTIFICATE, root)
    names = [f"{host}.{domain}" for domain in settings.DOMAINS for host in ("mx", "mta-sts")]
    certificate = _issue(
        x509.Name.from_rfc4514_string("CN=outside"),
        _load_key(settings.SERVER_KEY).public_key(),
        [x509.SubjectAlternativeName(map(x509.DNSName, [settings.ACME_NAME, "localhost", *names]))],
    )
    _write_atomically(settings.SERVER_CERTIFICATE, certificate)


def cross_sign(chain: bytes) -> bytes:
    """Make a chain from pebble end in the lab's root, because pebble creates a new root at each start."""
    leaf, issuer = x509.load_pem_x509_certificates(chain)
    key_id = issuer.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
    return leaf.public_bytes(Encoding.PEM) + _issue_ca(issuer.subject, issuer.public_key(), key_id)
