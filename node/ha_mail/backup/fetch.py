"""Brings the copies in present/mail up to date. Only mailboxes whose stamp has changed are opened."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import os
import re
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator, Sequence

from ha_mail import Problem
from ha_mail.backup import history, manifest, state
from ha_mail.backup.manifest import Manifest
from ha_mail.transfer import collisions, doveadm, identity, mailboxes, replicator, store
from ha_mail.transfer.mailboxes import Mailbox
from ha_mail.transfer.progress import Progress
from ha_mail.transfer.settings import Settings
from ha_mail.transfer.store import Folder

STAMPS_PER_REQUEST = 200
# Longer than a failover.
SEAT_SECONDS = 6
# Dovecot fails for a moment while another database takes the lead, or its node is promoted.
RETRY_SECONDS = 2
# After so many mailboxes in a row without an answer, the rest of the seat is left out.
MAX_SILENT = 4
# A folder may change meanwhile; and over TLS Dovecot 2.4.1 now and then misses an answer that arrives while it writes.
DSYNC_ATTEMPTS = 3
SERVER_ERROR = re.compile(
    r"dsync-(server|remote)\b[^\n]*(Error|Fatal|Panic)|I/O has stalled|Timeout during|"
    r"Disconnected from remote|Failed to start remote|Connection reset|No space left"
)
# On a new backup host, a mailbox of this age may have taken the place of one in the archive.
YOUNG_SECONDS = 7 * 86400


class CopyDamaged(Problem):
    """dsync cannot update the copy on this host."""


def differences(before: Sequence[Folder], after: Sequence[Folder], copied: Sequence[Folder]) -> list[str]:
    """The names of folders in which a copy is wrong, given the live mailbox before and after the fetch."""
    earlier, ours, wrong = {folder.guid: folder for folder in before}, {folder.guid: folder for folder in copied}, []
    for folder in after:
        first, copy = earlier.get(folder.guid), ours.get(folder.guid)
        if not first:
            continue
        if (
            not copy
            or copy.next_uid < first.next_uid
            or (
                first == folder
                and (copy.name, copy.uidvalidity, copy.messages) != (folder.name, folder.uidvalidity, folder.messages)
            )
        ):
            wrong.append(folder.name)
    return wrong + [folder.name for folder in copied if before == after and folder.guid not in earlier]


def pull(copy: store.Copy, live: store.Live, verified: Sequence[Folder]) -> subprocess.CompletedProcess[str]:
    """Run dsync, and correct the messages that it took for copies of others.

    :param verified: as :func:`collisions.miscopied` takes it
    """
    for _attempt in range(DSYNC_ATTEMPTS):
        # A full sync, because the fast one takes equal counters for equal flags.
        done = copy.dsync(live, "backup", "-R", "-f")
        if done.returncode not in (0, doveadm.CHANGED):
            return done
        try:
            if not (wrong := collisions.miscopied(copy, live, verified)):
                return done
            collisions.repair(copy, live, wrong)
        except doveadm.Unreadable as problem:
            raise CopyDamaged(str(problem)) from None
        verified = []
    raise CopyDamaged(f"{len(wrong)} messages still have the text of another one with the same GUID.")


class Seats:
    """Finds out once that a seat is not served, instead of once for each mailbox."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.down: dict[str, str] = {}
        self.silent = collections.Counter[str]()
        self._locks = collections.defaultdict[str, threading.Lock](threading.Lock)

    def wait_for(self, seat: str) -> bool:
        """Whether Dovecot answers at a seat, now or after a failover."""
        with self._locks[seat]:
            deadline = time.monotonic() + SEAT_SECONDS
            while seat not in self.down:
                try:
                    doveadm.Remote(self.settings, seat, "").ping()
                    return True
                except doveadm.Unreachable as error:
                    if time.monotonic() > deadline:
                        self.down[seat] = str(error)
                    time.sleep(0.5)
        return False

    @contextlib.contextmanager
    def watching(self, seat: str) -> Iterator[None]:
        """Around the work on one mailbox."""
        if not seat:
            raise Problem("the directory has no seat for it.")
        if seat in self.down:
            raise doveadm.Silent(self.down[seat])
        try:
            yield
        except doveadm.Silent as error:
            self.silent[seat] += 1
            if self.silent[seat] >= MAX_SILENT:
                self.down[seat] = str(error)
            raise
        self.silent[seat] = 0


@dataclasses.dataclass(frozen=True, slots=True)
class Job:
    """A mailbox, with what the replicator said of it before the fetch."""

    mailbox: Mailbox
    promotion: str
    stamp: replicator.Stamp


class Fetcher:
    """For one run."""

    def __init__(self, settings: Settings, system: str, began: float, flushed: float, host_began: float) -> None:
        """
        :param flushed: when the copies were last written to the disk
        :param host_began: the time of this host's first run, until one has fetched every mailbox; then 0
        """
        self.settings, self.system, self.began, self.flushed = settings, system, began, flushed
        self.host_began, self.seats = host_began, Seats(settings)
        self.warnings: list[str] = []
        self.changed = 0
        self._held: set[float] = set()
        self._without_stamps: set[str] = set()
        self._lock = threading.Lock()

    def _hold(self, before: float, reason: str = "") -> None:
        with self._lock:
            self.warnings += filter(None, [reason])
            if before not in self._held or (reason and len(self.warnings) <= history.MAX_REASONS):
                history.hold(self.settings, before, reason)
                self._held.add(before)

    def _is_usable(self, known: Manifest) -> bool:
        """dsync trusts the files that it has, and a power cut may have torn those that were not flushed."""
        written = max(known.fetched, known.incomplete_since)
        return not known.damaged and (known.boot == manifest.boot() or written <= self.flushed)

    def _stamps(self, batch: list[Mailbox]) -> tuple[str, list[replicator.Stamp]]:
        seat = batch[0].seat
        for may_retry in (True, False):
            if not seat or seat in self._without_stamps or seat in self.seats.down:
                break
            try:
                return replicator.stamps(self.settings, batch)
            except Problem as problem:
                if self.seats.wait_for(seat) and not may_retry:
                    self._without_stamps.add(seat)
                    self.warnings.append(f"All mailboxes of {batch[0].seat_name} were opened, because {problem}")
        return "", [[] for _mailbox in batch]

    def _jobs(self, wanted: Sequence[Mailbox], progress: Progress) -> Iterator[Job]:
        by_seat: dict[str, list[Mailbox]] = {}
        for mailbox in wanted:
            by_seat.setdefault(mailbox.seat, []).append(mailbox)
        for start in range(0, max(map(len, by_seat.values()), default=0), STAMPS_PER_REQUEST):
            for batch in filter(None, (of_seat[start : start + STAMPS_PER_REQUEST] for of_seat in by_seat.values())):
                promotion, stamps = self._stamps(batch)
                for mailbox, stamp in zip(batch, stamps, strict=True):
                    if stamp and self._is_current(mailbox, promotion, stamp):
                        progress.finish(mailbox.name, 1)
                    else:
                        yield Job(mailbox, promotion, stamp)

    def _is_current(self, mailbox: Mailbox, promotion: str, stamp: replicator.Stamp) -> bool:
        try:
            known = manifest.read(self.settings.mailbox(mailbox.name))
        except OSError:
            return False
        return bool(
            known
            and self._is_usable(known)
            and not known.incomplete_since
            and known.collisions_checked
            and (known.stamp, known.promotion, known.system, known.address, known.quota)
            == (stamp, promotion, self.system, mailbox.address, mailbox.quota)
        )

    def all_of(self, wanted: Sequence[Mailbox]) -> dict[str, str]:
        """Fetch mailboxes, several at a time; ``{id: why it failed}``."""
        progress, failed = Progress("Fetching", len(wanted), len(wanted)), {}
        for job, error in mailboxes.in_parallel(self._attempt, self._jobs(wanted, progress), self.settings.workers):
            progress.finish(job.mailbox.name, 1)
            if error:
                failed[job.mailbox.name] = mailboxes.describe(error)
            else:
                self.changed += 1
        return failed

    def _attempt(self, job: Job) -> None:
        mailbox = job.mailbox
        if mailbox.restoring:
            raise Problem("it is being restored.")
        with self.seats.watching(mailbox.seat):
            try:
                self._fetch(job)
            except doveadm.Silent:
                self.seats.wait_for(mailbox.seat)
                raise
            except (doveadm.Unreachable, doveadm.Refused) as error:
                if not self.seats.wait_for(mailbox.seat):
                    raise
                if isinstance(error, doveadm.Refused):
                    time.sleep(RETRY_SECONDS)
                promotion, [stamp] = self._stamps([mailbox])
                self._fetch(Job(mailbox, promotion, stamp))

    def _previous(self, copy: store.Copy) -> Manifest | None:
        known = manifest.read(copy.home)
        if known or not os.path.isdir(f"{copy.home}/mail"):
            return known
        try:  # of an earlier release
            return Manifest(system=self.system, boot=manifest.boot(), folders=copy.folders())
        except Problem:
            return Manifest(damaged=True)

    def _is_behind(self, mailbox: Mailbox, copy: store.Copy, live: store.Live) -> str:
        """After an unplanned promotion: whether messages of the copy are gone without a record of their deletion."""
        try:
            labels = identity.Labels(live, live.messages())
            present = {message.guid for message in labels.messages}
            gone = {one.guid: one for one in labels.label(copy, copy.messages()) if one.guid not in present}
            deleted = replicator.deletions(self.settings, mailbox) if gone else {}
            lacking = sum((one.stored_guid or one.guid) not in deleted for one in gone.values())
        except Problem as problem:
            return f"could not be compared with its last backup after a failover: {problem}".rstrip(".")
        return f"is served by a copy that was behind, and lacks {lacking} messages" if lacking else ""

    def _judge(
        self, job: Job, known: Manifest | None, copy: store.Copy, live: store.Live, folders: list[Folder]
    ) -> Manifest:
        """Hold the last snapshot if this fetch may replace a better copy; return the manifest to go on from."""
        if not known:
            is_young = self.host_began and manifest.created(folders) > self.host_began - YOUNG_SECONDS
            return Manifest(damaged=True, losses=[self.host_began] if is_young else [])
        if known.system != self.system:
            self._hold(self.began)
            return Manifest(damaged=True)
        since = known.incomplete_since or self.began
        losses = [time for time in known.losses if time > self.began - history.HOLD_DAYS * 86400]
        reason = manifest.damage(known.folders, folders, self.settings.deleted_folder)
        if not reason and known.promotion not in ("", job.promotion):
            reason = self._is_behind(job.mailbox, copy, live)
        if reason:
            self._hold(since, f"{job.mailbox.address} {reason}.")
        if manifest.was_lost(known.folders, folders):
            return dataclasses.replace(known, losses=[*losses, since], damaged=True)
        return dataclasses.replace(known, losses=losses, shrank=since if reason else known.shrank)

    def _judge_again(self, job: Job, known: Manifest, folders: list[Folder], promotion: str) -> Manifest:
        """The same for what happened during the fetch, which the next run could not tell any more."""
        since = known.incomplete_since or self.began
        if not known.folders or since in (known.shrank, *known.losses):
            return known
        if reason := manifest.damage(known.folders, folders, self.settings.deleted_folder):
            self._hold(since, f"{job.mailbox.address} {reason}.")
            if manifest.was_lost(known.folders, folders):
                return dataclasses.replace(known, losses=[*known.losses, since])
            return dataclasses.replace(known, shrank=since)
        if promotion not in ("", job.promotion):
            self._hold(since, f"{job.mailbox.address} was fetched during a failover; its copy may have been behind.")
        return known

    def _fetch(self, job: Job) -> None:
        mailbox = job.mailbox
        copy = store.Copy(mailbox.user, self.settings.mailbox(mailbox.name))
        with mailbox.live(self.settings) as live:
            before = live.folders()
            known = self._judge(job, self._previous(copy), copy, live, before)
            if self._is_usable(known):
                since = known.incomplete_since or self.began
                manifest.write(
                    self.settings,
                    copy.home,
                    dataclasses.replace(known, incomplete_since=since, fetched=time.time(), boot=manifest.boot()),
                    durable=True,
                )
                try:
                    return self._update(job, known, copy, live, before)
                except Exception as error:
                    self._hold(since)
                    if not isinstance(error, CopyDamaged):
                        raise
            return self._replace_copy(job, known, copy.home, live)

    def _replace_copy(self, job: Job, known: Manifest, home: str, live: store.Live) -> None:
        """The old copy stays until the new one is complete."""
        new = tempfile.mkdtemp(prefix=f"{os.getpid()}-", dir=self.settings.work)
        try:
            unchecked = dataclasses.replace(known, collisions_checked=False)
            self._update(job, unchecked, store.Copy(job.mailbox.user, new), live, live.folders())
        except BaseException:
            shutil.rmtree(new, ignore_errors=True)
            raise
        if not os.path.lexists(home):
            os.makedirs(os.path.dirname(home), exist_ok=True)
            os.rename(new, home)
            return
        with state.scratch(self.settings) as work:
            os.rename(home, f"{work}/old")
            os.rename(new, home)

    def _update(self, job: Job, known: Manifest, copy: store.Copy, live: store.Live, before: list[Folder]) -> None:
        """Run dsync until the copy is verified, and write its manifest."""
        verified = known.folders if known.collisions_checked and not known.incomplete_since else []
        for attempt in range(1, DSYNC_ATTEMPTS + 1):
            fetched = time.time()
            # After a failed attempt, dsync may fill a folder again from its start.
            done = pull(copy, live, verified if attempt == 1 else [])
            # dsync writes to the index, so only a later stamp can stay. It counts if nothing else has changed.
            promotion, stamps = self._stamps([job.mailbox]) if job.stamp else ("", [job.stamp])
            stamp = stamps[0]
            after = live.folders()
            if done.returncode in (0, doveadm.CHANGED):
                wrong = differences(before, after, copy.folders())
                if not wrong and (not done.returncode or attempt == DSYNC_ATTEMPTS):
                    break
                error = CopyDamaged(f"the copy differs from the mailbox in {', '.join(map(repr, wrong[:5]))}.")
            else:
                kind = Problem if SERVER_ERROR.search(done.stderr) else CopyDamaged
                error = kind(f"dsync failed: {doveadm.one_line(done.stderr)}")  # type: ignore[assignment]
            if attempt == DSYNC_ATTEMPTS:
                raise error
            before = after
        copy.set_scripts(live.scripts())
        known = self._judge_again(job, known, after, promotion)
        is_exact = not done.returncode and before == after and stamp[1:] == job.stamp[1:]
        manifest.write(
            self.settings,
            copy.home,
            Manifest(
                self.system,
                job.mailbox.address,
                job.mailbox.quota,
                fetched,
                manifest.boot(),
                after,
                stamp if is_exact else [],
                job.promotion or known.promotion,
                losses=known.losses,
                shrank=known.shrank,
                collisions_checked=True,
            ),
        )
