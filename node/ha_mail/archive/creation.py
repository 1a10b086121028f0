"""Begins an archive. A host that may have had one never begins another unasked."""

from __future__ import annotations

import os
import pathlib

from ha_mail import Problem, files
from ha_mail.archive import chain, heads, second_copy, store
from ha_mail.archive.settings import Settings


def initialise(settings: Settings) -> str:
    """Create the archive, or restore it from the second copy; returns what was done, if anything."""
    root, marker = settings.root, pathlib.Path(settings.home, "created")
    if (root / "state/ready").exists():
        return ""
    for name in store.FOLDERS:
        (root / name).mkdir(exist_ok=True)
    # Written before the pull, so that an interrupted one is not taken for an archive that was put here by hand.
    pulling = root / "state/pulling"
    if settings.second_copy and (pulling.exists() or chain.end(root) == chain.START):
        pulling.touch()
        files.sync(f"{root}/state")
        second_copy.pull(settings)
        os.sync()
        pulling.unlink()
    with store.session(settings, creating=True) as session:
        found = session.end.number
        if not found and marker.exists():
            raise Problem(
                f"found no archive in {root} or in a second copy, expected the one that this host had. Mount its "
                f"disk. To begin a new archive, remove {marker}."
            )
        key = heads.public_key(settings)
        if found and any(
            event.data["key"] not in (key, *settings.former_keys) for event in session.index.events("start")
        ):
            raise Problem(f"The archive in {root} has another key. Restore the file archive in mail_secrets_dir.")
        session.record("rebuild" if found else "start", store.Actor("archive", "site.yml"), key=key)
    files.replace(str(marker), "", durable=True)
    files.replace(f"{root}/state/ready", "", durable=True)
    return f"restored {found} entries" if found else "created"


def adopt_key(settings: Settings) -> bool:
    """Have a new key vouch for all that former ones have signed. Returns whether that was still to do."""
    latest = heads.paths(settings.root)[-1:]
    try:
        if latest and heads.parse(settings, latest[0].read_bytes(), "", former_keys=False):
            return False
    except chain.Damaged:
        signed = heads.parse(settings, latest[0].read_bytes(), str(latest[0]))
        if chain.position_at(settings.root, signed.number) != signed:
            raise chain.Damaged(f"The chain differs from {latest[0]}. {store.REPAIR}") from None
    with store.session(settings) as session:
        session.record("new-key", store.Actor("archive", "site.yml"), key=heads.public_key(settings))
    heads.seal(settings)
    return True
