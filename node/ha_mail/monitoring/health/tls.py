"""Mutual TLS with the node's certificate. A renewed one is used from the next connection on, without a reload."""

import functools
import os
import ssl
import subprocess

from ha_mail import log


def ca_expiry(directory: str) -> int | None:
    """When ca.crt expires, in seconds since 1970. None if it is unreadable, which the certificate checks report."""
    try:
        certificates = ssl.create_default_context(cafile=f"{directory}/ca.crt").get_ca_certs()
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


class Contexts:
    """The contexts for ca.crt, node.crt and node.key of a directory."""

    def __init__(self, directory: str) -> None:
        self._files = [f"{directory}/{name}" for name in ("ca.crt", "node.crt", "node.key")]
        self._loaded: dict[bool, tuple[list[int], ssl.SSLContext]] = {}

    def get(self, server: bool) -> ssl.SSLContext:
        """The context for accepting or for opening a connection."""
        try:
            changed = [os.stat(path).st_ctime_ns for path in self._files]
            if server not in self._loaded or self._loaded[server][0] != changed:
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if server else ssl.PROTOCOL_TLS_CLIENT)
                context.verify_mode = ssl.CERT_REQUIRED
                context.load_verify_locations(self._files[0])
                context.load_cert_chain(self._files[1], self._files[2])
                self._loaded[server] = changed, context
        except OSError as error:
            if server not in self._loaded:
                raise
            # During a renewal, key and certificate do not match for a moment.
            log.warning("cannot load %s (%s); keeping the previous certificate.", self._files[1], error)
        return self._loaded[server][1]
