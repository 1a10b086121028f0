"""What has to be remembered between runs. The files below present/ are in every snapshot, for a new backup host."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator
from typing import Any

from ha_mail.backup import state
from ha_mail.transfer.settings import Settings

HOLD_DAYS = 90
# Of the last run: {began, system, lacks: {mailbox: why}}.
SUMMARY = "backup.json"
# {time: {until, reasons}}: retention keeps the last snapshot before each time.
HOLDS = "holds.json"
# {"SYSTEM ID": ["SYSTEM ID", ...]}: the mailboxes that a restore has put into another one.
LINEAGE = "lineage.json"
# {SYSTEM: SYSTEM}: the directories that a restore of the whole site has filled from an earlier one.
SUCCESSORS = "successors.json"
MAX_REASONS = 20

# A mailbox: the system identifier of its directory, and its id there.
Identity = tuple[str, str]


def read(settings: Settings, name: str) -> dict[str, Any]:
    """One of the files."""
    return state.read_json(f"{settings.present}/{name}")


@contextlib.contextmanager
def editing(settings: Settings, name: str) -> Iterator[dict[str, Any]]:
    """The content of one of the files, which is saved afterwards."""
    with state.lock(settings, name):
        content = read(settings, name)
        yield content
        state.write_json(settings, f"{settings.present}/{name}", content)


def hold(settings: Settings, before: float, reason: str = "") -> None:
    """Keep the last snapshot before a time, whatever the tiers say."""
    with editing(settings, HOLDS) as content:
        for key in [key for key, entry in content.items() if entry["until"] < time.time()]:
            del content[key]
        entry = content.setdefault(repr(before), {"reasons": []})
        entry["until"] = time.time() + HOLD_DAYS * 86400
        entry["reasons"] = [*entry["reasons"], *filter(None, [reason])][:MAX_REASONS]


def holds(settings: Settings) -> dict[float, list[str]]:
    """``{time: reasons}`` of the holds that have not expired."""
    return {
        float(key): entry["reasons"] for key, entry in read(settings, HOLDS).items() if entry["until"] > time.time()
    }


class Lineage:
    """Which mailboxes in the archive belong to the owner of a mailbox of today."""

    def __init__(self, content: dict[str, list[str]]) -> None:
        self._earlier = {_identity(key): [_identity(value) for value in values] for key, values in content.items()}
        self._later: dict[Identity, list[Identity]] = {}
        for later, identities in self._earlier.items():
            for identity in identities:
                self._later.setdefault(identity, []).append(later)

    def earlier(self, identity: Identity) -> list[Identity]:
        """The mailbox and its predecessors, the nearest first."""
        return _reachable(self._earlier, identity)

    def later(self, identity: Identity) -> list[Identity]:
        """The mailbox and its successors."""
        return _reachable(self._later, identity)


def _identity(key: str) -> Identity:
    system, _, name = key.partition(" ")
    return system, name


def _reachable(edges: dict[Identity, list[Identity]], start: Identity) -> list[Identity]:
    found = [start]
    for identity in found:
        found += [other for other in edges.get(identity, []) if other not in found]
    return found


def lineage(settings: Settings) -> Lineage:
    """As restores have recorded it."""
    return Lineage(read(settings, LINEAGE))


def record_lineage(settings: Settings, predecessors: dict[Identity, Identity]) -> None:
    """Before a restore into another mailbox."""
    if changed := {new: old for new, old in predecessors.items() if new != old}:
        with editing(settings, LINEAGE) as content:
            for new, old in changed.items():
                content[" ".join(new)] = list(dict.fromkeys([" ".join(old), *content.get(" ".join(new), [])]))


def last_restore(settings: Settings, name: str) -> dict[str, Any]:
    """What an earlier restore of a mailbox has left for its repetition."""
    return state.read_json(f"{settings.folder}/restores/{name}.json")


def note_restore(settings: Settings, name: str, **news: Any) -> None:
    """Add to that. Needs the lock of the mailbox."""
    state.write_json(settings, f"{settings.folder}/restores/{name}.json", last_restore(settings, name) | news)
