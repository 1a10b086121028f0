"""When the node's certificates expire."""

import functools
import ssl
import subprocess

from ha_mail import tls


def ca_expiry(directory: str) -> int | None:
    """When ca.crt expires, in seconds since 1970. None if it is unreadable, which the certificate checks report."""
    try:
        certificates = tls.trusting(f"{directory}/ca.crt").get_ca_certs()
    except OSError:
        return None
    return min((ssl.cert_time_to_seconds(str(entry["notAfter"])) for entry in certificates), default=None)


def node_expiry(directory: str) -> int | None:
    """When node.crt expires, in seconds since 1970. None if it is unreadable."""
    try:
        with open(f"{directory}/node.crt", "rb") as file:
            return _expiry(file.read())
    except (OSError, ValueError, subprocess.SubprocessError):
        return None


@functools.lru_cache(maxsize=1)
def _expiry(certificate: bytes) -> int:
    # The ssl module reads only the dates of a CA from a file.
    command = ["openssl", "x509", "-noout", "-enddate"]
    output = subprocess.run(command, input=certificate, capture_output=True, check=True, timeout=2).stdout
    return ssl.cert_time_to_seconds(output.decode().strip().removeprefix("notAfter="))
