"""lmtp-tunnel DIRECTORY PORT ADDRESS...: connects Postfix's LMTP client to the seats, over TLS.

Each connection to the socket DIRECTORY/ADDRESS becomes one to PORT of that address. Postfix keeps it for later
messages, which saves the handshake and the session that Dovecot's proxy needs for each one.

Postfix could speak TLS itself, but sets no TCP keepalive. A delivery to a node that loses power before its reply would
then wait for minutes, instead of being reset by the seat's next holder.
"""

import contextlib
import functools
import ipaddress
import os
import select
import selectors
import socket
import ssl
import threading
from collections.abc import Iterable

from ha_mail import daemon, tls

# For each of connect and handshake. Together less than Postfix waits for a greeting (lmtp_lhlo_timeout).
CONNECT_SECONDS = 4.5
# For a write, or the rest of a TLS record: as lmtp_data_xfer_timeout. The wait for a reply is limited by Postfix.
TRANSFER_SECONDS = 60
# More than a TLS record, so that no decrypted data is left where poll() cannot see it.
PIECE_BYTES = 1 << 16
WATCHDOG_SECONDS = 3


@functools.lru_cache(maxsize=1)
def _context(ca_file: str, _changed_ns: int) -> ssl.SSLContext:
    return tls.trusting(ca_file)


def _connect(address: str, port: int, ca_file: str) -> ssl.SSLSocket:
    context = _context(ca_file, os.stat(ca_file).st_ctime_ns)
    with socket.create_connection((address, port), CONNECT_SECONDS) as plain:
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        plain.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        return context.wrap_socket(plain, server_hostname=address)


def _copy(client: socket.socket, seat: socket.socket) -> None:
    """Until either side closes. Writes may block, because in LMTP only one side at a time sends much."""
    directions = {client.fileno(): (client, seat), seat.fileno(): (seat, client)}
    poll = select.poll()
    for end in (client, seat):
        end.settimeout(TRANSFER_SECONDS)
        poll.register(end, select.POLLIN)
    while True:
        for descriptor, _events in poll.poll():
            source, target = directions[descriptor]
            if not (data := source.recv(PIECE_BYTES)):
                return
            target.sendall(data)


def _serve(client: socket.socket, address: str, port: int, ca_file: str) -> None:
    """After any error the connection is closed, so Postfix defers the message and logs it."""
    with client, contextlib.suppress(OSError):
        try:
            seat = _connect(address, port, ca_file)
        except OSError as error:
            client.sendall(f"421 4.4.1 No connection to the seat {address}: {error}\r\n".encode())
            return
        with seat:
            _copy(client, seat)
            # Sends the closure alert, and does not wait for the seat's.
            seat.setblocking(False)
            seat.unwrap()


class Tunnel:
    """Listens from its creation on."""

    def __init__(self, directory: str, port: int, addresses: Iterable[str], ca_file: str) -> None:
        self._port, self._ca_file = port, ca_file
        self._listeners = selectors.DefaultSelector()
        # Spelt as in the directory of accounts, from which Postfix takes the name of the socket.
        for address in {str(ipaddress.ip_address(address)) for address in addresses}:
            listener = socket.create_server(f"{directory}/{address}", family=socket.AF_UNIX)
            self._listeners.register(listener, selectors.EVENT_READ, (listener, address))

    def accept(self, seconds: float) -> None:
        """Wait for connections, and give each a thread."""
        for key, _events in self._listeners.select(seconds):
            listener, address = key.data
            arguments = listener.accept()[0], address, self._port, self._ca_file
            threading.Thread(target=_serve, args=arguments, daemon=True).start()


def main(directory: str, port: str, *addresses: str) -> None:
    """Never returns."""
    tunnel, watchdog = Tunnel(directory, int(port), addresses, f"{tls.DIRECTORY}/ca.crt"), daemon.Watchdog()
    while True:
        watchdog.feed()
        tunnel.accept(WATCHDOG_SECONDS)
