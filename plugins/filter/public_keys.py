# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What is public of the site's ACME keys and of the archive's key."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import json
import typing as t

from ansible.errors import AnsibleFilterError

# ansible-core requires the library, but ansible-test imports every plugin without it.
with contextlib.suppress(ImportError):
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat, load_pem_private_key

SMALLEST_RSA_BITS = 2048


def _public_key(pem: str, *, rsa_allowed: bool = False) -> t.Any:
    with contextlib.suppress(ValueError, TypeError):
        key = load_pem_private_key(pem.encode(), None)
        if isinstance(key, ec.EllipticCurvePrivateKey) and key.curve.name == 'secp256r1':
            return key.public_key()
        if rsa_allowed and isinstance(key, rsa.RSAPrivateKey) and key.key_size >= SMALLEST_RSA_BITS:
            return key.public_key()
    alternative = f' or an RSA key of at least {SMALLEST_RSA_BITS} bits' if rsa_allowed else ''
    raise AnsibleFilterError(
        'A key in the folder acme of mail_secrets_dir is damaged or of another type, expected an ECDSA P-256 key'
        f'{alternative} in PEM form; restore it from a backup.'
    )


def _base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip('=')


def jwk_thumbprint(pem: str) -> str:
    """See the file jwk_thumbprint.yml beside this one."""
    point = _public_key(pem).public_numbers()
    jwk = {'crv': 'P-256', 'kty': 'EC', 'x': _base64url(point.x.to_bytes(32)), 'y': _base64url(point.y.to_bytes(32))}
    return _base64url(hashlib.sha256(json.dumps(jwk, separators=(',', ':')).encode()).digest())


def tlsa_digest(pem: str) -> str:
    """See the file tlsa_digest.yml beside this one."""
    key = _public_key(pem, rsa_allowed=True)
    return hashlib.sha256(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)).hexdigest()


def archive_public_key(secret: str) -> str:
    """The key with which the archive signs, as node/ha_mail/archive/heads.py derives it."""
    key = ed25519.Ed25519PrivateKey.from_private_bytes(hmac.digest(secret.encode(), b'signing', 'sha256'))
    return key.public_key().public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH).decode()


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Name to function."""
        return {'jwk_thumbprint': jwk_thumbprint, 'tlsa_digest': tlsa_digest}
