"""The part of the election's state that survives a restart.

It is on the mail disk, so that an empty or rolled-back disk is known for what it is. The system disk keeps the
epochs too: a seat that ever had one is not new, even if both holders have lost their mail disks.
"""

from __future__ import annotations

import contextlib
import json
import sqlite3

from ha_mail import files
from ha_mail.store.replicator import disk
from ha_mail.store.replicator.election import NO_EPOCH, State
from ha_mail.store.replicator.settings import Settings

FORMAT = 1
# Beside the seats, not in them, because an earlier release refuses fields that it does not know. No seat has this name.
PROMOTIONS = "unplanned promotions"


def _promotions(states: dict[str, State]) -> dict[str, dict[str, int]]:
    return {PROMOTIONS: {seat: state.promotions for seat, state in states.items()}}


class SeatStore:
    """Of one mail disk."""

    def __init__(self, settings: Settings, mark: str) -> None:
        self.settings, self.mark = settings, mark
        self._path = f"{settings.root}/.replication/seats.json"
        self._epochs_path = f"{settings.state}/epochs.json"
        self._legacy_path = f"{settings.state}/memory.sqlite"

    def _filled_by_previous_release(self) -> set[str]:
        try:
            with contextlib.closing(sqlite3.connect(f"file:{self._legacy_path}?mode=rw", uri=True)) as database:
                return {seat for (seat,) in database.execute("SELECT seat FROM filled WHERE copy = ?", (self.mark,))}
        except sqlite3.Error:
            return set()

    def load(self) -> dict[str, State]:
        """The state of every seat after a start."""
        stored, epochs = disk.read_json(self._path), disk.read_json(self._epochs_path) or {}
        seats = stored["seats"] if stored and stored["mark"] == self.mark else {}
        filled = set() if stored else self._filled_by_previous_release()
        states = {}
        for seat in self.settings.seats:
            values = seats.get(seat, {"filled": seat in filled})
            epoch, known = tuple(values.get("epoch", NO_EPOCH)), tuple(epochs.get(seat, NO_EPOCH))
            own = values.get("own", False) and epoch >= known
            if epoch < known:
                # A rollback may hide a promotion, so the old floor must not pass for that of the known epoch.
                values["floor"] = ""
            promotions = max(source.get(PROMOTIONS, {}).get(seat, 0) for source in (stored or {}, epochs))
            states[seat] = State(**{**values, "epoch": max(epoch, known), "own": own, "promotions": promotions})
        return states

    def save(self, states: dict[str, State]) -> None:
        """Write it durably."""
        seats = {
            seat: {field: getattr(state, field) for field in ("epoch", "own", "filled", "complete_until", "floor")}
            for seat, state in states.items()
        }
        disk.make_directory(f"{self.settings.root}/.replication")
        content = json.dumps({"format": FORMAT, "mark": self.mark, "seats": seats, **_promotions(states)})
        files.replace(self._path, content, durable=True, mode=0o600)

    def save_epochs(self, states: dict[str, State]) -> None:
        """Write the copy on the system disk, after :meth:`save`."""
        content = json.dumps({**{seat: state.epoch for seat, state in states.items()}, **_promotions(states)})
        files.replace(self._epochs_path, content, durable=True, mode=0o600)
        for suffix in ("", "-wal", "-shm"):
            disk.remove(self._legacy_path + suffix)
