"""The labs of three machines, LAYOUT=hoster and LAYOUT=three."""

from __future__ import annotations

import json

from ..nodes import shell

NODES = ("mail1", "mail2", "mail3")


def address(node: str, interface: str) -> str:
    """The first IPv4 address of an interface."""
    return json.loads(shell(node, f"ip -json -4 address show {interface}").stdout)[0]["addr_info"][0]["local"]


def public(node: str) -> str:
    """The address that the hoster has given to a machine."""
    return address(node, f"rent{node[-1]}0")


def greets(where: str) -> bool:
    """Whether a foreign server gets an SMTP greeting there."""
    return shell("outside", f"echo QUIT | nc -w 2 {where} 25", check=False).stdout.startswith("220")
