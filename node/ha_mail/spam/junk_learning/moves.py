"""Decides what an IMAP COPY or MOVE, as Dovecot exports its event, says about the messages."""

import base64
import dataclasses
import json
import re
from collections.abc import Sequence

# The message set, then the folder as a quoted string, a literal or an atom.
ARGUMENTS = re.compile(r'\S+ (?:"((?:[^"\\]|\\.)*)"|\{\d+\}\r\n(.*)|(\S+))', re.DOTALL)


@dataclasses.dataclass(frozen=True)
class Folders:
    """Folder names of the site. A move from Junk to a ``neutral`` one says nothing."""

    junk: str
    deleted: str
    neutral: Sequence[str]


@dataclasses.dataclass(frozen=True)
class Move:
    """A command that put messages into ``folder``, and the Unix times of its first and last second."""

    user: str
    folder: str
    is_spam: bool
    started: int
    ended: int


def _decode_shift(match: re.Match[str]) -> str:
    """Decode one shifted run of modified UTF-7 (RFC 3501, 5.1.3)."""
    return base64.b64decode(match[1] + "==", b"+,").decode("utf-16-be") or "&"


def destination(arguments: str) -> str:
    """The folder that the arguments of COPY or MOVE name.

    :raises ValueError: they are malformed
    """
    match = ARGUMENTS.fullmatch(arguments)
    if not match:
        raise ValueError(f"found {arguments[-200:]!r}, expected a message set and a folder")
    name = match[2] or match[3] or re.sub(r"\\(.)", r"\1", match[1] or "")
    name = re.sub(r"&([A-Za-z0-9+,]*)-", _decode_shift, name)
    return re.sub(r"(?ai)^inbox(?=/|$)", "INBOX", name.removesuffix("/"))


def parse(line: bytes, folders: Folders) -> Move | None:
    """The move in a line of the spool, or None if there is nothing to learn from it.

    :raises ValueError: the line is malformed
    """
    try:
        event = json.loads(line)
        user, source, arguments = (event["fields"][name] for name in ("user", "mailbox", "cmd_args"))
        target = destination(arguments)
        move = Move(user, target, target == folders.junk, int(event["start_time"]), int(event["end_time"]))
    except (KeyError, TypeError, OverflowError) as error:
        raise ValueError(f"found {line[:200]!r}, expected an event of Dovecot") from error
    if move.is_spam:
        return None if source in (folders.junk, folders.deleted) else move
    is_neutral = any(
        f"/{name}/".casefold() in f"/{target}/".casefold() for name in (folders.junk, folders.deleted, *folders.neutral)
    )
    return move if source == folders.junk and not is_neutral else None
