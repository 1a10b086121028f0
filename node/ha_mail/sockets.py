"""Asking daemons."""

import contextlib
import selectors
import socket
import time


def ask(address: str | tuple[str, int], question: bytes, end: bytes, seconds: float) -> bytes:
    """Send a question and return the answer, all of it within a deadline.

    :param address: path of a UNIX socket, or host and port
    :param end: what an answer ends with; one that ends sooner is returned as it is
    :raises OSError: no connection, or no answer in time
    """
    deadline = time.monotonic() + seconds
    with (
        socket.socket(socket.AF_UNIX)
        if isinstance(address, str)
        else socket.create_connection(address, seconds) as peer
    ):
        peer.settimeout(seconds)
        if isinstance(address, str):
            peer.connect(address)
        peer.sendall(question)
        answer = b""
        while not answer.endswith(end):
            peer.settimeout(max(0.001, deadline - time.monotonic()))
            more = peer.recv(4096)
            if not more:
                break
            answer += more
    return answer


def answers(address: tuple[str, int], seconds: float) -> bool:
    """Whether a node takes a connection, whatever it says."""
    with contextlib.suppress(OSError), socket.create_connection(address, seconds):
        return True
    return False


def ask_all(addresses: list[tuple[str, int]], question: bytes, seconds: float) -> dict[tuple[str, int], bytes]:
    """Ask at numeric addresses, all at once: the start of the answer, or nothing, of each that took the connection."""
    deadline, found = time.monotonic() + seconds, {}
    with contextlib.ExitStack() as stack:
        selector = stack.enter_context(selectors.DefaultSelector())
        for address in addresses:
            peer = stack.enter_context(socket.socket(socket.AF_INET6 if ":" in address[0] else socket.AF_INET))
            peer.setblocking(False)
            peer.connect_ex(address)
            selector.register(peer, selectors.EVENT_WRITE, (peer, address))
        while selector.get_map() and (events := selector.select(deadline - time.monotonic())):
            for key, _mask in events:
                peer, address = key.data
                selector.unregister(peer)
                with contextlib.suppress(OSError):
                    if address in found:
                        found[address] = peer.recv(4096)
                    else:
                        peer.send(question)
                        found[address] = b""
                        selector.register(peer, selectors.EVENT_READ, key.data)
    return found
