"""The kernel's table of TCP sockets. Endpoints stay in its notation, because converting every row would be slow."""

from __future__ import annotations

import ipaddress
import struct
from typing import NamedTuple

ESTABLISHED, LISTEN = "01", "0A"


class Row(NamedTuple):
    """One socket. An endpoint is ADDRESS:PORT, both hexadecimal."""

    local: str
    remote: str
    state: str
    inode: str


def prefix(address: str | bytes) -> str:
    """What the endpoints at an address begin with: 32-bit words in host byte order, and a colon."""
    packed = ipaddress.ip_address(address).packed
    return "".join(f"{word:08X}" for word in struct.unpack(f"={len(packed) // 4}I", packed)) + ":"


def decode(endpoint: str) -> tuple[bytes, int]:
    """The packed address and the port."""
    words, _, port = endpoint.partition(":")
    packed = b"".join(struct.pack("=I", int(words[at : at + 8], 16)) for at in range(0, len(words), 8))
    return packed, int(port, 16)


def read(*addresses: str | bytes) -> list[Row]:
    """All sockets of the families of these addresses."""
    rows: list[Row] = []
    for version in {ipaddress.ip_address(address).version for address in addresses}:
        # Another encoding would import its codec, and a caller's disk may hang.
        with open("/proc/net/tcp" if version == 4 else "/proc/net/tcp6", encoding="utf-8") as table:
            next(table)
            rows += (Row(fields[1], fields[2], fields[3], fields[9]) for fields in map(str.split, table))
    return rows
