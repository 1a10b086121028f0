"""Ends this node's connections to the former master of an address, which that node cannot reset without the address.

A client that waits for a reply would otherwise wait for TCP keepalive. When a neighbour's MAC address changes, each
connection to it gets a "tickle": a segment from loopback, outside its window. TCP answers that with an ACK to the peer.
A new master, which does not know the connection, resets it. A connection that is still good is not affected.
"""

from __future__ import annotations

import ipaddress
import select
import socket
import struct
import syslog
import time
from collections.abc import Iterator

from ha_mail import netlink, tcp_table

ACK = 0x10
# A former master that resumes announces the address once more, and the new one corrects that.
SETTLE_SECONDS = 0.1
# A connection answers only one tickle in 0.5 s (net.ipv4.tcp_invalid_ratelimit).
RATE_LIMIT_SECONDS = 0.55
Endpoint = tuple[bytes, int]


def connections(peers: set[bytes]) -> Iterator[tuple[Endpoint, Endpoint]]:
    """The local and the remote end of each connection to one of these addresses."""
    prefixes = tuple(map(tcp_table.prefix, peers))
    for row in tcp_table.read(*peers):
        if row.state == tcp_table.ESTABLISHED and row.remote.startswith(prefixes):
            yield tcp_table.decode(row.local), tcp_table.decode(row.remote)


def packet(source: Endpoint, destination: Endpoint) -> bytes:
    """An ACK without data, with its IP header. The kernel completes that of IPv4."""
    addresses = source[0] + destination[0]
    segment = struct.pack("!HHIIBBH", source[1], destination[1], 0, 0, 5 << 4, ACK, 0xFFFF)
    length = len(segment) + 4
    checksum = -(int.from_bytes(addresses + segment) + socket.IPPROTO_TCP + length) % 0xFFFF
    header = (
        struct.pack("!BB6xBB2x", 0x45, 0, 64, socket.IPPROTO_TCP)
        if len(source[0]) == 4
        else struct.pack("!IHBB", 6 << 28, length, socket.IPPROTO_TCP, 64)
    )
    return header + addresses + segment + struct.pack("!H2x", checksum)


def tickle(peers: set[bytes]) -> None:
    """Make each connection to these addresses send an ACK."""
    for local, remote in connections(peers):
        family = socket.AF_INET if len(local[0]) == 4 else socket.AF_INET6
        with socket.socket(family, socket.SOCK_RAW, socket.IPPROTO_RAW) as raw:
            raw.sendto(packet(remote, local), (str(ipaddress.ip_address(local[0])), 0))


def _moved(events: socket.socket, known: dict[bytes, bytes]) -> set[bytes]:
    """Waits for the first change of a MAC address, and collects those that follow at once."""
    moved, deadline = set[bytes](), 0.0
    while select.select([events], [], [], max(0, deadline - time.monotonic()) if moved else None)[0]:
        for address, mac in netlink.neighbours(events):
            if not mac:
                known.pop(address, None)
            elif known.get(address) != mac and not ipaddress.ip_address(address).is_link_local:
                deadline = deadline or time.monotonic() + SETTLE_SECONDS
                known[address] = mac
                moved.add(address)
    return moved


def follow() -> None:
    """For ever. Needs CAP_NET_RAW."""
    known: dict[bytes, bytes] = {}
    tickled_at: dict[bytes, float] = {}
    with netlink.neighbour_events() as events:
        while True:
            try:
                moved = _moved(events, known)
                since = time.monotonic() - RATE_LIMIT_SECONDS
                tickled_at = {address: at for address, at in tickled_at.items() if at > since}
                tickle(moved)
                if again := moved & tickled_at.keys():
                    time.sleep(RATE_LIMIT_SECONDS)
                    tickle(again)
                tickled_at |= dict.fromkeys(moved, time.monotonic())
            except OSError as error:
                syslog.syslog(f"connections to a former master may have to wait for TCP keepalive: {error}")
                known.clear()
                time.sleep(1)
