"""Whether Unbound itself answers. Without a DNS library, because it runs often."""

import socket

ADDRESS = ("127.0.0.1", 53)
# "localhost. IN A" (RFC 1035, 4.1). The zone is built in, so no other server is involved.
QUERY = b"hm\1\0\0\1\0\0\0\0\0\0\x09localhost\0\0\1\0\1"


def answers(timeout: float, address: tuple[str, int] = ADDRESS) -> bool:
    """Whether a response arrives within ``timeout`` seconds."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(timeout)
        try:
            client.connect(address)
            client.send(QUERY)
            return client.recv(512)[:2] == QUERY[:2]
        except OSError:
            return False
