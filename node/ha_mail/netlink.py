"""Tells whether the kernel's network configuration has changed (netlink(7))."""

import socket
import struct
from collections.abc import Iterator

NETLINK_NETFILTER = 12
NLMSG_ERROR, NLMSG_DONE, NLM_F_REQUEST, NLM_F_DUMP = 2, 3, 1, 0x300
RTM_GETLINK, RTM_GETADDR, NFT_GETGEN = 18, 22, 10 << 8 | 16
IFLA_ADDRESS, IFLA_IFNAME, IFA_CACHEINFO, NFTA_GEN_ID = 1, 3, 6, 1
RTMGRP_NEIGH, RTM_NEWNEIGH, NDA_DST, NDA_LLADDR, NDMSG_BYTES = 4, 28, 1, 2, 12
HEADER = struct.Struct("=IHHII")
TIMEOUT_SECONDS = 2
# The fixed part of a message, and its attributes by type.
Message = tuple[bytes, dict[int, bytes]]


def _split(data: bytes, header: struct.Struct) -> Iterator[tuple[int, bytes]]:
    """Type and payload of each record. Messages and attributes both begin with length and type."""
    while data:
        length, kind = header.unpack_from(data)[:2]
        if length < header.size:
            raise OSError(f"found a netlink record of {length} bytes, expected at least {header.size}")
        yield kind, data[header.size : length]
        data = data[(length + 3) & ~3 :]


def _ask(protocol: int, request: int, flags: int, fixed_bytes: int) -> Iterator[Message]:
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, protocol) as kernel:
        kernel.settimeout(TIMEOUT_SECONDS)
        kernel.send(HEADER.pack(HEADER.size + fixed_bytes, request, NLM_F_REQUEST | flags, 1, 0) + bytes(fixed_bytes))
        while True:
            for kind, payload in _split(kernel.recv(65536), HEADER):
                if kind == NLMSG_DONE:
                    return
                if kind == NLMSG_ERROR:
                    raise OSError(-struct.unpack_from("=i", payload)[0], "the kernel refuses the netlink request")
                yield payload[:fixed_bytes], dict(_split(payload[fixed_bytes:], struct.Struct("=HH")))
            if not flags:
                return


def addresses() -> object:
    """All interfaces and their addresses, without counters and remaining lifetimes. Only for comparison."""
    links = _ask(socket.NETLINK_ROUTE, RTM_GETLINK, NLM_F_DUMP, 16)
    entries = _ask(socket.NETLINK_ROUTE, RTM_GETADDR, NLM_F_DUMP, 8)
    return (
        [(fixed, attributes.get(IFLA_IFNAME), attributes.get(IFLA_ADDRESS)) for fixed, attributes in links],
        [(fixed, attributes | {IFA_CACHEINFO: b""}) for fixed, attributes in entries],
    )


def ruleset_generation() -> bytes:
    """A number that every change of the nftables ruleset raises. Needs root."""
    ((_fixed, attributes),) = _ask(NETLINK_NETFILTER, NFT_GETGEN, 0, 4)
    return attributes[NFTA_GEN_ID]


def neighbour_events() -> socket.socket:
    """A socket for ``neighbours``."""
    kernel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
    kernel.bind((0, RTMGRP_NEIGH))
    return kernel


def neighbours(events: socket.socket) -> Iterator[tuple[bytes, bytes]]:
    """The IP and MAC addresses in the next event of the neighbour table. An entry that is gone has no MAC address."""
    for kind, payload in _split(events.recv(65536), HEADER):
        attributes = dict(_split(payload[NDMSG_BYTES:], struct.Struct("=HH")))
        if payload[0] in (socket.AF_INET, socket.AF_INET6) and NDA_DST in attributes:
            yield attributes[NDA_DST], attributes.get(NDA_LLADDR, b"") if kind == RTM_NEWNEIGH else b""
