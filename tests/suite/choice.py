"""Which parts are due, why, and in which order `make test` takes them."""

from __future__ import annotations

import datetime
import functools
import time

from . import changes, record
from .parts import ROOT, Part, Suite
from .record import Entry
from .running import Plan

# Debian's packages change even if the repository does not, so `make test` repeats a pass that is this old.
REPEAT_DAYS = 7


@functools.cache
def _commit_time(commit: str) -> int:
    """Seconds since the epoch; 0 if this repository lacks the commit."""
    return int(changes.git(ROOT, "log", "-1", "--format=%ct", commit, "--") or 0)


@functools.cache
def _changed_since(commit: str) -> list[str] | None:
    return changes.since(ROOT, commit)


class Choice:
    """The record, compared with the tree as it is now."""

    def __init__(self, suite: Suite) -> None:
        self.suite = suite
        files = changes.files(ROOT)
        self.checksums = {part.name: changes.fingerprint(suite, part, files) for part in suite.parts}
        recorded = record.read()
        self.entries = {part.name: recorded.get(part.name, Entry()) for part in suite.parts}

    def is_current(self, part: Part) -> bool:
        """Whether the part's last run passed, with its files as they are now."""
        entry = self.entries[part.name]
        return entry.checksum == self.checksums[part.name] and not entry.failed

    def passed_at(self, part: Part) -> float:
        """Seconds since the epoch of the last pass, or of its commit if the entry has no time; 0 if unknown."""
        entry = self.entries[part.name]
        if entry.passed:
            return datetime.datetime.fromisoformat(entry.passed).timestamp()
        return _commit_time(entry.commit) if entry.commit else 0

    def plan(self, change: list[str]) -> Plan:
        """What `make test` runs, given the files of the change under test.

        A file that all parts depend on singles out none of them, so it puts none among the touched ones.
        """
        due = [
            part
            for part in self.suite.parts
            if not self.is_current(part) or time.time() - self.passed_at(part) > REPEAT_DAYS * 86400
        ]
        core = []
        for part in self.suite.parts:
            if part.core:
                substitutes = [other for other in due if other.name in part.instead and part not in due]
                core.append(substitutes[0] if substitutes else part)
        touched = [
            part
            for part in due
            if part not in core
            and not self.is_current(part)
            and (self.entries[part.name].failed or any(changes.is_specific(self.suite, part, name) for name in change))
        ]
        waiting = [part for part in due if part not in core + touched]
        waiting.sort(key=lambda part: (bool(self.entries[part.name].checksum), self.passed_at(part)))
        return Plan(core, touched, waiting)

    def last_pass(self, part: Part) -> str:
        """When the part last passed, and at which commit."""
        entry = self.entries[part.name]
        if not entry.checksum:
            return "never"
        when = entry.passed[:16].replace("T", " ") or "undated"
        return f"{when} at {entry.commit}{'+' if entry.uncommitted else ''}"

    def state(self, part: Part) -> str:
        """Whether the last pass still holds, and if not, why."""
        entry = self.entries[part.name]
        if entry.failed:
            return f"failed on {entry.failed[:10]}"
        if not entry.checksum:
            return "never passed"
        if self.is_current(part):
            return "up to date"
        return f"outdated; {self._difference(part)}"

    def _difference(self, part: Part) -> str:
        entry = self.entries[part.name]
        changed = _changed_since(entry.commit)
        if changed is None:
            return f"recorded commit {entry.commit} is not in this repository"
        names = changes.relevant(self.suite, part, changed)
        if entry.uncommitted:
            return "it passed with uncommitted changes, and its files or its definition differ now"
        if not names:
            return "its definition in tests/parts.yml changed"
        return f"{names[0]}{f' and {len(names) - 1} more' if names[1:] else ''} changed"
