"""Which parts are up to date, which a change touches, and why."""

from __future__ import annotations

import functools

from . import changes, record
from .parts import FILE, ROOT, Part, Suite
from .record import Entry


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

    def touched(self, change: list[str] | None) -> list[Part]:
        """The parts that depend on a file of the change and have not passed with it, and those that last failed.

        If the change is unknown, or may have redefined parts, every outdated part counts.
        """
        due = [part for part in self.suite.parts if not self.is_current(part)]
        if change is None or FILE in change:
            return due
        return [part for part in due if self.entries[part.name].failed or changes.relevant(self.suite, part, change)]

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
