"""The restores: some messages of one mailbox, or whole mailboxes. None of them waits for a backup or a restore test."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import datetime
import math
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import Any, TypeVar

from ha_mail import Problem
from ha_mail.backup import archive, fetch, history, manifest, remotes, state, whole
from ha_mail.backup.archive import Snapshot
from ha_mail.backup.copies import BULK_MAILBOXES, Copies, Version
from ha_mail.backup.history import Identity
from ha_mail.backup.messages import Search, Wish
from ha_mail.transfer import doveadm, mailboxes, plan, progress, replicator, transfer
from ha_mail.transfer.mailboxes import Mailbox
from ha_mail.transfer.pause import Pause
from ha_mail.transfer.settings import Settings

__all__ = ["Wish", "mail", "site"]

# A failover ends a restore of a mailbox, which is then repeated.
ATTEMPTS = 3
MAX_LISTED = 50
# Requests to the queue journal for one mailbox each. The replicators keep 1000 requests.
SINGLE_REPLAYS_PER_SEAT, MAX_SINGLE_REPLAYS = 3, 500
SSH_ADVICE = "A new backup host has a new SSH key: authorize its /var/lib/ha-mail-backup/.ssh/id_ed25519.pub there."

Result = TypeVar("Result")


def obtain_archive(settings: Settings) -> list[str]:
    """On a new backup host, get the archive from the remote repositories. Return the errors if none of them gave it."""
    remotes.create_archive(settings)
    doubts = []
    for place in settings.places:
        try:
            remotes.pull(settings, place, remotes.LONGEST_SECONDS)
        except Problem as problem:
            advice = f" {SSH_ADVICE}" if place.repository.startswith("sftp:") else ""
            reason = str(problem).rstrip(".")
            doubts.append(f"This host has never got the backups that {place.name} may have. {reason}.{advice}")
    return doubts if len(doubts) == len(settings.places) else []


@contextlib.contextmanager
def reading(settings: Settings) -> Iterator[Copies]:
    """The archive, safe from a prune."""
    doubts = obtain_archive(settings)
    state.remove_abandoned(settings)
    with state.lock(settings, "archive", shared=True), state.scratch(settings) as work:
        copies = Copies(settings, work, mailboxes.system())
        copies.doubts = doubts
        yield copies


def _attempts(seats: fetch.Seats, mailbox: Mailbox, work: Callable[[], Result], only_look: bool) -> Result:
    def confirmed() -> Result:
        result = work()
        if not only_look:
            mailboxes.confirm_place(mailbox)
        return result

    with (
        state.lock(seats.settings, mailbox.name, busy="another restore of this mailbox is running; wait for its end."),
        seats.watching(mailbox.seat),
    ):
        for attempt in range(1, ATTEMPTS):
            try:
                return confirmed()
            except doveadm.Unreachable as error:
                if not seats.wait_for(mailbox.seat):
                    raise
                progress.say(f"{mailbox.address}: {error} Trying again.")
                time.sleep(attempt)
        return confirmed()


def _messages(copies: Copies, wish: Wish, only_look: bool) -> dict[str, Any]:
    settings, mailbox = copies.settings, wish.mailbox
    with mailbox.live(settings) as live:
        search = Search(wish, copies, live)
        search.run()
        wanted = search.plan
        used = plan.usage(search.folders, [settings.deleted_folder])
        if refusal := plan.quota_refusal(mailbox.quota, used, wanted.size(), leave_room=True):
            raise Problem(refusal)
        if not only_look:
            search.remember()
            transfer.create_folders(live, search.new_folders, lambda _name: True)
            shown = progress.Progress("Restoring", sum(step.message.size for step in wanted.steps))
            transfer.carry_out(wanted, live, search.open_copy, True, lambda done: shown.update("", done))
            replicator.confirm(settings, mailbox)
    used_sources = sorted({search.sources[step.source] for step in wanted.steps if step.source is not None})
    return {
        "backup": " and ".join(map(str, (used_sources or search.sources[:1])[::-1][:3])),
        "messages": len(wanted.steps),
        "undeleted": sum(step.source is None for step in wanted.steps),
        "folders": wanted.counts(),
        "changed": int(bool(wanted.steps or search.new_folders - {folder.name for folder in search.folders})),
        "created": sorted(search.new_folders - {folder.name for folder in search.folders}),
        "notes": search.notes + copies.doubts,
        "problems": search.problems,
    }


def mail(settings: Settings, wish: Wish, only_look: bool = False) -> dict[str, Any]:
    """Give deleted messages back; ``{backup, messages, undeleted, folders: {name: number}, created, notes, problems}``.

    :param only_look: say what would come back
    :raises Problem: nothing can come back, or not all of it did
    """
    try:
        with reading(settings) as copies:
            return _attempts(fetch.Seats(settings), wish.mailbox, lambda: _messages(copies, wish, only_look), only_look)
    except Problem as problem:
        raise Problem(f"{wish.mailbox.address}: {problem}") from None


@dataclasses.dataclass(frozen=True, slots=True)
class Task:
    """One mailbox of a restore of whole mailboxes."""

    mailbox: Mailbox
    identities: Sequence[Identity]
    exists: bool = True  # in a check, the account may have yet to be created
    final: Snapshot | None = None  # of a mailbox that was deleted for good: the last one before that


class Mailboxes:
    """A restore of whole mailboxes from one snapshot."""

    def __init__(
        self, copies: Copies, snapshot: Snapshot, with_losses: bool, only_look: bool, empty_seats: Collection[str] = ()
    ) -> None:
        """:param empty_seats: in a check, those that the restore would start to serve"""
        self.copies, self.settings, self.snapshot = copies, copies.settings, snapshot
        self.with_losses, self.only_look, self.empty_seats = with_losses, only_look, empty_seats
        self.seats = fetch.Seats(self.settings)
        self._replayed: dict[str, float] = {}
        self._requests = collections.Counter[tuple[str, float]]()

    def _is_new(self, task: Task) -> bool:
        with self.seats.watching(task.mailbox.seat), task.mailbox.live(self.settings) as live:
            return bool(history.last_restore(self.settings, task.mailbox.name).get("stage")) or (
                manifest.created(live.folders()) >= int(self.snapshot.time.timestamp())
            )

    def _size(self, task: Task) -> int:
        for _system, name in task.identities:
            if home := self.copies.stored(self.snapshot, name):
                known = manifest.read(home)
                return 50_000 + (sum(folder.size for folder in known.folders) if known else state.size(home))
        return 0

    def _one(self, task: Task, pause: Pause | None, shown: progress.Progress) -> whole.Result:
        mailbox = task.mailbox

        def attempt() -> whole.Result:
            with state.scratch(self.settings) as work, mailbox.live(self.settings) as live:
                sources = whole.versions(
                    self.copies, self.snapshot, task.identities, mailbox, work, with_losses=self.with_losses
                )
                if task.final and task.final > self.snapshot:
                    sources[:0] = whole.versions(self.copies, task.final, task.identities, mailbox, f"{work}/final")
                if not sources:
                    return whole.Result()
                if not task.exists or (self.only_look and mailbox.seat_name in self.empty_seats):
                    return whole.from_backup_alone(mailbox, sources, self.settings.deleted_folder)
                restore = whole.Restore(self.copies, mailbox, sources, live)
                if shown.mailboxes == 1:
                    shown.total = sum(folder.size for folder in restore.then[0])
                return restore.run(
                    pause, lambda done: shown.update(mailbox.name, done), lambda version: self._replay(mailbox, version)
                )

        try:
            return _attempts(self.seats, mailbox, attempt, self.only_look) if task.exists else attempt()
        finally:
            if pause and history.last_restore(self.settings, mailbox.name).get("stage") == whole.SENDING:
                pause.abandon(mailbox)
            elif pause:
                pause.release([mailbox.name])

    def _replay(self, mailbox: Mailbox, version: Version) -> None:
        """What was delivered between the backup and the loss may still be in the queue journal.

        A replay from before a mailbox's own backup would revive what its user had purged. So a whole seat is replayed
        only from a time that several of its mailboxes share. Deliveries to accounts that are paused are deferred.
        """
        since = self.copies.complete_until(version)
        if since < self._replayed.get(mailbox.seat, math.inf):
            self._requests[mailbox.seat, since] += 1
            whole_seat = (
                self._requests[mailbox.seat, since] > SINGLE_REPLAYS_PER_SEAT
                or self._requests.total() > MAX_SINGLE_REPLAYS
            )
            replicator.replay(self.settings, mailbox, since, whole_seat)
            if whole_seat:
                self._replayed[mailbox.seat] = since

    def run(self, tasks: list[Task], everybody: bool, absent_is_error: bool = True) -> dict[str, Any]:
        """The smallest mailboxes first, so that most users soon have theirs.

        :param absent_is_error: whether a mailbox that no backup could fetch fails the restore
        """
        report: dict[str, Any] = {
            "backup": str(self.snapshot),
            "mailboxes": 0,
            "messages": 0,
            "changed": 0,
            "accounts": {},
            "notes": [],
            "problems": list(self.copies.doubts),
        }
        lost, absent, clock = 0, list[str](), time.monotonic()
        with contextlib.nullcontext() if self.only_look else Pause(self.settings) as pause:
            # A site restore has also paused the probe accounts, which have no task.
            if pause and (everybody or len(tasks) > 1):
                # Before the archive is read: a client that sees an empty mailbox discards its cache.
                pause.take_over()
                pause.add(
                    task.mailbox
                    for task, is_new in mailboxes.in_parallel(self._is_new, tasks, self.settings.workers)
                    if is_new is True
                )
            if len(tasks) > BULK_MAILBOXES:
                self.copies.bring_all(self.snapshot)
            sizes = {task.mailbox.name: self._size(task) or 1 for task in tasks}
            tasks.sort(key=lambda task: sizes[task.mailbox.name])
            shown = progress.Progress("Checking" if self.only_look else "Restoring", sum(sizes.values()), len(tasks))
            for task, result in mailboxes.in_parallel(
                lambda task: self._one(task, pause, shown), tasks, self.settings.workers
            ):
                mailbox = task.mailbox
                shown.finish(mailbox.name, sizes[mailbox.name])
                if isinstance(result, Exception):
                    report["problems"].append(f"{mailbox.address}: {mailboxes.describe(result)}")
                    progress.say(report["problems"][-1])
                elif not result.snapshot:
                    absent.append(mailbox.address)
                else:
                    self._count(report, mailbox, result)
                    lost += result.was_lost
        if not self.only_look and lost > max(BULK_MAILBOXES, len(tasks) / 2):
            # From it show-backups.yml says how long it takes the next time.
            state.note(self.settings, restore_rate=max(1, round(sum(sizes.values()) / (time.monotonic() - clock))))
        return self._finish(report, tasks, absent, absent_is_error)

    def _count(self, report: dict[str, Any], mailbox: Mailbox, result: whole.Result) -> None:
        report["mailboxes"] += 1
        report["messages"] += sum(result.folders.values())
        report["changed"] += bool(result.folders or result.changes)
        report["notes"] += result.notes
        if result.snapshot != self.snapshot:
            report["notes"].append(f"{mailbox.address} is from the backup of {result.snapshot}, its last good one.")
        if result.folders and len(report["accounts"]) < MAX_LISTED:
            report["accounts"][mailbox.address] = result.folders

    def _finish(
        self, report: dict[str, Any], tasks: list[Task], absent: list[str], absent_is_error: bool
    ) -> dict[str, Any]:
        lacks = self.copies.summary(self.snapshot).get("lacks", {})
        stale = {task.mailbox.address for task in tasks if any(name in lacks for _system, name in task.identities)}
        # These had mail under another id, which is nowhere else.
        moved = {
            task.mailbox.address
            for task in tasks
            if not task.exists or task.identities[0] != (self.copies.systems.current, task.mailbox.name)
        }
        expected = stale | moved if absent_is_error else set()
        if never := sorted(expected.intersection(absent)):
            report["problems"].append(
                f"The backup of {self.snapshot} has no mailbox of {state.named(never)}, expected "
                "one. Name another time."
            )
        if older := sorted(stale.difference(absent)):
            report["notes"].insert(0, f"That backup could not fetch {state.named(older)}, and has an earlier copy.")
        if newer := sorted(set(absent) - expected):
            report["notes"].insert(0, f"That backup has no mailbox of {state.named(newer)}.")
        for kind in ("notes", "problems"):
            if more := len(report[kind][MAX_LISTED:]):
                report[kind][MAX_LISTED:] = [f"... and {more} more."]
        return report


def tasks_for(copies: Copies, system: str, places: dict[str, str], only_look: bool, everybody: bool) -> list[Task]:
    """Pair the mailboxes of a directory of the past with today's.

    :param places: ``{address today: id then}``. The address counts only if the id has no successor
    :param everybody: also today's mailboxes that are not among those
    """
    current, listed = copies.systems.current, mailboxes.all_of_them()
    by_name, by_address = {one.name: one for one in listed}, {one.address: one for one in listed}
    deleted = mailboxes.deleted_at() if system == current and not everybody else {}
    tasks, predecessors = dict[str, Task](), dict[Identity, Identity]()
    for address, name in places.items():
        successors = [
            by_name[later]
            for its_system, later in copies.lineage.later((system, name))
            if its_system == current and later in by_name and (only_look or not by_name[later].removed)
        ]
        final = archive.before(copies.snapshots, deleted[name]) if name in deleted else None
        mailbox = next(iter(successors), None) or by_address.get(address)
        if mailbox:
            predecessors |= {} if successors else {(current, mailbox.name): (system, name)}
            tasks[mailbox.name] = Task(mailbox, copies.lineage.earlier((system, name)), final=final)
        elif only_look:
            tasks[address] = Task(Mailbox(address, name, ""), copies.lineage.earlier((system, name)), False, final)
        else:
            raise Problem(f"{address} is no account, expected one; restore.yml creates it first.")
    if not only_look:
        history.record_lineage(copies.settings, predecessors)
    for mailbox in listed if everybody else ():
        tasks.setdefault(mailbox.name, Task(mailbox, copies.lineage.earlier((current, mailbox.name))))
    return list(tasks.values())


def site(
    settings: Settings,
    when: datetime.datetime | None,
    places: dict[str, str],
    system: str = "",
    *,
    everybody: bool = True,
    only_look: bool = False,
    empty_seats: Collection[str] = (),
) -> dict[str, Any]:
    """Give whole mailboxes back; ``{backup, mailboxes, messages, changed, accounts, notes, problems}``.

    :param when: None for the last good copy of each mailbox in the directory with this system identifier
    :param places: as :func:`tasks_for` takes them
    :raises Problem: there is no such backup
    """
    with reading(settings) as copies:
        system = system or copies.systems.current
        snapshots = copies.snapshots
        if not when and system != copies.systems.current:
            snapshots = list(filter(None, [copies.last_of(system)]))
        tasks = tasks_for(copies, system, places, only_look, everybody)
        if when and snapshots and not everybody:  # an account may be older than the first backup
            when = max(when, snapshots[0].time)
        snapshot = archive.at(snapshots, when or datetime.datetime.now(datetime.UTC))
        if everybody and not only_look and system != copies.systems.current:
            with history.editing(settings, history.SUCCESSORS) as successors:
                successors[copies.systems.current] = system
        return Mailboxes(copies, snapshot, not when, only_look, empty_seats).run(tasks, everybody)
