"""Finds out how messages left this node's queue. That a message is not there proves nothing: the disk may have been
rolled back, or the file lost.

The service keeps each queue file open. Once the file is deleted, its last state shows which recipients were delivered.
For what left while the service was not running there is Postfix's log. A message without either evidence is lost.

A power cut leaves the files of arriving messages incomplete, and Postfix keeps them for at least a week.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import resource
import time
from collections.abc import Collection

from ha_mail import Problem
from ha_mail.postfix.journal import postfix_log, queue_file
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.postfix_log import REMOVED, REST, SENT, Outcome, reached_nobody

# File descriptors that stay free for connections. The log answers for the messages that do not get one.
SPARE_DESCRIPTORS = 512
# Outcomes kept in memory for peers that have not been told yet.
REMEMBERED_OUTCOMES = 100_000
# A line may reach the log after the file is gone.
LOG_DELAY_SECONDS = 2.0
# A queue file that is still incomplete after this time is abandoned: Postfix waits 60 s for the milter's answer.
ARRIVAL_SECONDS = 75.0
# The same for a file from before the start of the service, whose milter connection has ended.
EARLIER_ARRIVAL_SECONDS = 10.0


class Departures:
    """:meth:`watch` is for any thread, all else for one."""

    def __init__(self, spool: str, queue: str, kept: Kept) -> None:
        self.spool, self.queue, self.kept = os.path.realpath(spool), queue, kept
        self.descriptors: dict[str, int] = {}
        self.outcomes: dict[str, Outcome] = {}
        self.lost: set[str] = set()
        self.missing_since: dict[str, float] = {}
        self.abandoned_at: dict[str, float] = {}
        self.unsynced = False
        self.limit = resource.getrlimit(resource.RLIMIT_NOFILE)[0] // 2 - SPARE_DESCRIPTORS

    def watch(self, name: str, path: str) -> None:
        """Keep a queue file open, if it is there."""
        if name not in self.descriptors and len(self.descriptors) < self.limit:
            with contextlib.suppress(FileNotFoundError):
                descriptor = os.open(path, os.O_RDONLY)
                if self.descriptors.setdefault(name, descriptor) != descriptor:
                    os.close(descriptor)

    def _record(self, name: str, outcome: Outcome) -> None:
        # A full disk must not end the service, which still has the peers' disks.
        if not self.kept.keep or reached_nobody(outcome):
            # No copy in delivered/ will be the evidence after a restart.
            with contextlib.suppress(OSError):
                self.kept.note_departure(self.queue, name, outcome)
                self.unsynced = True
        with contextlib.suppress(OSError):
            self.kept.exclude(self.queue, {name: outcome})
            self.kept.drop(self.queue, [name], "accepted")
        self.outcomes[name] = outcome

    def _final_state(self, name: str, descriptor: int) -> None:
        if not os.fstat(descriptor).st_mode & queue_file.COMPLETE:
            self._record(name, {REST: REMOVED})
            return
        with contextlib.suppress(queue_file.Torn):
            recipients = queue_file.envelope(descriptor).recipients
            sent = {recipient.address.lower(): SENT for recipient in recipients if recipient.done}
            self._record(name, {} if all(recipient.done for recipient in recipients) else {**sent, REST: REMOVED})

    def _is_abandoned(self, name: str, descriptor: int) -> bool:
        if os.fstat(descriptor).st_mode & queue_file.COMPLETE:
            return False
        return time.monotonic() >= self.abandoned_at.setdefault(name, time.monotonic() + ARRIVAL_SECONDS)

    def _abandon(self, name: str) -> None:
        """Have a peer replay its copy: if the disk was rolled back, the sender may have had its OK.

        Without such a copy the file is no sign of a loss, so it gets no record in lost/.
        """
        print(f"<4>{name} was not received completely: a peer that has a copy delivers it", flush=True)
        self.lost.add(name)
        with contextlib.suppress(OSError):
            self.kept.set_aside(self.queue, name, "accepted")
            self.kept.remove(self.queue, name, "accepted")

    def collect(self) -> dict[str, str]:
        """Record what has left the queue, watch what is new, and return ``{queue id: path}`` of what waits."""
        waiting = queue_file.waiting(self.spool)
        for name, path in waiting.items():
            self.watch(name, path)
            self.lost.discard(name)
            self.outcomes.pop(name, None)
            self.missing_since.pop(name, None)
        # postsuper -r moves a file to maildrop, from where it gets a new id and is deleted.
        stages = tuple(f"{self.spool}/{stage}/" for stage in (*queue_file.STAGES, "maildrop"))
        for name in self.descriptors.copy().keys() - waiting.keys():
            descriptor = self.descriptors[name]
            path = os.readlink(f"/proc/self/fd/{descriptor}")
            if not os.fstat(descriptor).st_nlink:
                self._final_state(name, descriptor)
            elif path.startswith(stages):
                if not self._is_abandoned(name, descriptor):
                    continue
                self._abandon(name)
            self.abandoned_at.pop(name, None)
            os.close(self.descriptors.pop(name))
        accepted = self.kept.names(self.queue, "accepted")
        self.explain(accepted)
        # A copy may have been written after Postfix gave the message up.
        for name in filter(self.outcomes.__contains__, accepted):
            self._record(name, self.outcomes[name])
        for name in list(itertools.islice(self.outcomes, max(0, len(self.outcomes) - REMEMBERED_OUTCOMES))):
            del self.outcomes[name]
        if self.unsynced:
            with contextlib.suppress(OSError):
                self.kept.sync(self.queue, "departed")
            self.unsynced = False
        return waiting

    def explain(self, names: Collection[str]) -> None:
        """Sort those messages that are not in the queue into ``outcomes`` and ``lost``, now or in a later call."""
        unknown = {
            name
            for name in names
            if name not in self.descriptors and name not in self.outcomes and name not in self.lost
        }
        # Twice, because a scan can miss a message that moves from one stage to another.
        for _scan in range(2):
            unknown -= queue_file.waiting(self.spool).keys() if unknown else set()
        due = set()
        for name in unknown:
            if os.path.exists(f"{self.spool}/incoming/{name}"):
                self.watch(name, f"{self.spool}/incoming/{name}")
                if name in self.descriptors:
                    self.abandoned_at[name] = time.monotonic() + EARLIER_ARRIVAL_SECONDS
            elif (outcome := self.kept.departure(self.queue, name)) is not None:
                self.outcomes[name] = outcome
            elif os.path.exists(self.kept.path(self.queue, name, "delivered")):
                self.outcomes[name] = self.kept.exclusions(self.queue, name)
            elif time.monotonic() - self.missing_since.setdefault(name, time.monotonic()) >= LOG_DELAY_SECONDS:
                due.add(name)
        try:
            logged = postfix_log.departures(due)
        except Problem as problem:
            print(f"<4>{problem}", flush=True)
            return
        for name in sorted(due):
            del self.missing_since[name]
            if name in logged:
                self._record(name, logged[name])
                continue
            print(f"<4>{name} has vanished from the queue without a delivery: a peer's copy is needed", flush=True)
            self.lost.add(name)
            try:
                self.kept.note_vanished(self.queue, name)
            except OSError as error:
                print(f"<3>{name} is lost unless a peer has a copy, and that cannot be recorded: {error}", flush=True)
