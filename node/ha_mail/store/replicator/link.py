"""Everything that the primary does for one other mail server: syncs, catching up, and making writes wait."""

from __future__ import annotations

import dataclasses
import errno
import itertools
import sqlite3
import threading
import time
import traceback
from collections.abc import Callable

from ha_mail import log
from ha_mail.store.replicator import wire
from ha_mail.store.replicator.directory import Placement
from ha_mail.store.replicator.election import SENDING, SERVING, Role
from ha_mail.store.replicator.home import Home, Named
from ha_mail.store.replicator.mailbox import last_token, sync_token
from ha_mail.store.replicator.membership import NEVER, Member, Membership
from ha_mail.store.replicator.observe import Busy
from ha_mail.store.replicator.seat_table import SeatTable
from ha_mail.store.replicator.sync_queue import Job, SyncQueue

# A copy with an older change outstanding is not in sync, and gets no planned handover.
MAX_LAG_SECONDS = 5.0
DOWN_SECONDS = 2.0
# The queue has every change, so a catch-up stays valid while syncs pause. After this long the node may be another.
PAUSE_SECONDS = 10.0
# A sync to the other site mostly waits for the line, and no write waits for it.
FAR_DOWN_SECONDS, FAR_WORKERS_FACTOR = 5.0, 2
SWEEP_BATCH = 100
# Finds what no hook reports: files that were removed, and changes by other programs. It takes at most 2 % of the time.
RESWEEP_SECONDS, RESWEEP_SHARE = 60, 0.02
# After this many failures in a row a mailbox is reported, and no longer holds back its seat.
BAD_AFTER_FAILURES = 3
LAG_BOUNDS_SECONDS = (0.01, 0.03, 0.1, 0.2, 0.5, 1.0, 10.0)


def is_disk_trouble(error: BaseException) -> bool:
    """Whether an error is about the whole disk, not about one mailbox."""
    return (isinstance(error, OSError) and error.errno in (errno.ENOSPC, errno.EDQUOT, errno.EROFS, errno.EIO)) or (
        getattr(error, "sqlite_errorcode", 0) & 0xFF in (sqlite3.SQLITE_FULL, sqlite3.SQLITE_IOERR)
    )


@dataclasses.dataclass
class CatchUp:
    """The comparison of a seat since the node was last in doubt."""

    key: tuple[object, ...]
    listed: bool = False  # every mailbox was checked, and those that differ are queued
    total: int = 0
    checked: int = 0
    backlog: set[str] = dataclasses.field(default_factory=set)
    finished_at: float = 0
    ready_at: float = NEVER  # when the node last accepted syncs, on the monotonic clock
    next_sweep: float = NEVER
    synced_at: float = NEVER  # the last sync after it had finished, on the monotonic clock


class Link:
    """To one node, for all seats of which this node is the primary and that one keeps a copy."""

    def __init__(
        self,
        member: Member,
        membership: Membership,
        table: SeatTable,
        placement: Placement,
        sync: Callable[[str, str, str, bool, Named], bool],
    ) -> None:
        """:param sync: ``Primary.sync``"""
        self.member, self.name, self.settings = member, member.name, membership.settings
        self._membership, self._table, self._placement, self._sync = membership, table, placement, sync
        self.workers = self.settings.workers * (FAR_WORKERS_FACTOR if member.far else 1)
        self.queue = SyncQueue(max(1, self.workers // 2))
        self.ready: set[str] = set()  # seats for which the node accepts our syncs now
        self.catch_ups: dict[str, CatchUp] = {}
        self.bad: dict[str, str] = {}  # mailbox: why it cannot be synced
        self.stale: dict[str, list[str]] = {}  # seat: its bad mailboxes, as of the last tick
        self.degraded = False  # writes do not wait
        self.copied = self.failed = self.timeouts = self.unprotected_writes = 0
        self.within = dict.fromkeys(LAG_BOUNDS_SECONDS, 0)
        self._slow: set[str] = set()  # mailboxes whose writes do not wait until their next sync
        self._oldest: dict[str, float] = {}
        self._sweep_now, self._owed, self._last_error = threading.Event(), set[str](), ""

    def is_up(self, now: float) -> bool:
        """Whether the node answers."""
        delay_seconds = self._membership.delay_seconds(now)
        seconds = FAR_DOWN_SECONDS if self.member.far else DOWN_SECONDS
        return self.member.is_direct(now, max(seconds, self.settings.sync_timeout_seconds) + delay_seconds)

    def update(self, now: float) -> None:
        """Follow the election and the heartbeats. Called by the loop of the seats."""
        states, theirs, up = self._table.states, self.member.states, self.is_up(now)
        owed = {
            seat
            for seat, state in states.items()
            if state.role in (*SENDING, Role.SUSPECT) and self.name in self._membership.keepers(seat)
        }
        ready = {
            seat
            for seat in owed
            if up
            and self._table.may_send(seat, states[seat], self.member.far)
            and seat in theirs
            and theirs[seat].epoch == states[seat].epoch
        }
        # In every tick, because a hook that was delayed may queue its change after the seat has left.
        jobs = self.queue.jobs()
        starting = {seat for seat, state in states.items() if state.role is Role.STARTING}
        if left := {job.seat for job in jobs} - owed - starting:
            self.queue.discard(left)
            jobs = self.queue.jobs()
        self._update_catch_ups(now, owed, ready)
        more, self.ready, self._owed = ready - self.ready, ready, owed
        if more:
            self._sweep_now.set()
            self.queue.wake()
        oldest, stale, queued = dict[str, float](), dict[str, list[str]](), set()
        for job in jobs if ready or self.bad else ():
            queued.add(job.mailbox)
            if job.mailbox in self.bad:
                stale.setdefault(job.seat, []).append(job.mailbox)
            else:
                oldest[job.seat] = min(job.since, oldest.get(job.seat, job.since))
        self._oldest, self.stale = oldest, {seat: sorted(set(names)) for seat, names in stale.items()}
        for mailbox in self.bad.copy().keys() - queued:
            self.bad.pop(mailbox, None)

    def _update_catch_ups(self, now: float, owed: set[str], ready: set[str]) -> None:
        catch_ups, instance = {}, self.member.report.get("instance")
        for seat in owed:
            key, known = (self._table.states[seat].epoch, instance, self._table.report_gaps), self.catch_ups.get(seat)
            if known and known.key == key and now - known.ready_at < PAUSE_SECONDS:
                catch_ups[seat] = known
            elif seat in ready:
                catch_ups[seat] = CatchUp(key)
            if seat in ready:
                catch_ups[seat].ready_at = now
        has_new = any(catch_up is not self.catch_ups.get(seat) for seat, catch_up in catch_ups.items())
        self.catch_ups = catch_ups
        if has_new:
            self._sweep_now.set()

    def is_in_sync(self, seat: str) -> bool:
        """Whether the node has every mailbox of a seat, but for the very last changes and a rare bad mailbox."""
        catch_up = self.catch_ups.get(seat)
        return bool(
            catch_up
            and catch_up.finished_at
            and seat in self.ready
            and time.time() - self._oldest.get(seat, time.time()) < MAX_LAG_SECONDS
            and len(self.stale.get(seat, ())) <= max(1, catch_up.total // 100)
        )

    def is_idle(self, seat: str) -> bool:
        """Whether no change of a seat is outstanding."""
        return not any(job.seat == seat and job.mailbox not in self.bad for job in self.queue.jobs())

    def synced_at(self, seat: str) -> float:
        """For a seat that has caught up: its last sync, or that of a closing seat, behind which its jobs may wait."""
        catch_ups, states = self.catch_ups, self._table.states
        if seat not in catch_ups or not catch_ups[seat].finished_at:
            return NEVER
        closing = [name for name in catch_ups if states[name].role is Role.CLOSING]
        return max(catch_ups[name].synced_at for name in (seat, *closing))

    def confirmation(self, seat: str) -> tuple[str, int] | None:
        """For the report: the process that is in sync, and the time before which it has every change."""
        if not self.is_in_sync(seat):
            return None
        complete_until = 0 if self.has_bad_mailbox(seat) else self.current_until(seat)
        return str(self.catch_ups[seat].key[1]), complete_until

    def current_until(self, seat: str) -> int:
        """For a seat that is in sync: the time before which the node has every change, except in bad mailboxes."""
        return int(self._oldest.get(seat, time.time()))

    def has_bad_mailbox(self, seat: str) -> bool:
        """Whether a mailbox of the seat is stale on the node, although that counts as in sync."""
        return seat in self.stale

    def replicate(self, mailbox: str, seat: str, wait: bool, named: Named = None) -> bool:
        """Queue a change, and with ``wait`` return whether the node got it in time."""
        timeout, state = self.settings.sync_timeout_seconds, self._table.states[seat]
        wait = wait and timeout > 0 and self.name in self.settings.seats[seat]
        # A suspect, and a primary whose epoch the node is about to hear of, can send again within moments.
        reachable = (
            seat in self.ready
            or self.member.is_direct(time.monotonic())
            or (state.role is Role.SUSPECT and time.monotonic() - self._membership.awake_since < timeout)
        )
        if not wait or not reachable or self.degraded or mailbox in self._slow or mailbox in self.bad:
            self.queue.add(mailbox, seat, named=named)
            self.unprotected_writes += wait
            return False
        waiter, copied = threading.Event(), self.copied
        self.queue.add(mailbox, seat, waiter=waiter, named=named)
        if waiter.wait(timeout):
            return True
        self.timeouts += 1
        self.unprotected_writes += 1
        others_are_slow = bool(self._slow - {mailbox})
        self._slow.add(mailbox)
        if others_are_slow and self.copied == copied and not self.degraded and state.role in SERVING:
            self.degraded = True
            log.warning(f"degraded: {self.name} did not confirm writes within {timeout:g} s, so they stop waiting")
        return False

    def work(self, stopping: threading.Event) -> None:
        """One worker."""
        while not stopping.is_set():
            job = self.queue.take(self.ready, 0.1 if self._last_error else 1)
            if job:
                self._run(job)

    def _run(self, job: Job) -> None:
        try:
            if not self._sync(job.mailbox, job.seat, self.name, job.compare, job.named) and job.waiters:
                # Dovecot knows of a move that our list lacks. The list queues the mailbox again when it has it.
                if time.time() - job.since < MAX_LAG_SECONDS:
                    raise wire.Unavailable(f"the directory has {job.mailbox} at another seat than {job.seat}")
                job.waiters = []
        except Exception as error:  # one bad mailbox must not stop the others
            self._failed(job, error)
            return
        self.copied += 1
        for bound in self.within if not (job.compare or job.swept) else ():
            self.within[bound] += time.time() - job.since <= bound
        self.bad.pop(job.mailbox, None)
        self._slow.discard(job.mailbox)
        if self.degraded:
            self.degraded = False
            log.notice(f"writes wait for {self.name} again")
        self._last_error = ""
        if (catch_up := self.catch_ups.get(job.seat)) and catch_up.finished_at:
            catch_up.synced_at = time.monotonic()
        self.queue.done(job)
        self._progress(job)

    def _progress(self, job: Job) -> None:
        for seat, catch_up in self.catch_ups.items():
            # An account that gets another seat takes its job along, and must not hold back the former seat.
            has_left = self._placement.seats.get(job.mailbox) != seat
            if job.compare or job.swept if seat == job.seat else has_left:
                catch_up.backlog.discard(job.mailbox)
            self._finish(seat, catch_up)
        if self._table.states[job.seat].role is Role.CLOSING:
            self._table.wake.set()

    def _finish(self, seat: str, catch_up: CatchUp) -> None:
        if catch_up.listed and not catch_up.backlog and not catch_up.finished_at:
            catch_up.finished_at = time.time()
            self.degraded, self._slow = False, set()
            log.notice(f"{seat}: {catch_up.total} mailboxes are in sync on {self.name}")
            self._table.wake.set()

    def _failed(self, job: Job, error: Exception) -> None:
        self.failed += 1
        reason = f"{type(error).__name__}: {error}"
        if job.seat not in self._owed:
            job.waiters = []
            self.queue.done(job)
        elif isinstance(error, wire.Unavailable) or is_disk_trouble(error):
            if reason != self._last_error:
                log.warning(f"syncs to {self.name} fail: {error}")
            self._last_error = reason
            self.queue.retry(job, 0.1 if job.waiters and time.time() - job.since < MAX_LAG_SECONDS else 1)
        else:
            job.failures += 1
            job.compare, self._last_error = True, reason
            if job.failures == 1 and not isinstance(error, (Busy, wire.Failed)):
                details = "".join(traceback.format_exception(error))
                log.warning(f"{job.mailbox}: the sync to {self.name} failed: {details}")
            if job.failures >= BAD_AFTER_FAILURES:
                if job.mailbox not in self.bad:
                    log.error(f"{job.mailbox} cannot be replicated to {self.name}: {reason}")
                self.bad[job.mailbox] = reason
                self._progress(job)
            self.queue.retry(job, min(0.1 * 3 ** min(job.failures, 10), 60))

    def sweep(self, stopping: threading.Event) -> None:
        """Find the mailboxes that differ: those whose files changed on either side since their last sync."""
        while not stopping.is_set():
            self._sweep_now.wait(1)
            self._sweep_now.clear()
            for seat, catch_up in self.catch_ups.items():
                if time.monotonic() >= catch_up.next_sweep and seat in self.ready:
                    try:
                        self._sweep_seat(seat, catch_up)
                    except (wire.Unavailable, wire.Failed, OSError) as error:
                        log.warning(f"{seat}: the comparison with {self.name} failed, and is repeated: {error}")

    def _sweep_seat(self, seat: str, catch_up: CatchUp) -> None:
        started, placement = time.monotonic(), self._placement
        if not placement.refresh(60 if catch_up.listed else 2):
            return
        mailboxes = placement.of_seat(seat)
        catch_up.backlog.intersection_update(mailboxes)  # the job of an account that moved may have been discarded
        catch_up.total, remaining = len(mailboxes), iter(mailboxes)
        catch_up.checked = catch_up.checked if catch_up.listed else 0
        while batch := list(itertools.islice(remaining, SWEEP_BATCH)):
            if self.catch_ups.get(seat) is not catch_up:
                return
            jobs = self.queue.jobs() if catch_up.listed else []
            busy, scanning = {job.mailbox for job in jobs}, {job.mailbox for job in jobs if not job.named}
            homes = {name: Home(f"{self.settings.root}/{name}") for name in batch}
            ours = [sync_token(home, self.name) for home in homes.values()]
            theirs = self.member.client.call("tokens", {"mailboxes": batch, "seat": seat})[0]
            for name, our_token, their_token in zip(batch, ours, theirs, strict=True):
                if (not our_token or our_token != their_token) and name not in scanning:
                    if catch_up.listed:
                        # A change that is on its way explains a difference, so a scan is enough.
                        self.queue.add(name, seat, compare=name not in busy)
                        continue
                    catch_up.backlog.add(name)
                    # If only this copy has changed since their last sync, the other one takes a delta.
                    is_base = their_token is not None and their_token == last_token(homes[name], self.name)
                    self.queue.add(name, seat, compare=not is_base, swept=True)
            catch_up.checked += 0 if catch_up.listed else len(batch)
        catch_up.listed = True
        pause = (time.monotonic() - started) * len(self.catch_ups) / RESWEEP_SHARE
        catch_up.next_sweep = time.monotonic() + max(RESWEEP_SECONDS, pause)
        self._finish(seat, catch_up)

    def status(self, seats: set[str]) -> dict[str, object]:
        """For people, checks and metrics."""
        jobs = [job for job in self.queue.jobs() if job.seat in seats and job.mailbox not in self.bad]
        return {
            "there": self.is_up(time.monotonic()),
            "waiting": len(jobs),
            "oldest": round(max((time.time() - job.since for job in jobs), default=0), 3),
            "copied": self.copied,
            "failed": self.failed,
            "within": self.within,
            "degraded": self.degraded,
            "timeouts": self.timeouts,
            "unprotected_writes": self.unprotected_writes,
        }
