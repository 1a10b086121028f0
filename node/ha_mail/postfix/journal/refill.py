"""Repeats deliveries that the serving copy of a seat may lack after an unplanned promotion.

Every node replays all the copies that it has, so a refill depends on no other node. Dovecot drops what the mailbox has
or had, and lets only one node at a time store a delivery (delivered-already of role dovecot).

A refill is complete when each message that this node knew at its first pass is replayed, or known not to have reached
the former primary. That primary may still have acknowledged later mail in the seconds after the promotion, and nothing
proves that it did not, so one more pass follows when the request has settled.
"""

from __future__ import annotations

import contextlib
import dataclasses
import math
import os
import time
from collections.abc import Callable, Iterable, Iterator

from ha_mail import Problem, files
from ha_mail.postfix.journal import queue_file, waiting_mail
from ha_mail.postfix.journal.directory import AccountClosed, Directory, Target, Undeliverable
from ha_mail.postfix.journal.exemptions import Exemptions
from ha_mail.postfix.journal.kept import HELD, STORED, Kept
from ha_mail.postfix.journal.peers import Away, Peer, Refused
from ha_mail.postfix.journal.postfix_log import was_delivered
from ha_mail.postfix.journal.queue_file import Message, Recipient, Torn
from ha_mail.postfix.journal.replay import REFUSED
from ha_mail.postfix.journal.replay_requests import Request
from ha_mail.postfix.journal.settings import Settings

# Within this time after the end of a request, the former primary has finished its last delivery.
SETTLE_SECONDS = 30
# Within this time a node of an earlier release, which cannot be asked, has reported what left its queue.
REPORT_SECONDS = 15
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
    # {queue: messages that may have reached the former primary}. Their node has to tell, or its queue be replayed.
    awaited: dict[str, set[str]] = dataclasses.field(default_factory=dict)

    @property
    def is_complete(self) -> bool:
        """Whether the pass left nothing to do."""
        return not (self.deferred or self.unfinished or self.awaited)


class Refill:
    """The work on one request. Progress is kept in memory only, because repeating a delivery is harmless."""

    def __init__(self, settings: Settings, request: Request, peers: Iterable[Peer] = ()) -> None:
        self.settings, self.request, self.kept, self.own_queue = settings, request, Kept.of(settings), settings.queue
        self.finished_messages: set[tuple[str, str]] = set()
        self.finished_deliveries: set[tuple[str, str, str]] = set()
        self.peers = {peer.member.name: peer for peer in peers}
        # The administrator has ended the retries: what fails once more is refused.
        self.is_given_up = False
        self.last_result = Result()
        # (queue, name) of the messages that were waiting at the first pass, and of the copies that got a new date.
        self.first_waiting: set[tuple[str, str]] | None = None
        self.touched: set[tuple[str, str]] = set()
        self.has_settled = False
        # {(queue, name): the recipients that were done when no delivery to the former primary was possible any more}
        self.reported: dict[tuple[str, str], set[str]] = {}
        # {queue: when its node was last heard, as of the start or of the last question to it}
        self.heard = {queue: self.kept.last_heard(queue) for queue in self.kept.queues()}
        # Deferred messages go last, so that they cannot use up the time of every pass.
        self.deferred_at: dict[str, float] = {}
        # Of nodes of an earlier release: {queue: when it was first heard after the request had settled}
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

    def _ask_peers(self) -> None:
        """Ask about the awaited messages. Only nodes that were heard meanwhile, because a dead one costs a timeout."""
        for queue, names in self.last_result.awaited.items():
            peer, heard = self.peers.get(queue.rpartition(".")[0]), self.kept.last_heard(queue)
            if not peer or heard == self.heard.get(queue, 0):
                continue
            self.heard[queue] = heard
            try:
                for name, state in waiting_mail.ask(peer, queue, names).items():
                    if state["is_idle"] or self.has_settled:
                        self.reported[queue, name] = set(state["done"])
            except Away:
                continue
            except Refused:
                if self.is_settled(heard) and heard >= self.first_heard.setdefault(queue, heard) + REPORT_SECONDS:
                    self.reported.update({(queue, name): set() for name in names})

    def _must_wait_for(self, queue: str, name: str) -> bool:
        """Later mail is left to the last pass, or a busy site would complete no request before its end."""
        return self.has_settled or (queue, name) in (self.first_waiting or ())

    def _is_undecided(self, kind: str, queue: str, name: str, live_path: str | None) -> bool:
        """Whether a recipient that is pending as far as this node knows may have reached the former primary."""
        if not self._must_wait_for(queue, name) or (queue, name) in self.reported:
            return False
        if live_path:
            if waiting_mail.is_idle(self.settings.postfix, live_path):
                self.reported[queue, name] = set()
                return False
            return not self.has_settled
        # For a far queue that is up to its neighbours, or to the replay after a promotion.
        return kind == "copies" and not self.settings.is_far(queue)

    def _is_arriving(self, name: str) -> bool:
        with contextlib.suppress(FileNotFoundError):
            return not os.stat(f"{self.settings.postfix}/incoming/{name}").st_mode & queue_file.COMPLETE
        return False

    def _recipients(
        self, copy: tuple[str, str, str], message: Message, live_path: str | None
    ) -> list[Recipient] | None:
        """The recipients that Postfix will not deliver itself; None if that is not known yet.

        The others get no replay, because Postfix's first attempt is not checked for an earlier delivery.
        """
        kind, queue, name = copy
        if live_path:
            with open(live_path, "rb") as file:
                return [recipient for recipient in queue_file.envelope(file.fileno()).recipients if recipient.done]
        if kind == "accepted":
            return [] if self._is_arriving(name) else None
        if kind == "delivered":
            return list(message.recipients)
        # The replay of a lost queue may have reached only some recipients so far.
        done = {address for address, what in self.kept.outcome(queue, name).items() if what == STORED}
        done.update(self.reported.get((queue, name), ()))
        return [recipient for recipient in message.recipients if recipient.done or recipient.address in done]

    def _touch(self, queue: str, name: str, kind: str) -> None:
        """A promoted copy claims to be complete until now, so the next request covers only what has a new date."""
        self.touched.add((queue, name))
        for place in dict.fromkeys((kind, "delivered")):
            with contextlib.suppress(FileNotFoundError):
                os.utime(self.kept.path(queue, name, place))
                return

    def _sync(self) -> None:
        """Make the new dates survive a power cut, as the record of the request's end does."""
        while self.touched:
            queue, name = self.touched.pop()
            with contextlib.suppress(FileNotFoundError):
                files.sync(self.kept.path(queue, name, "delivered"))

    def _fail(self, copy: tuple[str, str, str], address: str, reason: str, result: Result) -> None:
        kind, queue, name = copy
        if self.is_given_up:
            result.refused.append(self.kept.refuse(queue, name, kind, address, f"its replay was given up ({reason})"))
            self.finished_deliveries.add((queue, name, address))
        else:
            result.deferred.append(f"{name} to <{address}> is deferred: {reason}")
            self.deferred_at[name] = time.monotonic()

    def _await(self, copy: tuple[str, str, str], addresses: set[str], live_path: str | None, result: Result) -> None:
        """Keep the request open for those of these pending recipients whose fate is not known."""
        kind, queue, name = copy
        pending = sorted(address for address in addresses if (queue, name, address) not in self.finished_deliveries)
        if not pending or not self._is_undecided(kind, queue, name, live_path):
            return
        if not self.is_given_up:
            result.awaited.setdefault(queue, set()).add(name)
        elif not live_path:
            for address in pending:
                self._fail(copy, address, "its node has not reported whether it was delivered", result)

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
        recipients = self._recipients(copy, envelope, live_path)
        if recipients is None:
            result.unfinished |= self._must_wait_for(queue, name)
            return
        self._await(copy, ours - {one.address for one in recipients}, live_path, result)
        exclusions, replayed = self.kept.exclusions(queue, name), self.kept.outcome(queue, name)
        message, deferred_before = None, len(result.deferred)
        skip_probes = time.time() - envelope.arrived > PROBE_LIFETIME_SECONDS
        for recipient in recipients:
            key = (queue, name, recipient.address)
            if (
                recipient.address not in ours
                or key in self.finished_deliveries
                or not was_delivered(exclusions, recipient.address)
                or replayed.get(recipient.address) in (REFUSED, HELD)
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
                ):
                    message = message or queue_file.parse(self.kept.read(queue, name, kind))
                    # This is a new delivery, which a later request has to cover. The others keep their time.
                    if delivered_at <= self.exemptions.latest:
                        times = {one.address: delivered_at for one in recipients} | times
                    if times:
                        times[recipient.address] = time.time()
                        self.kept.note_delivery_times(queue, name, times)
                    # Before, in case this process dies; and after, because a delivery can take a minute.
                    self._touch(queue, name, kind)
                    store(name, message, recipient, target)
                    self._touch(queue, name, kind)
                    result.handed_over += 1
            except Problem as problem:
                self._fail(copy, recipient.address, str(problem), result)
                continue
            except Undeliverable as refusal:
                reports = result.closed if isinstance(refusal, AccountClosed) else result.refused
                reports.append(self.kept.refuse(queue, name, kind, recipient.address, str(refusal)))
            self.finished_deliveries.add(key)
        if kind == "delivered" and not live_path and len(result.deferred) == deferred_before:
            self.finished_messages.add((queue, name))

    def run(self, directory: Directory, store: Store, seconds: float = math.inf) -> Result:
        """Replay what has not been replayed yet, for about so many seconds."""
        self.has_settled = self.is_settled(time.time())
        self._ask_peers()
        result, live = Result(), queue_file.waiting(self.settings.postfix)
        self.exemptions = Exemptions(self.settings, self.request.first_loss_at)
        # Each node begins with its own queue, so that two seldom work on the same message.
        copies = sorted(
            self._copies(), key=lambda copy: (self.deferred_at.get(copy[2], 0), copy[1] != self.own_queue, copy[2])
        )
        if self.first_waiting is None:
            self.first_waiting = {(queue, name) for kind, queue, name in copies if kind != "delivered"}
        deadline = time.monotonic() + seconds
        for kind, queue, name in copies:
            if time.monotonic() > deadline and (result.handed_over or result.deferred):
                result.unfinished = True
                break
            try:
                live_path = live.get(name) if queue == self.own_queue else None
                self._replay((kind, queue, name), live_path, directory, store, result)
            except FileNotFoundError:
                result.unfinished |= self._must_wait_for(queue, name)  # it has moved on
            except Torn as torn:
                # Among "copies" it is still being received, or its sender never got an OK.
                if kind != "copies" and not self._is_arriving(name):
                    print(f"<4>the copy of {name} here is damaged ({torn}); only another can be replayed", flush=True)
                    self.finished_messages.add((queue, name))
            except Exception as error:  # one message must not block the others
                self._fail((kind, queue, name), "*", repr(error), result)
        self._sync()
        self.last_result = result
        return result

    def is_settled(self, began: float) -> bool:
        """Whether a pass that began at this time sees every delivery of the request."""
        return began > self.request.until + SETTLE_SECONDS
