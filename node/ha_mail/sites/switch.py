"""`site switch`: makes a site the active one. It works on any node of either site, and continues after any kill."""

from __future__ import annotations

import contextlib
import dataclasses
import time
from collections.abc import Callable

from ha_mail import Problem
from ha_mail.etcd import EtcdError
from ha_mail.site import Mode
from ha_mail.sites import rules
from ha_mail.sites.api import Nodes
from ha_mail.sites.record import Phase, Record, Step
from ha_mail.sites.settings import Settings, Site
from ha_mail.sites.store import Snapshot, Store

POLL_SECONDS, READY_SECONDS = 0.2, 5.0
CLOSE_SECONDS, DRAIN_SECONDS, OPEN_SECONDS, FINISH_SECONDS = 10.0, 10.0, 120.0, 120.0
# A planned switch begins only with copies that can be equal within DRAIN_SECONDS.
PLANNED_LAG_SECONDS = 10.0
# A forced epoch has to be above the one that the unreachable site may have taken.
FORCED_EPOCH_STEP = 2
CHANGED = "the record was changed by another command or by a takeover. Run this again."


class Unconfirmed(Problem):
    """The switch cannot be a planned one, and needs the operator's word."""

    def __init__(self, message: str, site_is_silent: bool) -> None:
        super().__init__(message)
        self.site_is_silent = site_is_silent


@dataclasses.dataclass(frozen=True)
class Options:
    """Of the command line."""

    check: bool = False
    confirmed: bool = False  # the old site's silent nodes are off, and the loss is accepted
    force: bool = False  # the same, also for a site that is not the standby
    prepare: bool = False  # stop before the old site has to be off


def wait_for(pending: Callable[[], list[str]], seconds: float) -> list[str]:
    """Until nothing is pending; what still is after so long."""
    deadline = time.monotonic() + seconds
    while (left := pending()) and time.monotonic() < deadline:
        time.sleep(POLL_SECONDS)
    return left


class Switch:
    """One run. `changed` says whether it changed anything, or would."""

    def __init__(self, settings: Settings, target: str, options: Options, show: Callable[[str], None]) -> None:
        self.settings, self.options, self.show, self.changed = settings, options, show, False
        self.new = settings.site(target)
        self.old = settings.opposite(self.new)
        self.nodes = Nodes(settings)
        self.store = self._store(self.new)

    def _store(self, site: Site) -> Store:
        return Store.of_witness(self.settings) if self.settings.witness else Store.of_site(self.settings, site)

    def _read(self) -> tuple[Snapshot, Record]:
        seen = self.store.try_read()
        if not seen or not seen.record:
            where = "the etcd with the witness" if self.settings.witness else f"the etcd of {self.new.name}"
            raise Problem(
                f"{where} has no {'record' if seen else 'quorum'}, expected one. See docs/disaster-recovery.md."
            )
        return seen, seen.record

    def _write(self, before: Record, after: Record, store: Store | None = None) -> None:
        """An answer may be lost, so the record is read again."""
        store, self.changed = store or self.store, True
        for _attempt in range(3):
            seen = store.read()
            if seen.record != before:
                break
            with contextlib.suppress(EtcdError):
                store.advance(seen, after)
        found = store.read().record
        if not found or (found.epoch, found.site) != (after.epoch, after.site) or found.order < after.order:
            raise Problem(CHANGED)

    def _cancel(self, record: Record, store: Store) -> None:
        self._write(record, dataclasses.replace(record, epoch=record.epoch + 1, phase=Phase.ACTIVE), store)

    def _reopen(self, record: Record, statuses: rules.Statuses) -> Record:
        """The record names the target already."""
        store = self._store(self.old)
        other = store.try_read() if rules.of_site(self.old, statuses) or self.settings.witness else None
        theirs = other.record if other else None
        if theirs and theirs.epoch > record.epoch:
            raise Problem(CHANGED)
        if theirs and theirs.phase is Phase.CLOSING and theirs.epoch == record.epoch:
            self.show(f"An unfinished switch away from {self.new.name} is cancelled.")
            self.changed = True
            if not self.options.check:
                self._cancel(theirs, store)
            return dataclasses.replace(record, epoch=record.epoch + 1)
        modes = {one["mode"] for one in rules.of_site(self.new, statuses)}
        if record.phase is Phase.ACTIVE and not theirs and modes and modes <= {Mode.CLOSED, Mode.CLOSING}:
            if not self.options.force:
                raise Problem(
                    f"{self.new.name} stays closed, because {self.old.name} does not answer and may have taken over. "
                    f"If it is off and stays off, add -e force=true -e confirm={self.old.name}. Nothing was changed."
                )
            forced = Record(record.epoch + FORCED_EPOCH_STEP, self.new.name, Phase.PROMOTING, planned=False)
            self.show(f"{self.new.name} is forced open. Anything that only {self.old.name} has is missing.")
            self.changed = True
            if not self.options.check:
                self._write(record, forced)
            return forced
        return record

    def _check_target(self, record: Record, statuses: rules.Statuses) -> None:
        witnessed = bool(self.settings.witness)
        if mixed := [name for name, one in statuses.items() if (one["quorum"] is not None) != witnessed]:
            raise Problem(f"{', '.join(mixed)} and this node disagree on mail_witness. Run mail.ha.site at both sites.")
        reasons = [] if record.standby else [f"it has not been filled since epoch {record.epoch} began"]
        reasons += rules.unready(self.new, self.old, statuses)
        joined = Store.of_site(self.settings, self.new).read().joined
        copying = joined is not None and joined.step is Step.COPYING
        if copying or (reasons and not self.options.force):
            raise Problem(
                f"{self.new.name} is not ready: {'; '.join(reasons) or 'its database is being copied'}. "
                f"Run mail.ha.rejoin_site -e site={self.new.name}. Nothing was changed."
            )

    def _why_unplanned(self, record: Record, statuses: rules.Statuses) -> str:
        if silent := rules.silent(self.old, statuses) + rules.silent(self.new, statuses):
            return f"no answer from {', '.join(silent)}"
        if record.phase is not Phase.ACTIVE:
            return ""
        now = min(one["at"] for one in rules.of_site(self.old, statuses))
        stale = rules.behind(self.new, self.old, statuses, now - PLANNED_LAG_SECONDS)
        return f"{self.new.name} lags for {', '.join(stale)}" if stale else ""

    def _close(self, closing: Record, answering: list[str], accepted: bool) -> bool:
        """Close the old site, and return whether the new one has everything."""
        closing_since = time.monotonic()
        results = self.nodes.attempt(answering, "close", CLOSE_SECONDS, epoch=closing.epoch)
        if failures := [str(result) for result in results.values() if isinstance(result, BaseException)]:
            # The operator's word covers only the nodes that were silent.
            self._cancel(closing, self.store)
            raise Problem(f"{self.old.name} could not be closed, and stays active. {' '.join(failures)}")
        left, complete = ["everything"], len(answering) == len(self.old.nodes)
        if answering:
            self.show(f"Closed: {', '.join(answering)}.")
            asked = list(self.nodes.statuses(self.new.nodes)) + answering
            left = wait_for(lambda: rules.undrained(self.old, self.new, self.nodes.statuses(asked)), DRAIN_SECONDS)
        if left and not accepted:
            self._cancel(closing, self.store)
            raise Problem(
                f"{self.new.name} did not get {', '.join(left)} within {DRAIN_SECONDS:g} s, so {self.old.name} stays "
                f"active. Look at \"replicator status\" there, or accept the loss with -e confirm={self.old.name}."
            )
        if self.settings.witness and not complete:
            self.show(f"Waiting {self.settings.takeover_seconds} s, until the gates of the silent nodes have closed.")
            time.sleep(max(0, closing_since + self.settings.takeover_seconds - time.monotonic()))
        return complete and not left

    def _take(self, record: Record, statuses: rules.Statuses) -> Record | None:
        """The record names the other site. Returns the new one, unless the options end the run earlier."""
        options, accepted = self.options, self.options.confirmed or self.options.force
        self._check_target(record, statuses)
        answering = [name for name in self.old.nodes if name in statuses]
        if reason := self._why_unplanned(record, statuses):
            self.show(f"This is no planned switch: {reason}.")
            for line in rules.losses(self.new, self.old, statuses, time.time()):
                self.show(line)
        else:
            self.show(f"Planned switch from {self.old.name} to {self.new.name}: nothing is lost.")
        if options.check:
            self.changed = True
            return None
        if reason and not accepted and not options.prepare:
            raise Unconfirmed(
                f"Nothing was changed. If every node of {self.old.name} that does not answer is powered off and stays "
                f"off, and you accept the loss, add -e confirm={self.old.name}.",
                site_is_silent=not answering,
            )
        closing = dataclasses.replace(record, phase=Phase.CLOSING)
        if record != closing:
            self._write(record, closing)
        if options.prepare:
            return None
        planned = self._close(closing, answering, accepted)
        step = FORCED_EPOCH_STEP if options.force else 1
        promoting = Record(record.epoch + step, self.new.name, Phase.PROMOTING, planned=planned)
        self._write(closing, promoting)
        return promoting

    def _finish(self, record: Record) -> None:
        """The daemons do the rest, also if this command dies."""
        asked = list(self.nodes.statuses(self.new.nodes)) or self.new.nodes

        def current() -> dict[str, rules.Status]:
            return {name: one for name, one in self.nodes.statuses(asked).items() if one["epoch"] >= record.epoch}

        if closed := wait_for(lambda: rules.unserved(self.new, current()), OPEN_SECONDS):
            raise Problem(
                f"{self.new.name} is the active site, and does not serve {', '.join(closed)}. Look at "
                '"journalctl -u ha-mail-site -u patroni" and "replicator status" there, and run this again.'
            )
        self.show(f"{self.new.name} serves all mailboxes, in epoch {record.epoch}.")

        def pending() -> list[str]:
            statuses = current()
            left = [
                f"{name} has not replayed the queues of {self.old.name}"
                for name, one in statuses.items()
                if one["mail"].get("replayed") is False
            ]
            if self.settings.dns and not any(one["dns"].get("current") for one in statuses.values()):
                errors = [one["dns"]["error"] for one in statuses.values() if one["dns"].get("error")]
                left.append(f"{self.settings.service_name} was not moved: {' '.join(errors) or 'no answer yet'}")
            return left

        if left := wait_for(pending, FINISH_SECONDS):
            raise Problem(f'{"; ".join(left)}. The daemons keep trying: see "journalctl -u ha-mail-site".')
        addresses = ", ".join(self.new.client_addresses)
        if self.settings.dns:
            self.show(f"{self.settings.service_name} points to {addresses}.")
        elif self.changed:
            self.show(f"mail_site_dns is not set: point {self.settings.service_name} to {addresses} now.")

    def run(self) -> None:
        """Raises Problem or EtcdError."""
        statuses = self.nodes.statuses()
        record = self._read()[1]

        def unready() -> list[str]:
            statuses.update(self.nodes.statuses(self.new.nodes))
            return rules.unready(self.new, self.old, statuses)

        # One slow answer of a busy node is no reason to refuse.
        if record.site != self.new.name and rules.unready(self.new, self.old, statuses):
            wait_for(unready, READY_SECONDS)
        result = self._reopen(record, statuses) if record.site == self.new.name else self._take(record, statuses)
        if result and not self.options.check and not self.options.prepare:
            self._finish(result)
        elif result and not self.changed:
            self.show(f"{self.new.name} is the active site already.")
