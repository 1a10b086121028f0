"""Give each part a lab in the state that it expects, whatever ran before it."""

from __future__ import annotations

import os
import pathlib
import shutil
import time
from collections.abc import Callable

from . import changes
from .parts import ROOT, Part, Suite

# One file for each complete lab, also written by lab/make-lab. Its time is the start of the last converge, and its
# content the name of the part that has altered the lab, if any.
MARKS = pathlib.Path("/run/ha-mail-labs")
# The content of that file until the altering part has passed. No other part may use such a lab.
UNFINISHED = "(unfinished)"
SNAPSHOTS = ROOT / ".cache/snapshots"
# After this time a lab is built from bare nodes again, with Debian's current packages.
SNAPSHOT_SECONDS = 7 * 86400


class Labs:
    """The labs of one run.

    :param keep: leave labs up that are no longer needed
    :param say: prints a line of progress
    :param save: save a snapshot of each lab that was built, for later runs
    """

    def __init__(self, suite: Suite, keep: bool, say: Callable[[str], None], save: bool = False) -> None:
        self.suite, self.keep, self.say, self.save = suite, keep, say, save
        self._just_built = ""
        self._used: set[str] = set()
        self._broken: set[str] = set()
        self._left_by_bare_part = ""
        self._prepared_ns = 0

    def _name(self, lab: str) -> str:
        return self.suite.labs[lab].environment["LAB"]

    def _mark(self, lab: str) -> pathlib.Path:
        return MARKS / self._name(lab)

    def _mark_converged(self, lab: str) -> None:
        MARKS.mkdir(parents=True, exist_ok=True)
        self._mark(lab).touch()
        # A file that changed during the build may have been deployed before that.
        os.utime(self._mark(lab), ns=(self._prepared_ns, self._prepared_ns))

    def _mark_altered(self, lab: str, content: str) -> None:
        converged = self._mark(lab).stat().st_mtime_ns
        self._mark(lab).write_text(content, encoding="utf-8")
        os.utime(self._mark(lab), ns=(converged, converged))

    def _has_snapshot(self, lab: str) -> bool:
        mark = SNAPSHOTS / self._name(lab) / "mark"
        is_recent = mark.exists() and time.time() - mark.stat().st_mtime < SNAPSHOT_SECONDS
        return self.suite.labs[lab].snapshots and is_recent

    def _is_altered_for(self, part: Part) -> bool:
        """Whether the lab was altered by this part, by one that follows it in the suite, or by one that failed.

        Any alteration counts if the lab has to be converged, which would undo half of it.
        """
        if part.removes or self.suite.labs[part.lab].borrowed or not self._mark(part.lab).exists():
            return False
        later = self.suite.parts[self.suite.parts.index(part) :]
        altered_by = self._mark(part.lab).read_text(encoding="utf-8")
        if altered_by in {UNFINISHED, *(other.name for other in later)}:
            return True
        return bool(altered_by and self._newer_file(part))

    def _newer_file(self, part: Part) -> str:
        """A deployed file that has changed since the lab was converged, if any.

        In the user's own lab only the part's files count, so that repeating one part stays quick.
        """
        converged = self._mark(part.lab).stat().st_mtime
        deployed = [name for name in changes.files(ROOT) if changes.matches(name, self.suite.deployed)]
        if self.suite.labs[part.lab].borrowed:
            deployed = changes.relevant(self.suite, part, deployed)
        return next(
            (
                name
                for name in sorted(deployed)
                if (ROOT / name).lstat().st_mtime > converged and not changes.matches(name, self.suite.documentation)
            ),
            "",
        )

    def needs_build(self, part: Part) -> bool:
        """Whether a lab has to be built before this part can start."""
        if not part.lab or part.bare or part.makes:
            return False
        return not self._mark(part.lab).exists() or self._is_altered_for(part)

    def _remove(self, lab: str, remove: Callable[[str], None]) -> None:
        self.say(f"removing the lab {self._name(lab)} ...")
        self._mark(lab).unlink(missing_ok=True)
        remove(lab)
        self._used.discard(lab)

    def remove_others(self, needed: str, remove: Callable[[str], None]) -> None:
        """Remove the other labs that this run has used, because an unused one takes a third of two CPUs."""
        if not self.keep:
            for lab in sorted(self._used - {needed}):
                self._remove(lab, remove)

    def prepare(self, part: Part, build: Callable[[str, str], bool], remove: Callable[[str], None]) -> bool:
        """Get the lab of a part ready; whether that worked.

        :param build: runs a command in the environment of a lab, and returns whether it succeeded
        :param remove: removes a lab
        """
        lab, self._prepared_ns = part.lab, time.time_ns()
        needs_whole_machine = not self.suite.labs[lab].small if lab else part.bare
        if needs_whole_machine:
            self.remove_others(lab, remove)
        if not lab:
            return True
        if part.bare or (part.makes and self._left_by_bare_part != lab) or self._is_altered_for(part):
            self._remove(lab, remove)
        self._used.add(lab)
        if part.bare or part.makes:
            return True
        if lab in self._broken:
            # Through `build`, so that the part's log gives the cause in place of the output of an earlier run.
            return build("echo 'error: the lab could not be built earlier in this run'; false", lab)
        self._restore(lab, build, remove)
        if not (self._converge(part, build) and self._save(lab, build)):
            self._broken.add(lab)
            return False
        if part.alters:
            # Before the part starts, because it may be killed.
            self._mark_altered(lab, UNFINISHED)
        return True

    def _restore(self, lab: str, build: Callable[[str, str], bool], remove: Callable[[str], None]) -> None:
        """Start a lab that is not up from its snapshot, if there is one that works."""
        if self._mark(lab).exists() or self.suite.labs[lab].borrowed or not self._has_snapshot(lab):
            return
        self.say(f"restoring the lab {self._name(lab)} ...")
        if not build("lab/snapshot restore", lab):
            shutil.rmtree(SNAPSHOTS / self._name(lab))
            remove(lab)

    def _save(self, lab: str, build: Callable[[str, str], bool]) -> bool:
        """Save a lab that no part has used yet; whether it is usable afterwards."""
        unused, self._just_built = self._just_built == lab, ""
        if not (self.save and unused and self.suite.labs[lab].snapshots) or self._has_snapshot(lab):
            return True
        self.say(f"saving the lab {self._name(lab)} ...")
        return build("lab/snapshot save", lab)

    def _converge(self, part: Part, build: Callable[[str, str], bool]) -> bool:
        if not self._mark(part.lab).exists():
            self._just_built = part.lab
            self.say(f"building the lab {self._name(part.lab)} ...")
        elif newer := self._newer_file(part):
            self.say(f"converging the lab {self._name(part.lab)}, which is older than {newer} ...")
        else:
            return True
        if not build(self.suite.labs[part.lab].make, part.lab):
            return False
        self._mark_converged(part.lab)
        return True

    def abandon(self, part: Part) -> None:
        """Keep later runs from using the lab of an interrupted part, which may have left a fault in it."""
        if part.lab and self._mark(part.lab).exists() and not self.suite.labs[part.lab].borrowed:
            self._mark_altered(part.lab, UNFINISHED)

    def finish(self, part: Part, good: bool) -> None:
        """Note what a part has done to its lab."""
        self._left_by_bare_part = part.lab if part.bare else ""
        if part.makes and good:
            self._broken.discard(part.lab)
            self._just_built = part.lab
            self._mark_converged(part.lab)
        elif part.makes:
            self._broken.add(part.lab)
        elif part.alters and good and self._mark(part.lab).exists():
            self._mark_altered(part.lab, part.name)
