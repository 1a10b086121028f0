"""Requests to another copy of a mailbox, with a checksum on every binary part.

TLS protects the bytes between the tunnels only, and a file need not have a checksum in the catalog yet.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable
from typing import Any

Arguments = dict[str, Any]
Reply = tuple[Any, list[bytes]]
Call = Callable[[str, Arguments, list[bytes]], Reply]
# In the arguments. The previous release ignores it, and answers without checksums.
CHECKSUMS = "part checksums"
RESULT = "checked result"


class DamagedTransfer(Exception):
    """What arrived is not what was sent. That says nothing about the file on the other node."""


def _checksums(contents: list[bytes]) -> list[int]:
    return [zlib.crc32(content) for content in contents]


def _verify(contents: list[bytes], expected: list[int]) -> None:
    if (found := _checksums(contents)) != expected:
        wrong = sum(ours != theirs for ours, theirs in zip(found, expected, strict=False))
        raise DamagedTransfer(f"{wrong} parts of a transfer have another checksum than the sender computed")


def checked(call: Call) -> Call:
    """The side that asks."""

    def checked_call(operation: str, arguments: Arguments, contents: list[bytes]) -> Reply:
        result, contents = call(operation, {**arguments, CHECKSUMS: _checksums(contents)}, contents)
        if not isinstance(result, dict) or RESULT not in result:
            return result, contents
        _verify(contents, result[CHECKSUMS])
        return result[RESULT], contents

    return checked_call


def answer(handler: Callable[[Arguments, list[bytes]], Reply], arguments: Arguments, contents: list[bytes]) -> Reply:
    """The side that answers."""
    if CHECKSUMS not in arguments:
        return handler(arguments, contents)
    _verify(contents, arguments[CHECKSUMS])
    result, contents = handler(arguments, contents)
    return ({RESULT: result, CHECKSUMS: _checksums(contents)} if contents else result), contents
