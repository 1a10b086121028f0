"""What was done when, and what went wrong: one small file, read by the cluster's checks and by show-backups.yml."""

from __future__ import annotations

import contextlib
import datetime
import fcntl
import json
import os
import shutil
import tempfile
import threading
from collections.abc import Iterator
from typing import Any

from ha_mail import Problem, files
from ha_mail.transfer.settings import Settings

State = dict[str, Any]
MAX_NAMED = 20


class Busy(Problem):
    """Another process holds a lock."""


def now() -> str:
    """This moment."""
    return datetime.datetime.now(datetime.UTC).isoformat(timespec="seconds")


def named(addresses: list[str]) -> str:
    """The first few of them."""
    return ", ".join(addresses[:MAX_NAMED]) + (
        f" and {len(addresses) - MAX_NAMED} more" if addresses[MAX_NAMED:] else ""
    )


def read_json(path: str) -> dict[str, Any]:
    """The content of a file of ours; nothing if there is none."""
    try:
        with open(path, encoding="utf-8") as file:
            found: dict[str, Any] = json.load(file)
            return found
    except FileNotFoundError:
        return {}


def write_json(settings: Settings, path: str, content: dict[str, Any], durable: bool = True) -> None:
    """Replace a file at once. The temporary file is outside of what restic reads."""
    temporary = f"{settings.work}/{os.getpid()}-{threading.get_ident()}.json"
    with open(temporary, "w", encoding="utf-8") as file:
        file.write(json.dumps(content))
        if durable:
            file.flush()
            os.fsync(file.fileno())
    os.makedirs(os.path.dirname(path), exist_ok=True)
    os.replace(temporary, path)
    if durable:
        files.sync(os.path.dirname(path))


def read(settings: Settings) -> State:
    """All that is known; nothing before the first run."""
    return read_json(f"{settings.folder}/state.json")


def note(settings: Settings, **news: Any) -> None:
    """Add to it, or replace what had these names."""
    with lock(settings, "state"):
        write_json(settings, f"{settings.folder}/state.json", {**read(settings), **news})


@contextlib.contextmanager
def lock(settings: Settings, name: str, shared: bool = False, busy: str = "") -> Iterator[None]:
    """Hold a lock of this host: backup, directory, archive (shared by all that read it), or that of a file.

    :param busy: the error to raise instead of waiting
    """
    os.makedirs(f"{settings.folder}/locks", exist_ok=True)
    with open(f"{settings.folder}/locks/{name.replace('/', ':')}", "a", encoding="utf-8") as file:
        try:
            fcntl.flock(file, (fcntl.LOCK_SH if shared else fcntl.LOCK_EX) | (fcntl.LOCK_NB if busy else 0))
        except BlockingIOError:
            raise Busy(busy) from None
        yield


def scratch(settings: Settings) -> tempfile.TemporaryDirectory[str]:
    """A temporary directory, which a later run removes if this process is killed."""
    return tempfile.TemporaryDirectory(prefix=f"{os.getpid()}-", dir=settings.work)


def remove_abandoned(settings: Settings) -> None:
    """Remove the temporary directories of processes that have ended."""
    for name in os.listdir(settings.work):
        owner = name.partition("-")[0]
        if owner.isdecimal() and not os.path.exists(f"/proc/{owner}"):
            shutil.rmtree(f"{settings.work}/{name}", ignore_errors=True)


def size(directory: str) -> int:
    """Bytes below a directory."""
    return sum(os.lstat(f"{folder}/{name}").st_size for folder, _folders, names in os.walk(directory) for name in names)
