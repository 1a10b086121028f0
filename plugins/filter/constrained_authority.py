# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""A trust anchor for some of a CA's certificates."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Sequence

# ansible-core requires the library, but ansible-test imports every plugin without it.
with contextlib.suppress(ImportError):
    from cryptography import x509
    from cryptography.hazmat.primitives.asymmetric import ed25519
    from cryptography.hazmat.primitives.serialization import Encoding


def constrained_authority(pem: str, domains: Sequence[str]) -> str:
    """See the file constrained_authority.yml beside this one."""
    if not domains:
        return pem
    authority = x509.load_pem_x509_certificate(pem.encode())
    suffix = '_utc' if hasattr(authority, 'not_valid_before_utc') else ''  # before version 42
    builder = x509.CertificateBuilder(
        issuer_name=authority.issuer,
        subject_name=authority.subject,
        public_key=authority.public_key(),
        serial_number=authority.serial_number,
        not_valid_before=getattr(authority, f'not_valid_before{suffix}').replace(tzinfo=None),
        not_valid_after=getattr(authority, f'not_valid_after{suffix}').replace(tzinfo=None),
        extensions=[found for found in authority.extensions if not isinstance(found.value, x509.NameConstraints)],
    )
    permitted = [x509.DNSName(domain.lower().strip('.')) for domain in domains]
    builder = builder.add_extension(x509.NameConstraints(permitted, None), critical=True)
    # No verifier checks the signature of a trust anchor. That of a fixed Ed25519 key is the same in every run.
    signer = ed25519.Ed25519PrivateKey.from_private_bytes(bytes(32))
    return builder.sign(signer, None).public_bytes(Encoding.PEM).decode().rstrip()


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., str]]:
        """Name to function."""
        return {'constrained_authority': constrained_authority}
