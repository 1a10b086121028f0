#!/usr/bin/env python3
"""Verifies an export of an ha-mail archive. It needs Python 3.11 or newer, and OpenSSH's ssh-keygen.

    python3 verify.py [DIRECTORY] [--key FILE] [--heads DIRECTORY]

An export that comes with its own key proves only that it is consistent. --key names the archive's public key as you
got it earlier, and --heads a directory with the signed heads that were kept elsewhere, one in each file. After a
rotation the key file has several lines: the current key, and then the former ones.
"""

from __future__ import annotations

import argparse
import contextlib
import hashlib
import json
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator

NAMESPACE = "ha-mail-archive"
SIGNATURE = b"-----BEGIN SSH SIGNATURE-----"
HEAD = re.compile(r"ha-mail archive head\nentries: (\d+)\nhead: ([0-9a-f]{64})\ntime: \S+\n")
# Counts in export.txt, of what its criteria may have missed.
GAPS = {
    "unindexed": "messages in the export's range had parts that a search by words misses",
    "outdated": "messages in the export's range were indexed without their attachments",
    "missing": "damaged records were not in the index",
}


class Failure(Exception):
    """Something is not as it was signed."""


def digest(data: bytes) -> str:
    """SHA-256."""
    return hashlib.sha256(data).hexdigest()


def _lines(keys: str) -> list[str]:
    return [line.strip() for line in keys.splitlines() if line.strip()]


def _signer(signed: bytes, keys: str) -> str:
    """Which of the keys has signed a text that one of them has."""
    *others, last = _lines(keys)
    for key in others:
        with contextlib.suppress(Failure):
            read_signed(signed, key, "")
            return key
    return last


def read_signed(signed: bytes, key: str, name: str) -> str:
    """The text before a signature. Mail clients and editors change line ends, so those do not count."""
    statement, mark, rest = signed.replace(b"\r\n", b"\n").lstrip(b"\xef\xbb\xbf \n").partition(SIGNATURE)
    with tempfile.TemporaryDirectory() as folder:
        signers, signature = pathlib.Path(folder, "signers"), pathlib.Path(folder, "signature")
        signers.write_text("".join(f"archive {line}\n" for line in _lines(key)), encoding="utf-8")
        signature.write_bytes(mark + rest.rstrip() + b"\n")
        command = ["ssh-keygen", "-Y", "verify", "-n", NAMESPACE, "-I", "archive", "-f", signers, "-s", signature]
        if subprocess.run(list(map(str, command)), input=statement, capture_output=True, check=False).returncode:
            raise Failure(f"{name} was changed, or another key has signed it.")
    return statement.decode()


def read_head(signed: bytes, key: str, name: str) -> tuple[int, str]:
    """The number of entries, and the head after them."""
    found = HEAD.fullmatch(read_signed(signed, key, name))
    if not found:
        raise Failure(f"{name} is no head of an archive.")
    return int(found[1]), found[2]


def _without_separator(lines: list[bytes]) -> bytes:
    if lines[-1:] != [b"\r\n"]:
        raise Failure("messages.mbox was changed: a message does not end with an empty line.")
    return b"".join(lines[:-1])


def _mbox_messages(path: pathlib.Path) -> Iterator[bytes]:
    """Undoes the mboxrd quoting, and restores the CRLF line ends."""
    lines: list[bytes] | None = None
    with path.open("rb") as file:
        for line in file:
            if line.startswith(b"From "):
                if lines is not None:
                    yield _without_separator(lines)
                lines = []
            elif lines is None:
                raise Failure(f"{path.name} has text before its first message.")
            else:
                lines.append(re.sub(rb"^>(>*From )", rb"\1", line)[:-1] + b"\r\n")
    if lines is not None:
        yield _without_separator(lines)


def _proven(folder: pathlib.Path, heads: dict[int, str], reached: set[int]) -> Iterator[tuple[int, str]]:
    """The number and content hash of each exported entry; fails unless a signed head follows it.

    A line of proof.txt is the entry of an exported message, or the digest of another entry.
    """
    number, head, is_open = 0, "", False
    with (folder / "proof.txt").open("rb") as file:
        for line in (line.rstrip(b"\n") for line in file):
            if line.startswith(b"{"):
                entry = json.loads(line)
                if is_open and (entry["number"], entry["previous"]) != (number + 1, head):
                    raise Failure(f"proof.txt: the chain is broken before entry {entry['number']}.")
                number, head, is_open = entry["number"] - 1, entry["previous"], True
                yield entry["number"], entry["content"]
            line_digest = digest(line) if line.startswith(b"{") else line.decode()
            number, head = number + 1, digest((head + line_digest).encode())
            if number in heads:
                if heads[number] != head:
                    raise Failure(f"proof.txt does not lead to the signed head {number}.")
                reached.add(number)
                is_open = False
    if is_open:
        raise Failure("proof.txt ends before a signed head.")


def _file_digest(path: pathlib.Path) -> str:
    total = hashlib.sha256()
    with path.open("rb") as file:
        for piece in iter(lambda: file.read(1 << 20), b""):
            total.update(piece)
    return total.hexdigest()


def verify(folder: pathlib.Path, key: str, kept_heads: pathlib.Path | None) -> str:
    """Returns the verdict of an intact export."""
    summary = json.loads(read_signed((folder / "export.txt").read_bytes(), key, "export.txt"))
    heads = dict(read_head(path.read_bytes(), key, str(path)) for path in folder.glob("heads/*.txt"))
    kept = {path: read_head(path.read_bytes(), key, str(path)) for path in (kept_heads.iterdir() if kept_heads else ())}
    for path, (number, head) in kept.items():
        if heads.get(number, head) != head:
            raise Failure(f"{path} differs from the export's head {number}: the chain was rewritten.")
    mbox = _mbox_messages(folder / "messages.mbox") if summary["format"] == "mbox" else None
    names, reached = set(), set()  # type: set[str], set[int]
    with (folder / "envelopes.jsonl").open("rb") as envelopes:
        for number, content_hash in _proven(folder, heads, reached):
            name = f"message {number} in messages.mbox" if mbox else f"messages/{number:010}.eml"
            message = next(mbox, b"") if mbox else (folder / name).read_bytes()
            if digest(envelopes.readline() + message) != content_hash:
                raise Failure(f"{name} or its envelope was changed.")
            names.add(name)
        if len(names) != summary["messages"] or envelopes.read(1) or (mbox and next(mbox, None) is not None):
            raise Failure(f"The export has or names more than the {len(names)} messages that proof.txt proves.")
    for name, expected in summary["files"].items():
        if _file_digest(folder / name) != expected:
            raise Failure(f"{name} was changed.")
    for path in [*folder.glob("messages/*"), *([] if mbox else folder.glob("messages.mbox"))]:
        if path.relative_to(folder).as_posix() not in names:
            raise Failure(f"{path} is not part of the export.")
    if kept_heads and (lacking := sorted(reached - {number for number, _head in kept.values()})):
        raise Failure(f"{kept_heads} lacks the heads {lacking}, so the messages that lead to these are not proven.")
    notes = "".join(f"Note: {summary[name]} {what}.\n" for name, what in GAPS.items() if summary.get(name))
    signer = _signer((folder / "export.txt").read_bytes(), key)
    if signer != _lines(key)[0]:
        notes += (
            "Note: a former key has signed this export. Trust it only if you got it before that key was replaced.\n"
        )
    compared = "All were" if kept_heads else "None was"
    return (
        f"OK: {summary['messages']} messages are unchanged, and lead to the signed heads {sorted(reached)}. "
        f"{compared} compared with a head from elsewhere.\n{notes}Key: {signer}"
    )


def main() -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("directory", nargs="?", type=pathlib.Path, default=pathlib.Path(__file__).parent)
    parser.add_argument("--key", type=pathlib.Path)
    parser.add_argument("--heads", type=pathlib.Path)
    given = parser.parse_args()
    try:
        key = (given.key or given.directory / "key.pub").read_text(encoding="utf-8-sig")
        print(verify(given.directory, key, given.heads))
    except (Failure, OSError, ValueError, KeyError) as failure:
        print(f"FAILED: {failure}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
