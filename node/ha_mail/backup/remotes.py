"""The remote repositories, and retention. Whatever happens to one repository concerns no other."""

from __future__ import annotations

import contextlib
import datetime
import json
import re
import time
from collections.abc import Sequence

from ha_mail import Problem, commands
from ha_mail.backup import archive, history, state
from ha_mail.backup.archive import Snapshot
from ha_mail.transfer import mailboxes
from ha_mail.transfer.settings import Place, Settings

PRUNE_INTERVAL_SECONDS = 23 * 3600
SHORTEST_SECONDS, LONGEST_SECONDS, MARGIN_SECONDS = 30 * 60, 20 * 3600, 120


def seconds_until_next_run(settings: Settings) -> float:
    """How long the work on remote repositories may take. The timer starts no backup while the last one runs."""
    said = commands.run("env", "TZ=UTC", "LC_ALL=C", "systemd-analyze", "calendar", "--", settings.times).stdout
    found = re.search(r"Next elapse: \w+ (\S+ \S+)", said)
    left = datetime.datetime.fromisoformat(f"{found[1]}Z").timestamp() - time.time() - MARGIN_SECONDS if found else 0
    return min(max(left, SHORTEST_SECONDS), LONGEST_SECONDS)


def create_archive(settings: Settings) -> None:
    """Have a local archive. A new one still has to get the snapshots of each remote repository."""
    with state.lock(settings, "create"):
        if archive.exists(settings):
            return
        state.note(settings, to_pull=[place.name for place in settings.places])
        for place in settings.places:
            with contextlib.suppress(Problem):
                if archive.exists(settings, place):
                    archive.create(settings, like=place)
                    return
        archive.create(settings)


def _adopt_history(settings: Settings, snapshot: Snapshot) -> None:
    for name in (history.HOLDS, history.LINEAGE, history.SUCCESSORS):
        earlier = json.loads(archive.read(settings, snapshot, name) or "{}")
        with history.editing(settings, name) as content:
            content.update(earlier | content)


def pull(settings: Settings, place: Place, seconds: float) -> None:
    """Fill a new archive from a remote repository, unless that is done. An interrupted pull is resumed."""
    if place.name not in state.read(settings).get("to_pull", []):
        return
    with state.lock(settings, "pull"), state.lock(settings, "archive", shared=True):
        if place.name not in state.read(settings)["to_pull"]:
            return
        if archive.exists(settings, place):
            archive.unlock(settings, place)
            archive.unlock(settings)
            archive.pull(settings, place, seconds)
            if theirs := archive.times(settings, place):
                _adopt_history(settings, archive.at(archive.times(settings), theirs[-1].time))
        state.note(settings, to_pull=[name for name in state.read(settings)["to_pull"] if name != place.name])


def removable(unwanted: Sequence[Snapshot], snapshots: Sequence[Snapshot], holds: Sequence[float]) -> list[Snapshot]:
    """Of the snapshots that no tier keeps, those that are not held."""
    held = {archive.before(snapshots, seconds) for seconds in holds}
    return [snapshot for snapshot in unwanted if snapshot not in held]


def prune(settings: Settings, place: Place | None, seconds: float = LONGEST_SECONDS) -> None:
    """Apply the retention to one repository."""
    unwanted = archive.unwanted(settings, place)
    holds = list(history.holds(settings))
    archive.prune(settings, removable(unwanted, archive.times(settings, place), holds), place, seconds)


def is_due(pruned: float) -> bool:
    """Whether a repository that was last pruned at this time has to be pruned."""
    return not 0 <= time.time() - pruned < PRUNE_INTERVAL_SECONDS


def prune_archive(settings: Settings) -> None:
    """Once a day, and not while a restore reads the archive or the holds of an earlier host are unknown."""
    known = state.read(settings)
    if is_due(known.get("thinned", 0)) and not {place.name for place in settings.places} & set(
        known.get("to_pull", [])
    ):
        with contextlib.suppress(state.Busy), state.lock(settings, "archive", busy="a restore is running"):
            state.note(settings, thinned=time.time())  # one that fails is not repeated every hour either
            prune(settings, None)


def update_all(settings: Settings, began: str) -> list[str]:
    """Bring every remote repository up to date, all at the same time; return what went wrong."""
    names, known = {place.name for place in settings.places}, state.read(settings)
    copied = {name: when for name, when in known.get("places", {}).items() if name in names}
    pruned = {name: when for name, when in known.get("places_pruned", {}).items() if name in names}
    seconds = seconds_until_next_run(settings) if settings.places else 0

    def update(place: Place) -> None:
        pull(settings, place, seconds)
        if archive.exists(settings, place):
            archive.unlock(settings, place)
        else:
            archive.create_remote(settings, place)
        try:
            archive.push(settings, place, seconds)
            copied[place.name] = began
        except archive.Timeout as timeout:
            raise Problem(f"{timeout} The next run goes on from there.") from None
        finally:
            # Also after a failure, which may be that of a full repository.
            if is_due(pruned.get(place.name, 0)):
                pruned[place.name] = time.time()
                prune(settings, place, seconds)

    results = mailboxes.in_parallel(update, settings.places, max(1, len(settings.places)))
    problems = [mailboxes.describe(result) for _place, result in results if result]
    state.note(settings, places=copied, places_pruned=pruned)
    return problems
