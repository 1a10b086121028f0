"""Repeats deliveries that the serving copy of a seat may lack after an unplanned promotion.

Every node replays all the copies that it has, so a refill depends on no other node. Dovecot drops what the mailbox has
or had, and lets only one node at a time store a delivery (delivered-already of role dovecot).
"""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import json
import math
import os
import time
from collections.abc import Callable, Iterator

from ha_mail import Problem, commands, delivery, doveadm, duplicates
from ha_mail.postfix.journal import queue_file
from ha_mail.postfix.journal.directory import AccountClosed, Directory, Target, Undeliverable, account_of
from ha_mail.postfix.journal.exemptions import Exemptions
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.postfix_log import was_delivered
from ha_mail.postfix.journal.queue_file import Message, Recipient, Torn
from ha_mail.postfix.journal.replay import REFUSED
from ha_mail.postfix.journal.replay_requests import Request
from ha_mail.postfix.journal.settings import Settings

# Within this time a delivery shows in the copies of the message.
SETTLE_SECONDS = 30
# Within this time a node that is back has reported what left its queue.
REPORT_SECONDS = 15
# From this many deliveries to one mailbox on, one listing of it is cheaper than a search for each.
LIST_FROM_DELIVERIES = 4
# The prober no longer waits for an older message, and hours of them would delay the mail of users.
PROBE_LIFETIME_SECONDS = 300

Store = Callable[[str, Message, Recipient, Target], None]


@dataclasses.dataclass
class Result:
    """Of one pass."""

    handed_over: int = 0
    deferred: list[str] = dataclasses.field(default_factory=list)
    refused: list[str] = dataclasses.field(default_factory=list)
    # Refused too, because the account was deleted or disabled.
    closed: list[str] = dataclasses.field(default_factory=list)
    # Copies remain to be looked at.
    unfinished: bool = False
    # Another node has yet to report whether it delivered a message, or its queue has to be replayed.
    awaits_report: bool = False


def stored_deliveries(address: str) -> set[tuple[str, str]]:
    """``(queue id, recipient)`` of what the serving copy of a mailbox has; empty if that cannot be asked."""
    with contextlib.suppress(Problem, ValueError, KeyError):
        # Without a port doveadm would read this node's copy.
        if commands.output("doveconf", "-h", "doveadm_port").strip() not in ("", "0"):
            command = doveadm.command(
                "fetch", delivery.FETCH_FIELDS, "savedsince", "7d", user=account_of(address), output="json"
            )
            mails = json.loads(commands.output(*command, seconds=10))
            return {(found.queue_id, found.recipient) for found in map(delivery.of_fetched, mails) if found}
    return set()


class Refill:
    """The work on one request. Progress is kept in memory only, because repeating a delivery is harmless."""

    def __init__(self, settings: Settings, request: Request) -> None:
        self.settings, self.request, self.kept, self.own_queue = settings, request, Kept.of(settings), settings.queue
        self.finished_messages: set[tuple[str, str]] = set()
        self.finished_deliveries: set[tuple[str, str, str]] = set()
        self.attempts = collections.Counter[str]()
        self.stored: dict[str, set[tuple[str, str]]] = {}
        # Deferred messages go last, so that they cannot use up the time of every pass.
        self.deferred_at: dict[str, float] = {}
        # {queue: when its node was first heard after the request had settled}
        self.first_heard: dict[str, float] = {}
        self.exemptions = Exemptions(settings, request.first_loss_at)

    def _copies(self) -> Iterator[tuple[str, str, str]]:
        """``(kind, queue, name)``, in the order in which copies move, so that none is missed."""
        for kind in ("accepted", "copies", "delivered"):
            for queue in self.kept.queues(kind):
                names = (
                    self.kept.delivered(queue, self.request.since)
                    if kind == "delivered"
                    else self.kept.names(queue, kind)
                )
                yield from ((kind, queue, name) for name in names if (queue, name) not in self.finished_messages)

    def _has_reported(self, queue: str) -> bool:
        """Whether a node has had the time to report all its deliveries that the request covers."""
        heard = self.kept.last_heard(queue)
        return self.is_settled(heard) and heard >= self.first_heard.setdefault(queue, heard) + REPORT_SECONDS

    def _recipients(self, kind: str, name: str, message: Message, live_path: str | None) -> list[Recipient] | None:
        """The recipients that Postfix will not deliver itself; None if that is not known yet.

        The others get no replay, because Postfix's first attempt is not checked for an earlier delivery.
        """
        if live_path:
            with open(live_path, "rb") as file:
                return [recipient for recipient in queue_file.envelope(file.fileno()).recipients if recipient.done]
        if kind == "accepted":
            with contextlib.suppress(FileNotFoundError):
                if not os.stat(f"{self.settings.postfix}/incoming/{name}").st_mode & queue_file.COMPLETE:
                    return []
            return None
        return [recipient for recipient in message.recipients if recipient.done or kind == "delivered"]

    def _is_stored(self, name: str, target: Target) -> bool:
        self.attempts[target.mailbox] += 1
        if self.attempts[target.mailbox] == LIST_FROM_DELIVERIES:
            self.stored[target.mailbox] = stored_deliveries(target.address)
        if (name, target.address.lower()) not in self.stored.get(target.mailbox, ()):
            return False
        evidence = f"the primary lists a message with this queue id for {target.address}"
        duplicates.report(duplicates.REPLAY, account_of(target.address), name, evidence)
        return True

    def _replay(
        self, copy: tuple[str, str, str], live_path: str | None, directory: Directory, store: Store, result: Result
    ) -> None:
        kind, queue, name = copy
        path = self.kept.path(queue, name, kind)
        with open(path, "rb") as file:
            envelope = queue_file.envelope(file.fileno())
            # At the latest: a replay touches the copy.
            delivered_at = os.fstat(file.fileno()).st_mtime if kind == "delivered" and not live_path else math.inf
            has_trailer = queue_file.has_trailer(file.fileno())
        ours = {
            recipient.address
            for recipient in envelope.recipients
            if self.request.seat in directory.seats(envelope, recipient.address)
            and self.request.mailbox in ("", *directory.candidates(envelope, recipient.address))
        }
        times = self.kept.delivery_times(queue, name) if ours else {}
        # A trailer shows that this release made the copy, which it also does for a message that was waiting.
        ours -= {
            address
            for address in ours
            if (address in times or not has_trailer)
            and self.exemptions.predates_conversion(times.get(address, delivered_at))
        }
        if envelope.arrived > self.request.until or not ours:
            self.finished_messages.add((queue, name))
            return
        recipients = self._recipients(kind, name, envelope, live_path)
        if recipients is None:
            result.unfinished = True
            return
        undecided = kind == "copies" and ours - {one.address for one in recipients}
        # For a far queue that is up to its neighbours, or to the replay after a promotion.
        if undecided and not self.settings.is_far(queue) and not self._has_reported(queue):
            result.awaits_report = True
        exclusions, replayed = self.kept.exclusions(queue, name), self.kept.outcome(queue, name)
        message, deferred = None, False
        skip_probes = time.time() - envelope.arrived > PROBE_LIFETIME_SECONDS
        for recipient in recipients:
            key = (queue, name, recipient.address)
            if (
                recipient.address not in ours
                or key in self.finished_deliveries
                or not was_delivered(exclusions, recipient.address)
                or replayed.get(recipient.address) == REFUSED
            ):
                continue
            try:
                target = directory.target(envelope, recipient.address)
                at = times.get(recipient.address, delivered_at)
                if (
                    target
                    and not (skip_probes and directory.by_name[target.mailbox].probe)
                    and not self.exemptions.went_to_shared_store(at, directory.by_name[target.mailbox])
                    and not directory.by_name[target.mailbox].was_relayed(envelope.arrived, at)
                    and not self._is_stored(name, target)
                ):
                    message = message or queue_file.parse(self.kept.read(queue, name, kind))
                    # This is a new delivery, which a later request has to cover. The others keep their time.
                    if delivered_at <= self.exemptions.latest:
                        times = {one.address: delivered_at for one in recipients} | times
                    if times:
                        times[recipient.address] = time.time()
                        self.kept.note_delivery_times(queue, name, times)
                    with contextlib.suppress(FileNotFoundError):
                        os.utime(path)
                    store(name, message, recipient, target)
                    result.handed_over += 1
            except Problem as problem:
                result.deferred.append(f"{name} to <{recipient.address}> is deferred: {problem}")
                self.deferred_at[name], deferred = time.monotonic(), True
                continue
            except Undeliverable as refusal:
                reports = result.closed if isinstance(refusal, AccountClosed) else result.refused
                reports.append(self.kept.refuse(queue, name, kind, recipient.address, str(refusal)))
            self.finished_deliveries.add(key)
        if kind == "delivered" and not live_path and not deferred:
            self.finished_messages.add((queue, name))

    def run(self, directory: Directory, store: Store, seconds: float = math.inf) -> Result:
        """Replay what has not been replayed yet, for about so many seconds."""
        result, live = Result(), queue_file.waiting(self.settings.postfix)
        self.exemptions = Exemptions(self.settings, self.request.first_loss_at)
        # Each node begins with its own queue, so that two seldom work on the same message.
        copies = sorted(
            self._copies(), key=lambda copy: (self.deferred_at.get(copy[2], 0), copy[1] != self.own_queue, copy[2])
        )
        deadline = time.monotonic() + seconds
        for kind, queue, name in copies:
            if time.monotonic() > deadline and (result.handed_over or result.deferred):
                result.unfinished = True
                break
            try:
                live_path = live.get(name) if queue == self.own_queue else None
                self._replay((kind, queue, name), live_path, directory, store, result)
            except FileNotFoundError:
                result.unfinished = True  # it has moved on
            except Torn as torn:
                # Among "copies" it is still being received, or its sender never got an OK.
                if kind != "copies":
                    print(f"<4>the copy of {name} here is damaged ({torn}); only another can be replayed", flush=True)
                    self.finished_messages.add((queue, name))
            except Exception as error:  # one message must not block the others
                result.deferred.append(f"{name} is deferred: {error!r}")
        return result

    def is_settled(self, began: float) -> bool:
        """Whether a pass that began at this time sees every delivery of the request."""
        return began > self.request.until + SETTLE_SECONDS
