"""File operations that survive a power cut."""

from __future__ import annotations

import contextlib
import json
import os
from typing import Any

from ha_mail.files import sync


def make_directory(path: str) -> None:
    """Create a directory and its parents."""
    missing = []
    while not os.path.isdir(path):
        missing.append(path)
        path = os.path.dirname(path)
    for directory in reversed(missing):
        with contextlib.suppress(FileExistsError):
            os.mkdir(directory, 0o700)
        sync(os.path.dirname(directory))


def write(path: str, content: bytes, durable: bool = True) -> None:
    """Replace a file atomically. Unlike ``files.replace``: for several writers, and under a name that no scan lists."""
    temporary = f"{os.path.dirname(path)}/.temp.ha-mail.{os.urandom(6).hex()}"
    try:
        with open(temporary, "wb") as file:
            file.write(content)
            if durable:
                file.flush()
                os.fsync(file.fileno())
        os.replace(temporary, path)
    except OSError:
        remove(temporary)
        raise
    if durable:
        sync(os.path.dirname(path))


def write_json(path: str, value: Any, durable: bool = True) -> None:
    """Replace a JSON file atomically."""
    write(path, json.dumps(value).encode(), durable)


def read(path: str) -> bytes | None:
    """The content of a file, or None if it does not exist."""
    try:
        with open(path, "rb") as file:
            return file.read()
    except (FileNotFoundError, NotADirectoryError):
        return None


def read_json(path: str) -> Any:
    """The content of a JSON file, or None if it is missing or damaged."""
    try:
        return json.loads(read(path) or b"null")
    except ValueError:
        return None


def remove(path: str) -> None:
    """Remove a file if it exists."""
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)


def names(directory: str) -> list[str]:
    """The entries of a directory; none if it does not exist."""
    try:
        return os.listdir(directory)
    except (FileNotFoundError, NotADirectoryError):
        return []
