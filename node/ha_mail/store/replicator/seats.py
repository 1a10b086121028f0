"""Runs the election for every seat, and carries out its results: gates, sessions, VRRP weights, replay requests.

The loop never touches the mail disk, so a node whose disk hangs still gives up its seats.
"""

from __future__ import annotations

import contextlib
import dataclasses
import math
import os
import threading
import time
from typing import NamedTuple

from ha_mail import daemon, files, log
from ha_mail.store.replicator import election, membership, sessions, stale
from ha_mail.store.replicator.election import NO_EPOCH, RECEIVING, SENDING, SERVING, Inputs, Role, Standing, State, View
from ha_mail.store.replicator.membership import Member
from ha_mail.store.replicator.primary import Primary
from ha_mail.store.replicator.seat_store import SeatStore

TICK_SECONDS, IDLE_TICK_SECONDS, ANNOUNCE_SECONDS, SAVE_SECONDS = 0.05, 0.3, 1, 30
# keepalived and its checks need time after a boot, during which the node must not count as unhealthy.
STARTUP_SECONDS = 30
FORCE_SECONDS = 30
# While this file of role mail_store exists deliveries are deferred, so a replica with space should take over.
DISK_FULL, DISK_FULL_WEIGHT = "/run/ha-mail-disk-full", -100
# Beside the weights. While it says 1, vrrp-checker fails no other seat back.
ELECTING = ".electing"


class Contact(NamedTuple):
    """What the membership says in one tick, for all seats."""

    informed_at: float  # read first, so that the reports are at least as new
    delay_seconds: float
    heard: dict[str, Member]
    silent: frozenset[str]
    witnessed_at: float


def read_vrrp(directory: str, seat: str) -> tuple[str, float]:
    """keepalived's state for a seat, and since when it is MASTER or else 0 (vrrp-notify of role keepalived)."""
    try:
        state, _priority, since = files.read_word(f"{directory}/{seat}").split()
        return state, float(since) if state == "MASTER" else 0.0
    except (OSError, ValueError):
        return "", 0.0


def _changed_ns(directory: str) -> int:
    try:
        return os.stat(directory).st_mtime_ns
    except FileNotFoundError:
        return 0


def set_weight(directory: str, seat: str, weight: int) -> None:
    """Write keepalived's track file."""
    if files.read_word(f"{directory}/{seat}") != str(weight):
        files.replace(f"{directory}/{seat}", f"{weight}\n")


class Seats:
    """The only writer of the seat table."""

    def __init__(self, primary: Primary, mark: str, secret: str) -> None:
        """:param secret: what the hook has to present"""
        self.settings, self.table, self.membership = primary.settings, primary.table, primary.membership
        self.site, self.links = primary.site, primary.links
        self._sessions, self._replays, self._session_ended = primary.sessions, primary.replays, primary.session_ended
        self._secret, self._instance = secret, os.urandom(6).hex()
        self.store = SeatStore(self.settings, mark)
        self.stale = stale.StaleCopies(self.settings.root, mark)
        self.table.states = {seat: self._resume(seat, state) for seat, state in self.store.load().items()}
        self.changed, self._save_now = threading.Condition(), threading.Event()
        self.forced_until: dict[str, float] = {}
        # Promoted for a restore, which asks for the replay when the mailboxes are back.
        self.awaiting_restore: set[str] = set()
        self.connected, self._steady = True, False
        self._admitting = {seat for seat, state in self.table.states.items() if self._admits(state)}
        self._stored: dict[str, State] = {}
        self._report_number, self._shape = 0, object()
        self._vrrp: dict[str, tuple[str, float]] = {}
        self._contact = Contact(math.inf, 0, {}, frozenset(), membership.NEVER)
        self._booted_at = membership.NEVER
        with contextlib.suppress(FileNotFoundError):
            self._booted_at = time.monotonic() - (time.time() - os.stat(f"{self.settings.run}/booted").st_mtime)

    def _admits(self, state: State) -> bool:
        """During a switch of sites a primary sends its last changes, and has no sessions."""
        return state.role in SERVING and self.site.is_open

    def _resume(self, seat: str, state: State) -> State:
        """A restart of this service alone ends no session and moves no address."""
        with contextlib.suppress(ValueError):
            state = dataclasses.replace(state, weight=int(files.read_word(f"{self.settings.copies}/{seat}")))
        gate = self._sessions.gate(seat)
        if gate and state.own and state.filled and gate[1] == read_vrrp(self.settings.vrrp, seat)[1]:
            return dataclasses.replace(
                state,
                role=Role.SUSPECT,
                term=gate[0],
                master_since=gate[1],
                intact=True,
                role_since=time.monotonic(),
                suspect_since=time.monotonic(),
                complete_until=time.time(),
            )
        return state

    def _is_alone(self, seat: str, state: State, now: float) -> bool:
        """Whether this node is a suspect, and the other site knows neither a neighbour of it nor a later primary."""
        if self.connected or state.role is not Role.SUSPECT or not self.membership.far_witness.is_alone(now):
            return False
        members = self.membership.members
        epochs = [theirs.epoch for name in self.settings.far if (theirs := members[name].states.get(seat))]
        return bool(epochs) and max(epochs) <= state.epoch

    def _follow_far_witness(self, now: float) -> None:
        states = self.table.states
        alone = frozenset(seat for seat, state in states.items() if self._is_alone(seat, state, now))
        for seat in alone - self.table.alone:
            log.notice(f"{seat}: the other site hears no other mail server of this one, so syncs to it resume")
            # The other holder may have served for a moment, and the far copy is about to count as complete.
            self._request_replay(f"{int(time.time() * 1000)}.{self.settings.node}", seat, states[seat])
        self.table.alone = alone

    def _request_replay(self, name: str, seat: str, state: State) -> None:
        # Each node dates its copies by its own clock, which is behind after a virtual machine was paused.
        clocks = self.membership.clocks()
        self._replays.add(name, seat, state.complete_until - (max(clocks) - min(clocks)), until=max(clocks))

    def inputs(self, seat: str, now: float) -> Inputs:
        """What this node knows about a seat."""
        settings, links = self.settings, self.links
        holders, (vrrp, master_since) = tuple(settings.seats[seat]), self._vrrp.get(seat, ("", 0.0))
        contact, views, site = self._contact, {}, self.site
        # A replica keeps its timeouts, or it would be slower to take over from a primary that has died.
        delay_seconds = 0 if self.table.states[seat].role in RECEIVING else contact.delay_seconds
        timeout_seconds = membership.SILENCE_SECONDS + delay_seconds
        for name, member in contact.heard.items():
            if now - member.heard_at >= timeout_seconds:
                continue
            if (state := member.states.get(seat)) and (not member.far or site.standing is Standing.FOLLOWING):
                instance, complete_until = member.report["copies"].get(seat, {}).get(settings.node, ("", 0))
                direct = member.is_direct(now, timeout_seconds)
                views[name] = View(
                    state,
                    direct,
                    member.asked_at,
                    direct and instance == self._instance,
                    complete_until if instance == self._instance else 0,
                )
        sending = self.table.states[seat].role in SENDING
        in_sync = frozenset(name for name, link in links.items() if sending and link.is_in_sync(seat))
        closed = self.table.states[seat].role is Role.CLOSING and seat not in self.table.draining
        return Inputs(
            node=settings.node,
            holders=holders,
            now=now,
            wall=time.time(),
            views=views,
            silent=contact.silent.intersection(holders),
            master_since=master_since,
            healthy=vrrp in ("MASTER", "BACKUP") or now - self._booted_at < STARTUP_SECONDS,
            connected=self.connected,
            witnessed_at=contact.witnessed_at,
            informed_at=contact.informed_at,
            delay_seconds=delay_seconds,
            booting=now - self._booted_at < settings.boot_wait_seconds
            and not self.membership.lost.includes_all(name for name in holders if name != settings.node),
            keeper=settings.node in settings.keepers(seat),
            stored_epoch=self._stored[seat].epoch if seat in self._stored else NO_EPOCH,
            in_sync=in_sync,
            flushed=frozenset(name for name in in_sync if closed and links[name].is_idle(seat)),
            synced_at=max((links[name].synced_at(seat) for name in holders if name in links), default=membership.NEVER),
            incomplete=closed and any(links[name].has_bad_mailbox(seat) for name in in_sync & set(holders)),
            forced=now < self.forced_until.get(seat, 0) and site.standing is Standing.LEADING,
            standing=site.standing,
            site_epoch=site.epoch,
        )

    def start(self) -> None:
        """Close what an earlier process left open, and publish the first report."""
        for seat in self.table.states.keys() - self._admitting:
            self._close_gate(seat)
        self._publish()

    def run(self, stopping: threading.Event) -> None:
        """Until the service stops."""
        last, ticked, announced, vrrp_changed_ns = time.monotonic(), 0.0, 0.0, 0
        watchdog = daemon.Watchdog()
        while not stopping.is_set():
            woken = self.table.wake.is_set()
            self.table.wake.clear()
            now = time.monotonic()
            if now - last > membership.SILENCE_SECONDS:
                log.warning(f"this process did not run for {now - last:.1f} s")
            self.membership.note_delay(now, now - last)
            last = now
            # Before the tick, which would otherwise confirm copies that lack unreported changes.
            if now - announced >= ANNOUNCE_SECONDS or self._sessions.is_stale():
                announced = now
                self._announce(now)
            vrrp_before, vrrp_changed_ns = vrrp_changed_ns, _changed_ns(self.settings.vrrp)
            # File times are coarse, so a recent one may hide a further change.
            moving = vrrp_before != vrrp_changed_ns or time.time_ns() - vrrp_changed_ns < 200_000_000
            if woken or moving or now - ticked >= IDLE_TICK_SECONDS or not self._steady:
                ticked = now
                # keepalived's files are replaced by renaming, which changes the time of their directory.
                if woken or moving or not self._steady:
                    self._vrrp = {seat: read_vrrp(self.settings.vrrp, seat) for seat in self.table.states}
                self._tick(now)
            watchdog.feed()
            self.table.wake.wait(TICK_SECONDS)

    def _announce(self, now: float) -> None:
        if not self._sessions.announce(self.settings.port, self._secret, self.settings.sync_timeout_seconds):
            self.table.report_gaps += 1
            for link in self.links.values():
                link.update(now)

    def heard(self, member: Member) -> None:
        """Most heartbeats change nothing, and can wait for the next tick."""
        if not self._steady or any(
            theirs.epoch != state.epoch
            or (
                state.role is Role.PRIMARY
                and seat not in self.links[member.name].ready
                and member.name in self.membership.keepers(seat)
            )
            for seat, state in self.table.states.items()
            if (theirs := member.states.get(seat))
        ):
            self.table.wake.set()

    def _is_steady(self) -> bool:
        """Whether no election or handover is under way here."""
        elects = self.site.standing is Standing.LEADING
        return all(
            state.role is Role.PRIMARY or (state.role is Role.REPLICA and not (elects and state.master_since))
            for state in self.table.states.values()
        )

    def _tick(self, now: float) -> None:
        self.site.refresh()
        was_connected, self.connected = self.connected, self.membership.is_connected(now)
        if self.connected and not was_connected:
            with self.changed:
                self.changed.notify_all()
        nodes, delay_seconds = self.membership, self.membership.delay_seconds(now)
        self._contact = Contact(
            nodes.informed_at, delay_seconds, nodes.heard(now, delay_seconds), nodes.silent(now), nodes.witnessed_at()
        )
        before = self.table.states
        after = {seat: election.step(state, self.inputs(seat, now)) for seat, state in before.items()}
        for seat, state in after.items():
            if seat in self._admitting and not self._admits(state):
                self.table.draining.add(seat)
        # serve_empty removes its seat as soon as it sees the new state.
        awaiting_restore = self.awaiting_restore.copy()
        for seat in awaiting_restore:
            if after[seat].own and after[seat].epoch != before[seat].epoch:
                # Earlier mail is left to the restore, also if a stall or a reboot begins another epoch at once.
                after[seat] = election.replace(after[seat], complete_until=time.time())
        self.table.states = after
        if self._is_steady() != self._steady:
            self._steady = not self._steady
            files.replace(f"{self.settings.copies}/{ELECTING}", f"{int(not self._steady)}\n")
        for seat, state in after.items():
            self._carry_out(seat, before[seat], state, seat in awaiting_restore)
        self._follow_far_witness(now)
        for link in self.links.values():
            link.update(now)
        if self.site.standing is Standing.FOLLOWING:
            self.stale.follow(self._contact.heard.values(), after, self.settings.node, self._instance)
        self._publish()

    def _carry_out(self, seat: str, old: State, new: State, awaits_restore: bool) -> None:
        if seat in self._admitting and not self._admits(new):
            self._admitting.discard(seat)
            self._close_gate(seat)
        elif self._admits(new) and seat not in self._admitting:
            self._admitting.add(seat)
            self._sessions.set_gate(seat, (new.term, new.master_since))
            self.forced_until.pop(seat, None)
        unplanned = new.floor != old.floor or old.role is Role.SUSPECT
        if new.own and new.epoch != old.epoch and unplanned and old.epoch != NO_EPOCH and not awaits_restore:
            self._request_replay(f"{new.epoch[0]}.{new.epoch[1]}", seat, old)
        if (new.epoch, new.filled, new.promotions) != (old.epoch, old.filled, old.promotions):
            self._save_now.set()
        tracked = self.settings.node in self.settings.seats[seat] or self._vrrp[seat][0]
        if tracked and (new.weight != old.weight or not self._report_number % 5):
            full = new.weight == election.READY and os.path.exists(DISK_FULL)
            set_weight(self.settings.copies, seat, DISK_FULL_WEIGHT if full else new.weight)
        if new.refused and new.refused != old.refused:
            log.warning(f"{seat} is not served here: {new.refused}")
        if new.role is not old.role:
            if new.role is Role.PRIMARY and old.role is Role.STARTING:
                how = "an unplanned promotion" if new.floor == new.term else "a handover"
                log.notice(f"{seat}: primary after {how}, epoch {new.epoch[0]}")
            elif new.role not in (Role.PROMOTING, Role.STARTING):
                log.notice(f"{seat}: {new.role}" + (f", handed over to {new.successor}" if new.successor else ""))
            self.table.wake.set()
            with self.changed:
                self.changed.notify_all()

    def _close_gate(self, seat: str) -> None:
        self.table.draining.add(seat)
        self._sessions.set_gate(seat, None)
        running = [session for session in self._sessions.running() if session.seat == seat]

        def drain() -> None:
            while not sessions.end(running, 10):
                log.warning(f"{seat}: sessions do not end; does the mail disk hang?")
            for mailbox, its_seat in {*((one.mailbox, seat) for one in running), *self._sessions.take_ended()}:
                self._session_ended(mailbox, its_seat)
            self.table.draining.discard(seat)
            self.table.wake.set()

        daemon.spawn(drain)

    def _publish(self) -> None:
        self._report_number += 1
        copies = {
            seat: {name: copy for name, link in self.links.items() if (copy := link.confirmation(seat))}
            for seat, state in self.table.states.items()
            if self.table.may_send(seat, state, far=True)
        }
        shape = (
            [
                (state.role, state.epoch, state.filled, state.master_since, list(copies.get(seat, ())))
                for seat, state in self.table.states.items()
            ],
            self._replays.digest,
        )
        urgent, self._shape = shape != self._shape, shape
        self.membership.publish(
            {
                "instance": self._instance,
                "number": self._report_number,
                "time": time.time(),
                "replays": self._replays.digest,
                "seats": {seat: membership.encode(state) for seat, state in self.table.states.items()},
                "copies": copies,
                **self.site.report(),
                **stale.report(self.links.values()),
            },
            urgent,
        )

    def save(self, stopping: threading.Event) -> None:
        """Store the state when it changes, and stop the service if the mail disk is another one."""
        saved_at, failing = membership.NEVER, False
        while True:
            requested = self._save_now.wait(1) or failing
            self._save_now.clear()
            if stopping.is_set():
                return
            try:
                if files.read_word(self.settings.mark) != self.store.mark:
                    log.error(f"{self.settings.mark} has changed, so the mail disk is another one; restarting")
                    for seat in self.table.states:
                        self._sessions.set_gate(seat, None)
                    stopping.set()  # systemd starts it again
                    return
                if requested or time.monotonic() - saved_at > SAVE_SECONDS:
                    states = self.table.states
                    # Before a later complete_until is stored, or a crash would forget what this copy lacks.
                    with contextlib.suppress(OSError):
                        self._replays.save()
                    self.store.save(states)
                    self._stored, saved_at = states, time.monotonic()
                    self.table.wake.set()
                    if requested:
                        self.store.save_epochs(states)
                    self.stale.save()
                failing = False
            except OSError as error:
                if not failing:
                    log.error(f"the state of the seats cannot be stored: {error}")
                failing = True

    def wait_until_serving(self, seat: str, timeout_seconds: float) -> bool:
        """For a session that arrives with the address, a moment before the promotion."""
        with self.changed:
            return self.changed.wait_for(lambda: self._admits(self.table.states[seat]), timeout_seconds)

    def unflushed(self, seat: str) -> list[str] | None:
        """The bad mailboxes, if this primary has no session and the other site has every other change; else None."""
        links = [self.links[name] for name in self.membership.keepers(seat) if name in self.settings.far]
        is_flushed = (
            self.table.states[seat].role is Role.PRIMARY
            and seat not in self._admitting | self.table.draining
            and bool(links)
            and all(link.is_in_sync(seat) and link.is_idle(seat) for link in links)
        )
        if not is_flushed:
            return None
        # From the queue, because a mailbox may have become bad since the last tick.
        jobs = [(link, job) for link in links for job in link.queue.jobs() if job.seat == seat]
        return sorted({job.mailbox for link, job in jobs if job.mailbox in link.bad})
