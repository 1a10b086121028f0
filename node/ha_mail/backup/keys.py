"""Adds and removes passwords of the repositories. restic keeps the key that encrypts the data."""

from __future__ import annotations

import contextlib
import json
import pathlib
import tempfile
from collections.abc import Iterator

from ha_mail import Problem
from ha_mail.backup import archive, state
from ha_mail.transfer.settings import Place, Settings

LOCK_WAIT = "--retry-lock=10m"


def _repositories(settings: Settings) -> list[Place | None]:
    return [None, *settings.places] if archive.exists(settings) else list(settings.places)


@contextlib.contextmanager
def _file(key: bytes) -> Iterator[str]:
    with tempfile.NamedTemporaryFile() as file:
        file.write(key)
        file.flush()
        yield file.name


def _opened_by(settings: Settings, place: Place | None, path: str) -> str:
    """The id of a key that this password opens; empty if there is none."""
    options = ["list", "--json", "--no-lock", f"--password-file={path}"]
    try:
        output = archive.restic(settings, "key", options=options, place=place, seconds=archive.OPEN_SECONDS)[1]
    except Problem as problem:
        if "wrong password" not in str(problem):
            raise
        return ""
    return next(str(entry["id"]) for entry in json.loads(output) if entry["current"])


def add(settings: Settings, key: bytes) -> list[str]:
    """Have every repository accept a password. Returns the names of those that did not yet."""
    changed = []
    with _file(key) as path:
        for place in _repositories(settings):
            with contextlib.suppress(archive.Missing):
                if not _opened_by(settings, place, path):
                    archive.unlock(settings, place)
                    options = ["add", LOCK_WAIT, f"--new-password-file={path}"]
                    archive.restic(settings, "key", options=options, place=place, seconds=900)
                    changed.append(place.name if place else "this host")
    return changed


def remove(settings: Settings, key: bytes) -> list[str]:
    """Have every repository refuse a password. restic does that only if the installed one opens it."""
    if key.strip() == pathlib.Path(archive.KEY).read_bytes().strip():
        raise Problem("found the installed password, expected a former one. Run mail.ha.site first.")
    changed = []
    with _file(key) as path, state.lock(settings, "backup"):
        for place in _repositories(settings):
            with contextlib.suppress(archive.Missing):
                while identifier := _opened_by(settings, place, path):
                    archive.unlock(settings, place)
                    archive.restic(settings, "key", identifier, options=["remove", LOCK_WAIT], place=place, seconds=900)
                    changed.append(place.name if place else "this host")
    return changed
