"""TLS contexts. Between nodes: ca.crt, node.crt and node.key of one directory, as role certificates installs them."""

import os
import ssl

from ha_mail import log

DIRECTORY = "/etc/ha-mail/tls"
# Of the CA's certificates, only those of nodes have the first name, and only those of monitors the second.
STATUS_READERS = frozenset({"localhost", "monitoring.client.invalid"})


def peer_names(connection: ssl.SSLSocket) -> set[str]:
    """The DNS names in the other side's verified certificate."""
    certificate: dict = connection.getpeercert() or {}
    return {name.lower() for kind, name in certificate.get("subjectAltName", ()) if kind == "DNS"}


def trusting(ca_file: str) -> ssl.SSLContext:
    """A client without a certificate, which trusts only that CA."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(ca_file)
    return context


def verifying(ca_file: str | None = None, ca_text: str | None = None) -> ssl.SSLContext:
    """A client for a server outside the cluster, which verifies the chain and the name. By default with Debian's CAs.

    Python 3.13 also demands extensions that the CAs of Samba and of "openssl req -x509" lack. OpenSSL's other clients
    do not, so neither does this one.
    """
    context = ssl.create_default_context(cafile=ca_file or None, cadata=ca_text or None)
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def unverified() -> ssl.SSLContext:
    """A client that accepts any certificate. It does not read the system's CAs, which is slow."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def mutual(directory: str, server: bool = False, identity: str = "node") -> ssl.SSLContext:
    """One side of a connection on which both present a certificate: this one that of the files ``identity``.

    :raises OSError: a file is unreadable, or the key does not match
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if server else ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version, context.verify_mode = ssl.TLSVersion.TLSv1_3, ssl.CERT_REQUIRED
    context.load_verify_locations(f"{directory}/ca.crt")
    context.load_cert_chain(f"{directory}/{identity}.crt", f"{directory}/{identity}.key")
    return context


class Contexts:
    """Mutual TLS for a daemon: a renewed certificate is used from the next connection on, without a reload.

    Each call of :meth:`get` touches the disk. Code that has to work while the disk hangs keeps the result.
    """

    def __init__(self, directory: str, identity: str = "node") -> None:
        self._directory, self._identity = directory, identity
        self._loaded: dict[bool, tuple[list[int], ssl.SSLContext]] = {}
        self._failing: set[bool] = set()

    def get(self, server: bool = False) -> ssl.SSLContext:
        """The context for opening a connection, or for accepting one.

        :raises OSError: the files have never been usable
        """
        try:
            names = ("ca.crt", f"{self._identity}.crt", f"{self._identity}.key")
            changed = [os.stat(f"{self._directory}/{name}").st_ctime_ns for name in names]
            if server not in self._loaded or self._loaded[server][0] != changed:
                self._loaded[server] = changed, mutual(self._directory, server, self._identity)
            self._failing.discard(server)
        except OSError as error:
            if server not in self._loaded:
                raise
            # During a renewal, key and certificate do not match for a moment.
            if server not in self._failing:
                path = f"{self._directory}/{self._identity}.crt"
                log.warning("cannot load %s (%s); keeping the previous certificate.", path, error)
            self._failing.add(server)
        return self._loaded[server][1]
