"""Writes messages with their proof as a .tar.gz. File names are numbers, so no text of a message gets into one."""

from __future__ import annotations

import array
import contextlib
import csv
import hashlib
import html
import io
import json
import pathlib
import re
import tarfile
import tempfile
import time
from collections.abc import Iterator
from typing import IO, BinaryIO

from ha_mail import Problem
from ha_mail.archive import chain, coverage, heads, query, records, state, store, text, verifier
from ha_mail.archive.settings import Settings
from ha_mail.archive.store import Actor

FORMATS = ("eml", "mbox")
FOLDER = "archive-export"
COLUMNS = (
    "number",
    "time",
    "source",
    "sender",
    "login",
    "recipients",
    "bcc",
    "accounts",
    "from",
    "subject",
    "message_id",
    "to",
    "cc",
    "folder",
)
PAGE = (
    '<!doctype html><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="default-src \'none\'">'
    "<title>Archive export</title><table border=1>\n"
)


def select(session: store.Session, criteria: query.Query, max_bytes: float) -> tuple[array.array[int], int]:
    """The numbers in ascending order, and the size of the messages."""
    numbers = array.array("q", session.index.match(query.expression(session, criteria)))
    numbers.reverse()
    if not numbers:
        gaps = coverage.of(session, query.scope(session, criteria)).text()
        raise Problem(f"No message meets these criteria, expected at least one. Try them in a search. {gaps}")
    size = sum(row.size for row in map(session.index.row, numbers) if row)
    if size > max_bytes:
        raise Problem(
            f"found {len(numbers)} messages of {size / 1e6:.0f} MB, expected at most {max_bytes / 1e6:.0f} MB. Export "
            "shorter periods, or use an auditor's SSH access, which has no limit."
        )
    return numbers, size


def cell(value: str) -> str:
    """A spreadsheet takes a cell that begins with one of these for a formula, and may split cells at semicolons."""
    return re.sub(r"(^|;)(?=[\s\"]*[=+\-@＝＋－＠])", r"\1'", value)  # noqa: RUF001


def _mbox_entry(envelope: records.Data, message: bytes) -> Iterator[bytes]:
    """In the format mboxrd, whose quoting can be undone."""
    date = time.asctime(time.gmtime(min(max(envelope["time"], 0), 2**33)))
    yield f"From MAILER-DAEMON {date}\n".encode()
    for piece in records.pieces(message):
        yield re.sub(rb"(?m)^(>*From )", rb">\1", piece.replace(b"\r\n", b"\n"))
    yield b"\n"


def _proof(settings: Settings, numbers: array.array[int]) -> Iterator[tuple[chain.Entry, bool, pathlib.Path | None]]:
    """The entries from each message to the next signed head: whether each is exported, and its head if it has one."""
    signed = {int(path.stem): path for path in heads.paths(settings.root)}
    place = 0
    while place < len(numbers):
        start = chain.position_at(settings.root, numbers[place] - 1)
        until = min(number for number in signed if number >= numbers[place])
        assert start
        for entry in chain.entries(settings.root, start, until):
            is_exported = place < len(numbers) and numbers[place] == entry.number
            place += is_exported
            yield entry, is_exported, signed.get(entry.number)


class _Writer:
    """Large files are collected on disk, because tar needs their size first."""

    def __init__(self, settings: Settings, archive: tarfile.TarFile, stack: contextlib.ExitStack) -> None:
        self.settings, self.archive, self.stack = settings, archive, stack
        self.collected: dict[str, IO[bytes]] = {}
        self.hashes: dict[str, str] = {}

    def _add_file(self, name: str, content: IO[bytes]) -> None:
        member = tarfile.TarInfo(f"{FOLDER}/{name}")
        member.size, member.mtime, member.mode = content.seek(0, io.SEEK_END), int(time.time()), 0o600
        content.seek(0)
        self.archive.addfile(member, content)
        self.archive.members.clear()  # type: ignore[attr-defined]  # it would grow with the export

    def add(self, name: str, content: bytes, signed: bool = True) -> None:
        self._add_file(name, io.BytesIO(content))
        if signed:
            self.hashes[name] = chain.digest(content)

    def append(self, name: str, content: bytes) -> None:
        if name not in self.collected:
            file = tempfile.TemporaryFile(dir=self.settings.root / "work")  # noqa: SIM115
            self.collected[name] = self.stack.enter_context(file)
        self.collected[name].write(content)

    def list_row(self, values: list[str], tag: str = "td") -> None:
        line = io.StringIO()
        csv.writer(line, quoting=csv.QUOTE_ALL).writerow(map(cell, values))
        self.append("list.csv", line.getvalue().encode())
        self.append("list.html", ("<tr>" + "".join(f"<{tag}>{html.escape(one)}" for one in values) + "\n").encode())

    def finish(self) -> None:
        for name, file in self.collected.items():
            file.seek(0)
            self.hashes[name] = hashlib.file_digest(file, "sha256").hexdigest()  # type: ignore[call-overload]
            self._add_file(name, file)


def write(settings: Settings, numbers: array.array[int], summary: records.Data, output: BinaryIO) -> None:
    """:param summary: with the format; it is signed last, so an export that broke off fails its verification"""
    heads.seal(settings)
    progress, count = state.Progress("exporting", len(numbers)), 0
    with contextlib.ExitStack() as stack:
        writer = _Writer(settings, stack.enter_context(tarfile.open(fileobj=output, mode="w|gz")), stack)
        writer.append("list.csv", "\ufeff".encode())  # by which Excel recognises UTF-8
        writer.append("list.html", PAGE.encode())
        writer.list_row(list(COLUMNS), "th")
        for entry, is_exported, head in _proof(settings, numbers):
            writer.append("proof.txt", (entry.line() if is_exported else chain.digest(entry.line()).encode()) + b"\n")
            if head:
                if heads.parse(settings, head.read_bytes(), str(head)) != entry.position():
                    raise chain.Damaged(f"The chain differs from {head}. {store.REPAIR}")
                writer.add(f"heads/{head.name}", head.read_bytes())
            if is_exported:
                progress(count := count + 1)
                line, message = records.read(settings.root, entry.number, entry.file)
                envelope = json.loads(line)
                writer.append("envelopes.jsonl", line)
                writer.list_row(list(query.describe(entry.number, envelope, text.of_header(message)).values()))
                if summary["format"] == "mbox":
                    for piece in _mbox_entry(envelope, message):
                        writer.append("messages.mbox", piece)
                else:
                    writer.add(f"messages/{entry.number:010}.eml", message, signed=False)
                del message  # it may be large
        writer.add("verify.py", pathlib.Path(verifier.__file__).read_bytes())
        writer.add("key.pub", f"{heads.public_keys(settings)}\n".encode())
        writer.finish()
        statement = json.dumps({**summary, "messages": count, "files": writer.hashes}, indent=1) + "\n"
        writer.add("export.txt", heads.sign(settings, statement).encode(), signed=False)


def begin(session: store.Session, actor: Actor, criteria: query.Query, form: str, count: int) -> records.Data:
    """Record an export before it is written; returns its summary."""
    details = {"criteria": criteria.given(), "format": form}
    session.record("export", actor, messages=count, **details)
    return {**actor._asdict(), **details, "audit_entry": session.end.number}
