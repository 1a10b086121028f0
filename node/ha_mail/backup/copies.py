"""Gets the copies of mailboxes out of the archive, and makes sure whose they are."""

from __future__ import annotations

import collections
import dataclasses
import functools
import json
import math
import os
import shutil
import threading
from collections.abc import Iterator, Sequence
from typing import Any

from ha_mail import Problem
from ha_mail.backup import archive, history, manifest
from ha_mail.backup.archive import Snapshot
from ha_mail.backup.history import Identity
from ha_mail.backup.manifest import Manifest
from ha_mail.transfer import progress, store
from ha_mail.transfer.settings import Settings

# Each run of restic loads the whole index. From so many mailboxes on, one run reads all of a snapshot.
BULK_MAILBOXES = 10
# A run of an earlier release did not say when it began.
ASSUMED_RUN_SECONDS = 3600


@dataclasses.dataclass(frozen=True)
class Version:
    """A mailbox as one snapshot has it, in a temporary directory."""

    snapshot: Snapshot
    name: str  # its id there
    copy: store.Copy
    manifest: Manifest | None


class Copies:
    """For one restore. Any thread may call."""

    def __init__(self, settings: Settings, work: str, system: str) -> None:
        self.settings, self.work = settings, work
        self.snapshots, self.systems = archive.times(settings), archive.Systems(settings, system)
        self.lineage = history.lineage(settings)
        self.summary = functools.cache(self._summary)
        self.doubts: list[str] = []  # why snapshots may be missing here
        self._trees: dict[Snapshot, bool] = {}
        self._asked = collections.defaultdict[Snapshot, set[str]](set)
        self._lock = threading.Lock()

    def bring_all(self, snapshot: Snapshot) -> None:
        """Read all mailboxes of a snapshot at once. If the archive is damaged, each one is tried by itself later."""
        with self._lock:
            if snapshot in self._trees:
                return
            reading = progress.Progress(f"Reading the backup of {snapshot}", 0)
            try:
                archive.bring(
                    self.settings,
                    snapshot,
                    "mail",
                    f"{self.work}/{snapshot.id}",
                    on_progress=lambda done, total: reading.update("", done, total),
                )
                self._trees[snapshot] = True
            except Problem as problem:
                progress.say(f"{problem} The mailboxes are read one by one.")
                shutil.rmtree(f"{self.work}/{snapshot.id}", ignore_errors=True)
                self._trees[snapshot] = False

    def stored(self, snapshot: Snapshot, name: str) -> str:
        """Where :meth:`bring_all` has put a mailbox; empty if it has not read the snapshot."""
        return f"{self.work}/{snapshot.id}/{name}" if self._trees.get(snapshot) else ""

    def _bring(self, snapshot: Snapshot, name: str, home: str) -> bool:
        with self._lock:
            self._asked[snapshot].add(name)
        if len(self._asked[snapshot]) > BULK_MAILBOXES:
            self.bring_all(snapshot)
        if not (stored := self.stored(snapshot, name)):
            return archive.bring(self.settings, snapshot, f"mail/{name}", home)
        if not os.path.isdir(stored):
            return False
        shutil.rmtree(home, ignore_errors=True)
        # Dovecot changes an index in place, and never a message.
        shutil.copytree(
            stored,
            home,
            symlinks=True,
            copy_function=lambda source, target: (
                os.link if os.path.basename(source).startswith("u.") else shutil.copy2
            )(source, target),
        )
        return True

    def get(self, snapshot: Snapshot, identities: Sequence[Identity], user: str, home: str) -> Version | None:
        """The first of these mailboxes that a snapshot has. What the directory had before is replaced."""
        os.makedirs(os.path.dirname(home), exist_ok=True)
        for system, name in identities:
            if self._bring(snapshot, name, home) and os.path.isdir(f"{home}/mail"):
                known = manifest.read(home)
                if (known.system if known and known.system else self.systems.of(snapshot)) == system:
                    return Version(snapshot, name, store.Copy(user, home), known)
        return None

    def going_back(self, identities: Sequence[Identity], user: str, home: str, since: float) -> Iterator[Version]:
        """The states of a mailbox in the archive, the newest first, all in the same directory.

        :param since: of the older snapshots only one a day is read, and the last before the mailbox shrank
        """
        skip_from, was_there = math.inf, False
        for snapshot in reversed(self.snapshots):
            time = snapshot.time.timestamp()
            if time >= skip_from:
                continue
            skip_from = time - 20 * 3600 if time < since else time
            if version := self.get(snapshot, identities, user, home):
                was_there = True
                if known := version.manifest:
                    incidents = [when for when in (known.shrank, *known.losses) if when < time]
                    skip_from = min(max(skip_from, *incidents, 0), known.fetched or math.inf)
                yield version
            elif was_there and len(identities) == 1 and identities[0][1] not in self.summary(snapshot).get("lacks", ()):
                return

    def last_of(self, system: str) -> Snapshot | None:
        """The last snapshot of the directory with a system identifier."""
        return next((snapshot for snapshot in reversed(self.snapshots) if self.systems.of(snapshot) == system), None)

    def complete_until(self, version: Version) -> float:
        """When the last run began that has fetched this copy, or found it unchanged."""
        for snapshot in reversed(self.snapshots[: self.snapshots.index(version.snapshot) + 1]):
            summary = self.summary(snapshot)
            if version.name not in summary.get("lacks", ()):
                return float(summary.get("began", snapshot.time.timestamp() - ASSUMED_RUN_SECONDS))
        return 0

    def _summary(self, snapshot: Snapshot) -> dict[str, Any]:
        return dict(json.loads(archive.read(self.settings, snapshot, history.SUMMARY) or "{}"))
