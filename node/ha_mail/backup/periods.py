"""With two sites, a host backs up its own site only while that is active. Each such time is a period.

A rejoin replaces the site's database by a copy of the other site's. That has the same system identifier and may have
the same timeline, so its WAL can have the names of archived files, with other content. But a site can only become
active again in a new epoch. So each epoch starts with an empty archive and a base backup of its own::

    directory/period.json       {epoch, until: when it was last seen active, inactive: [[from, to or null]]}
    directory/earlier/UNTIL     base backups and WAL of an earlier period, laid out like directory itself
    directory/replaced/TIME     the same of an archive that did not lead to the database any more; no restore reads it
"""

from __future__ import annotations

import datetime
import pathlib
import shutil
import time
from typing import Any

from ha_mail import Problem
from ha_mail.backup import history, state
from ha_mail.transfer import active_site
from ha_mail.transfer.active_site import SINGLE_SITE, Idle
from ha_mail.transfer.settings import Settings

RECORD, STAMP = "period.json", "%Y%m%dT%H%M%SZ"
PARTS = ("base", "wal", "wal-until-*", "torn")
REPLACED = "replaced"
UNKNOWN_EPOCH = -1
POLL_SECONDS = 10


def _moment(seconds: float) -> datetime.datetime:
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC)


def active_epoch(settings: Settings) -> int:
    """As active_site.epoch(). It also records that the site is idle, so that no backup counts as overdue."""
    try:
        return active_site.epoch(settings)
    except Idle as idle:
        state.write_json(settings, f"{settings.folder}/idle.json", {"at": time.time(), "mode": idle.mode})
        raise


def last_idle(settings: Settings) -> datetime.datetime | None:
    """When this site was last seen not to be active."""
    idle = state.read_json(f"{settings.folder}/idle.json")
    return _moment(idle["at"]) if idle else None


def idle_mode(settings: Settings) -> str:
    """The mode of this site if it was just seen not to be active; otherwise empty."""
    idle = state.read_json(f"{settings.folder}/idle.json")
    return idle["mode"] if idle and time.time() - idle["at"] < 3 * POLL_SECONDS else ""


def _set_aside(settings: Settings, kept: pathlib.Path, record: dict[str, Any]) -> None:
    """Can be repeated after a crash, because the record names the folder."""
    folder = kept / "earlier" / _moment(record["until"]).strftime(STAMP)
    for path in [path for pattern in PARTS for path in kept.glob(pattern)]:
        folder.mkdir(parents=True, exist_ok=True)
        path.rename(folder / path.name)
    if folder.exists():
        # The last snapshot may have mail that never reached the other site.
        history.hold(settings, time.time())
        if all(end for _begin, end in record["inactive"]):
            record["inactive"].append([record["until"], None])


def enter(settings: Settings, kept: pathlib.Path) -> int:
    """Make ``kept`` the archive of the present epoch, and return that. Needs the lock "directory".

    :raises Problem: as active_epoch()
    """
    epoch, path, now = active_epoch(settings), str(kept / RECORD), int(time.time())
    record = state.read_json(path) or {"epoch": SINGLE_SITE, "inactive": []}
    if record["epoch"] == SINGLE_SITE:
        if epoch == SINGLE_SITE:
            return epoch
        # This host may have missed a switch and the way back.
        record |= {"epoch": UNKNOWN_EPOCH, "until": now}
        state.write_json(settings, path, record)
    if record["epoch"] != epoch:
        _set_aside(settings, kept, record)
    state.write_json(settings, path, record | {"epoch": epoch, "until": now})
    return epoch


def catch_up(settings: Settings, kept: pathlib.Path) -> None:
    """For a restore just after a switch back, when nothing has recorded yet that the other site was active.

    It takes the lock only then, because a base backup holds that for long.
    """
    if settings.site_agents and state.read_json(str(kept / RECORD)).get("epoch") != active_epoch(settings):
        with state.lock(settings, "directory"):
            enter(settings, kept)


def note_copy(settings: Settings, kept: pathlib.Path, complete: datetime.datetime) -> None:
    """A period can be restored from its first base backup on. Needs the lock "directory"."""
    record = state.read_json(str(kept / RECORD))
    if record.get("inactive") and not record["inactive"][-1][1]:
        record["inactive"][-1][1] = int(complete.timestamp())
        state.write_json(settings, str(kept / RECORD), record)


def thin(settings: Settings, kept: pathlib.Path) -> None:
    """Remove earlier archives. Their time counts from when they were set aside, so that snapshots have all their WAL."""
    for folder in [*kept.glob("earlier/*Z"), *kept.glob(f"{REPLACED}/*Z")]:
        if time.time() - folder.stat().st_mtime > max(1, settings.directory_days) * 86400:
            shutil.rmtree(folder)


def folder_of(kept: pathlib.Path, when: datetime.datetime | None) -> pathlib.Path:
    """The base backups and WAL of the period that a moment is in.

    :raises Problem: it is in none. The end of the period before would pass for it, and undo the other site's changes
    """
    if not when:
        return kept
    for begin, end in state.read_json(str(kept / RECORD)).get("inactive", []):
        if begin < when.timestamp() and (not end or when.timestamp() < end):
            until = f"{_moment(end):%Y-%m-%d %H:%M:%S} UTC" if end else "the next backup"
            raise Problem(
                f"Found no directory of {when:%Y-%m-%d %H:%M} UTC: this site was not active, or had no backup yet, from "
                f"{_moment(begin):%Y-%m-%d %H:%M:%S} UTC until {until}. Give another time, or switch to the other site "
                "and restore there."
            )
    stamp = when.strftime(STAMP)
    earlier = min((folder for folder in kept.glob("earlier/*Z") if stamp <= folder.name), default=None)
    return earlier if earlier and not (earlier / "torn").exists() else kept
