"""Compares the chain with itself, its heads, the records, the index and the second copy."""

from __future__ import annotations

import array
import contextlib
import dataclasses
import itertools
import pathlib
from collections.abc import Iterator

from ha_mail import Problem, files
from ha_mail.archive import chain, heads, records, second_copy, state, store
from ha_mail.archive.chain import Damaged, Entry, Position
from ha_mail.archive.second_copy import Mirror
from ha_mail.archive.settings import Settings

SHOWN_PROBLEMS = 50
FILES_PER_CALL = 20_000


@dataclasses.dataclass
class Result:
    """Of a check."""

    entries: int = 0
    verified: int = 0
    repaired: int = 0
    problem_count: int = 0
    problems: list[str] = dataclasses.field(default_factory=list)

    def add(self, problem: object) -> None:
        """Count a problem, and name the first ones."""
        if str(problem) in self.problems:
            return
        self.problem_count += 1
        if len(self.problems) < SHOWN_PROBLEMS:
            self.problems.append(str(problem))

    @contextlib.contextmanager
    def noting(self) -> Iterator[None]:
        """A step that fails does not keep the others from running."""
        try:
            yield
        except Problem as problem:
            self.add(problem)


def _batches(numbers: array.array[int]) -> Iterator[array.array[int]]:
    return (numbers[start : start + FILES_PER_CALL] for start in range(0, len(numbers), FILES_PER_CALL))


class Check:
    """One run, under the lock "maintenance". The whole chain is always read, and of the messages a share."""

    def __init__(self, settings: Settings, shares: int = 1, share: int = 0, repair: bool = False) -> None:
        self.settings, self.root, self.result = settings, settings.root, Result()
        self.shares, self.share, self.repair = shares, share, repair
        # Only a chain that agrees with its signed heads and the second copy is evidence for deleting or overwriting.
        self.may_discard = False
        self.removed, self.intact_heads, self.unindexed = bytearray(), list[pathlib.Path](), 0
        self.intact, self.gone, self.damaged = array.array("q"), array.array("q"), array.array("q")

    def _is_signed(self, content: bytes) -> bool:
        with contextlib.suppress(Damaged):
            return bool(heads.parse(self.settings, content, ""))
        return False

    def _recover_heads(self, mirror: Mirror) -> None:
        """Find those that only the second copy has intact."""
        for theirs in heads.paths(mirror.fetch_heads()):
            ours, content = self.root / "heads" / theirs.name, theirs.read_bytes()
            present = ours.read_bytes() if ours.exists() else b""
            if present == content or self._is_signed(present) or not self._is_signed(content):
                continue
            if self.repair:
                files.replace(str(ours), content.decode(), durable=True)
                self.result.repaired += 1
            elif not present:
                self.result.add(f"{ours} is missing.")

    def _signed(self) -> dict[int, list[tuple[str, Position]]]:
        found = dict[int, list[tuple[str, Position]]]()
        own = heads.paths(self.root)
        sent = self.root / f"heads/{state.read(self.settings, 'heads').get('sent', 0):010}.txt"
        if int(sent.stem) and sent not in own:
            self.result.add(f"{sent} is missing.")
        # A holder of a former key could have signed all the others.
        for path in own[-1:] if self.settings.former_keys else ():
            with self.result.noting():
                heads.parse(self.settings, path.read_bytes(), f"The latest head, {path},", former_keys=False)
        for path in [*own, *sorted(self.root.glob(f"state/{heads.GIVEN}*.txt"))]:
            with self.result.noting():
                position = heads.parse(self.settings, path.read_bytes(), str(path))
                found.setdefault(position.number, []).append((str(path), position))
                self.intact_heads += [path] * (path.parent.name == "heads")
        return found

    def _walk(self, end: Position, signed: dict[int, list[tuple[str, Position]]]) -> None:
        """Verify the chain, and learn what was removed."""
        self.removed = bytearray(end.number + 1)
        for number in sorted(number for number in signed if number > end.number):
            name = signed[number][0][0]
            self.result.add(f"The chain is truncated: found {end.number} entries, and {name} has signed {number}.")
        for entry in chain.entries(self.root, chain.START, end.number):
            for name, position in signed.get(entry.number, ()):
                if position != entry.position():
                    self.result.add(f"The chain was rewritten up to entry {entry.number}: it differs from {name}.")
            if entry.type in store.REMOVALS:
                with contextlib.suppress(Damaged):  # reported with the other records
                    for number in records.data_of(self.root, entry)["numbers"]:
                        self.removed[number] = 1
            self.result.entries = entry.number

    def _verify_record(self, entry: Entry) -> bool:
        """Returns whether it is there and intact."""
        if self.removed[entry.number] and entry.type == records.MESSAGE:
            self.gone.append(entry.number)
            if (path := self.root / records.path_of(entry.number)).exists():
                if self.may_discard:
                    path.unlink()
                    self.result.repaired += 1
                else:
                    self.result.add(f"{path} is still there, although the chain records its removal.")
            return False
        try:
            records.verify(self.root, entry.number, entry.file)
            self.intact.append(entry.number)
            self.result.verified += 1
            return True
        except Damaged as damage:
            if self.repair and self.settings.second_copy:
                self.damaged.append(entry.number)
            else:
                self.result.add(damage)
        return False

    def _verify_records(self) -> None:
        progress = state.Progress("verifying", self.result.entries)
        due = (
            entry
            for entry in chain.entries(self.root, chain.START, self.result.entries)
            if entry.type != records.MESSAGE or entry.number % self.shares == self.share
        )
        while batch := list(itertools.islice(due, 2_000)):
            progress(batch[0].number)
            intact = list(filter(self._verify_record, batch))
            with self.result.noting(), store.session(self.settings) as session:
                for entry in intact:
                    data = None if entry.type == records.MESSAGE else records.data_of(self.root, entry)
                    self.unindexed += not session.index.has(entry, data)

    def _verify_index(self) -> None:
        if self.unindexed:
            self.result.add(
                f"The index differs from {self.unindexed} records. Run mail.ha.check_archive with -e reindex=true."
            )
        with store.session(self.settings) as session:
            # Each entry has a file until it is removed, so a file far beyond the end is left from a longer chain.
            if (self.root / records.path_of(session.end.number + store.LARGEST_BATCH + 1)).exists():
                self.result.add(f"The chain is truncated: there are records after its end, {session.end.number}.")
            if self.shares == 1:
                session.index.check_integrity()

    def _restore_records(self, mirror: Mirror) -> None:
        while self.damaged:
            batch = self.damaged[:1000]
            fetched = mirror.fetch(map(records.path_of, batch))
            lines: dict[str, list[bytes]] = {}
            for number in batch:
                if chain.segment_of(number) not in lines:
                    lines = {chain.segment_of(number): chain.segment(self.root, number)}
                entry = chain.parse(lines[chain.segment_of(number)][number % chain.SEGMENT_ENTRIES], str(number))
                try:
                    records.write(self.root, {number: records.verified(fetched, number, entry.file)})
                    (fetched / records.path_of(number)).unlink()
                    self.intact.append(number)
                    self.result.repaired += 1
                    # An index that was rebuilt meanwhile lacks it.
                    with self.result.noting(), store.session(self.settings) as session:
                        session.index_file(entry)
                except Damaged:
                    self.result.add(f"{self.root / records.path_of(number)} is damaged or missing in both copies.")
            del self.damaged[: len(batch)]

    def _compare_files(self, mirror: Mirror, names: list[str]) -> None:
        options = "--dry-run", "--checksum", "--out-format=%n", f"{self.root}/", mirror.place
        different = [name for name in mirror.rsync(*options, names=names).split() if not name.endswith("/")]
        if self.may_discard:
            mirror.send(self.root, different)
            self.result.repaired += len(different)
        else:
            for name in different:
                self.result.add(f"{mirror.place}{name} is missing or differs, in the second copy.")

    def _compare_copy(self, mirror: Mirror) -> None:
        copied = mirror.position().number
        self._restore_records(mirror)
        for batch in _batches(self.intact):
            self._compare_files(mirror, [records.path_of(number) for number in batch if number <= copied])
        full = range(0, (copied + 1) // chain.SEGMENT_ENTRIES * chain.SEGMENT_ENTRIES, chain.SEGMENT_ENTRIES)
        names = [f"heads/{path.name}" for path in self.intact_heads if int(path.stem) <= copied]
        self._compare_files(mirror, [*map(chain.path_of, full), *names])
        # The last file is longer here.
        if copied and (copied + 1) % chain.SEGMENT_ENTRIES:
            name = chain.path_of(copied)
            theirs = mirror.fetch([name]) / name
            ours = b"".join(chain.segment(self.root, copied)[: copied % chain.SEGMENT_ENTRIES + 1])
            if not theirs.exists() or not theirs.read_bytes().startswith(ours):
                if self.may_discard:
                    mirror.send_manifest(Position(copied - 1, ""), Position(copied, ""))
                    self.result.repaired += 1
                else:
                    self.result.add(f"{mirror.place}{name} is missing or differs, in the second copy.")
        for batch in _batches(self.gone):
            said = mirror.delete(batch, "--itemize-changes", *([] if self.may_discard else ["--dry-run"]))
            for line in (line for line in said.splitlines() if line.startswith("*deleting")):
                self.result.repaired += self.may_discard
                if not self.may_discard:
                    self.result.add(f"{mirror.place}{line.split()[-1]} was removed here, and is in the second copy.")

    def run(self) -> Result:
        """All steps."""
        result = self.result
        if self.settings.second_copy:
            with result.noting():
                second_copy.push(self.settings)
            with result.noting(), second_copy.opened(self.settings) as mirror:
                self._recover_heads(mirror)
        signed = self._signed()
        with result.noting():
            with state.lock(self.settings, "chain"):
                end = chain.end(self.root)
            self._walk(end, signed)
        self.may_discard = self.repair and not result.problem_count
        with result.noting():
            self._verify_records()
        if self.settings.second_copy:
            with result.noting(), second_copy.opened(self.settings) as mirror:
                self._compare_copy(mirror)
        if count := len(list(self.root.glob(f"{second_copy.UNCHAINED}/*"))):
            result.add(
                f"{self.root / second_copy.UNCHAINED} has {count} records that the rebuild found without an entry. "
                "The archive may lack them, and erasure does not reach them: read them with zcat, then move them away."
            )
        for number in self.damaged:
            result.add(f"{self.root / records.path_of(number)} is damaged or missing, and was not repaired.")
        with result.noting():
            self._verify_index()
        return result
