"""The manifest: a line of JSON for each record. It holds no personal data, so it outlives expiry and erasure.

The head after an entry is SHA-256(previous head + SHA-256(line)), all as hexadecimal text and the line without its
line feed. An export can thus prove a message with the mere digests of the lines that follow it.
"""

from __future__ import annotations

import hashlib
import json
import os
import pathlib
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ha_mail import Problem, files

SEGMENT_ENTRIES = 10_000
LONGEST_LINE_BYTES = 4096


class Damaged(Problem):
    """A file is not what the chain says, or the chain contradicts itself."""


class Position(NamedTuple):
    """The chain after so many entries."""

    number: int
    head: str


START = Position(0, "0" * 64)


class Entry(NamedTuple):
    """A line. Numbers begin with 1."""

    number: int
    time: int
    type: str
    key: str  # of a message: where it came from
    file: str  # SHA-256 of the compressed record
    content: str  # and of its content
    previous: str

    def line(self) -> bytes:
        """The only spelling that :func:`parse` accepts."""
        return json.dumps(self._asdict(), separators=(",", ":")).encode()

    def position(self) -> Position:
        """Of the chain after this entry."""
        return Position(self.number, digest((self.previous + digest(self.line())).encode()))


def digest(data: bytes) -> str:
    """SHA-256."""
    return hashlib.sha256(data).hexdigest()


def segment_of(number: int) -> str:
    """The name of the manifest file, and of the directory of records, that has an entry."""
    return f"{number // SEGMENT_ENTRIES:06}"


def path_of(number: int) -> str:
    """Of the manifest file that has an entry, below the root."""
    return f"manifest/{segment_of(number)}.jsonl"


def parse(line: bytes, place: str) -> Entry:
    """:raises Damaged: the line is no entry"""
    try:
        entry = Entry(**json.loads(line))
        if entry.line() + b"\n" == line and list(map(type, entry)) == [int, int, str, str, str, str, str]:
            return entry
    except (ValueError, TypeError):
        pass
    raise Damaged(f"{place} is damaged: found {line[:60]!r}, expected an entry of the chain.")


def _last_file(root: pathlib.Path) -> tuple[pathlib.Path, int, bytes] | None:
    """The file with the last whole line, the offset after that line, and the line."""
    for path in sorted(root.glob("manifest/*.jsonl"), reverse=True):
        with path.open("rb") as file:
            start = file.seek(max(0, file.seek(0, os.SEEK_END) - 2 * LONGEST_LINE_BYTES))
            whole, newline, _torn = file.read().rpartition(b"\n")
        if newline:
            return path, start + len(whole) + 1, whole.rpartition(b"\n")[2] + newline
        if start:
            raise Damaged(f"The end of {path} is damaged: found no line, expected an entry of the chain.")
    return None


def end(root: pathlib.Path) -> Position:
    """After the last whole line. Part of a line may follow it: an append is running, or was interrupted."""
    last = _last_file(root)
    return parse(last[2], f"The last line of {last[0]}").position() if last else START


def entries(root: pathlib.Path, after: Position, until: int) -> Iterator[Entry]:
    """The entries that follow a position, each checked against the one before.

    :raises Damaged: one is missing or does not fit
    """
    position = after
    while position.number < until:
        path, reached = root / path_of(position.number + 1), position.number
        first = max(1, (reached + 1) // SEGMENT_ENTRIES * SEGMENT_ENTRIES)
        try:
            file = path.open("rb")
        except FileNotFoundError:
            raise Damaged(f"{path} is missing.") from None
        with file:
            for number, line in enumerate(file, first):
                if position.number < number <= until:
                    entry = parse(line, f"Entry {number} in {path}")
                    if (entry.number, entry.previous) != (number, position.head):
                        raise Damaged(f"The chain is broken between the entries {number - 1} and {number}, in {path}.")
                    position = entry.position()
                    yield entry
        if position.number == reached:
            raise Damaged(f"{path} is truncated: it lacks entry {reached + 1}.")


def segment(root: pathlib.Path, number: int) -> list[bytes]:
    """The lines of the file that has an entry, so that line N % SEGMENT_ENTRIES is entry N. Unchecked."""
    try:
        lines = (root / path_of(number)).read_bytes().splitlines(keepends=True)
    except FileNotFoundError:
        raise Damaged(f"{root / path_of(number)} is missing.") from None
    return lines if number >= SEGMENT_ENTRIES else [b"", *lines]


def position_at(root: pathlib.Path, number: int) -> Position | None:
    """After an entry; None if the chain is shorter."""
    if not number:
        return START
    lines = segment(root, number) if (root / path_of(number)).exists() else []
    line = lines[number % SEGMENT_ENTRIES] if number % SEGMENT_ENTRIES < len(lines) else b""
    return parse(line, f"Entry {number} in {root / path_of(number)}").position() if line.endswith(b"\n") else None


def append(root: pathlib.Path, new: Sequence[Entry]) -> None:
    """Add entries durably. The caller has the lock, and has made sure that a torn last line was never confirmed."""
    last = _last_file(root)
    for name in sorted({path_of(entry.number) for entry in new}):
        with (root / name).open("ab") as file:
            file.truncate(last[1] if last and last[0] == root / name else 0)
            file.write(b"".join(entry.line() + b"\n" for entry in new if path_of(entry.number) == name))
            file.flush()
            os.fsync(file.fileno())
        files.sync(f"{root}/manifest")
