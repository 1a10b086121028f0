"""dovecot-orphans: end the IMAP processes that have not noticed that their client is gone.

Dovecot 2.4.1 finishes IDLE when it cannot write "there is new mail" to a client that has left, and then forgets to end the session: the
process watches its client no more and keeps the mailbox open until half an hour without input is over (idle_callback in cmd-idle.c does
not look at what cmd_idle_continue found; later releases are the same). That takes new mail and a client's end at one moment, as it
happens with a node that was frozen or a store that was slow; and to the whole cluster it looks like a user served by two nodes.

What is ended has the client's end closed and not in its epoll set, twice, with PATIENCE seconds in between. What Dovecot watches, it
notices by itself.
"""

import os
import signal
import socket
import struct
import time
from collections.abc import Iterator

from ha_mail import Problem, processes

PATIENCE = 5
# netlink(7) and sock_diag(7)
NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, DUMP_REQUEST, NLMSG_ERROR, NLMSG_DONE = 4, 20, 0x301, 2, 3
ESTABLISHED, UDIAG_SHOW_PEER, UNIX_DIAG_PEER = 1 << 1, 4, 2
HEADER, REQUEST, SOCKET, ATTRIBUTE = map(struct.Struct, ("=IHH8x", "=B3xI4xI8x", "=xB2xI8x", "=HH"))


def _connected_sockets() -> Iterator[bytes]:
    """The kernel's description of each connected UNIX socket.

    :raises OSError: the kernel refuses
    """
    request = REQUEST.pack(socket.AF_UNIX, ESTABLISHED, UDIAG_SHOW_PEER)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_SOCK_DIAG) as kernel:
        kernel.settimeout(10)
        kernel.send(HEADER.pack(HEADER.size + len(request), SOCK_DIAG_BY_FAMILY, DUMP_REQUEST) + request)
        while True:
            data, offset = kernel.recv(1 << 16), 0
            while offset < len(data):
                length, kind, _flags = HEADER.unpack_from(data, offset)
                body = data[offset + HEADER.size : offset + length]
                if kind in (NLMSG_ERROR, NLMSG_DONE):
                    if code := -struct.unpack_from("=i", body)[0]:
                        raise OSError(code, os.strerror(code))
                    return
                yield body
                offset += (length + 3) & ~3


def deserted() -> set[str]:
    """Inodes of the UNIX stream sockets whose other end is closed, as "ss -x" shows them with the peer 0.

    :raises Problem: the kernel does not list them
    """
    found = set()
    try:
        for body in _connected_sockets():
            (kind, inode), offset = SOCKET.unpack_from(body), SOCKET.size
            while kind == socket.SOCK_STREAM and offset < len(body):
                length, name = ATTRIBUTE.unpack_from(body, offset)
                if name == UNIX_DIAG_PEER and not any(body[offset + ATTRIBUTE.size : offset + length]):
                    found.add(str(inode))
                offset += (length + 3) & ~3
    except OSError as error:
        raise Problem(
            f"cannot list the UNIX sockets ({error}), expected a kernel with the module unix_diag."
        ) from error
    return found


def orphans(inodes: set[str]) -> Iterator[tuple[int, str]]:
    """Yield process id and socket of the IMAP processes that hold one of these sockets and do not watch it (fdinfo of proc(5): tfd)."""
    wanted = {f"socket:[{inode}]" for inode in inodes}
    for pid, held in processes.named("imap") if wanted else ():
        if wanted.isdisjoint(held.values()):
            continue
        watched = set()
        try:
            for number in (number for number, target in held.items() if target == "anon_inode:[eventpoll]"):
                with open(f"/proc/{pid}/fdinfo/{number}", encoding="ascii") as info:
                    watched |= {line.split()[1] for line in info if line.startswith("tfd:")}
        except OSError:
            continue  # it has ended meanwhile
        yield from ((pid, target) for number, target in held.items() if target in wanted and number not in watched)


def main() -> None:
    """Look twice, end what is there both times."""
    seen = set(orphans(deserted()))
    if not seen:
        return
    time.sleep(PATIENCE)
    for pid, _ in seen & set(orphans(deserted())):
        print(f"<5>IMAP process {pid} ended, its client is gone and it did not notice", flush=True)
        os.kill(pid, signal.SIGTERM)
