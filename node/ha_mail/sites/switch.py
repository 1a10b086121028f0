"""`site switch`: makes a site the active one. It works on any node of either site, and continues after any kill."""

from __future__ import annotations

import contextlib
import dataclasses
import time
from collections.abc import Callable

from ha_mail import Problem
from ha_mail.etcd import EtcdError
from ha_mail.site import Mode
from ha_mail.sites import beats, rules
from ha_mail.sites.api import Nodes
from ha_mail.sites.recopy import CALL_SECONDS
from ha_mail.sites.record import Phase, Record, Step
from ha_mail.sites.restore import restore_database
from ha_mail.sites.settings import Settings
from ha_mail.sites.store import CHANGED, Store

POLL_SECONDS, READY_SECONDS = 0.2, 5.0
CLOSE_SECONDS, DRAIN_SECONDS, OPEN_SECONDS, FINISH_SECONDS = 10.0, 10.0, 120.0, 120.0
# A planned switch begins only with copies that can be equal within DRAIN_SECONDS.
PLANNED_LAG_SECONDS = 10.0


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
    wait: bool = True  # until the new site serves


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
        self.local = Store.of_site(settings, self.new)
        self.store = Store.of_witness(settings) if settings.witness else self.local
        self.lacks_witness = False  # it has no quorum, so the new site's own etcd decides
        self.force = f"-e force=true -e confirm={self.old.name}"

    def _read(self, statuses: rules.Statuses) -> Record:
        local = self.local.try_read()
        seen = self.store.try_read() if self.settings.witness else local
        if self.settings.witness and not (seen and seen.record):
            self.store, self.lacks_witness, seen = self.local, True, local
        if not rules.of_site(self.new, statuses):
            raise Problem(
                f"no node of {self.new.name} answers, expected that site to run. Start it, or run "
                f"mail.ha.switch_site -e to={self.old.name}. Nothing was changed."
            )
        if not local or not seen:
            raise Problem(
                f"the etcd of {self.new.name} has no quorum, expected one. Start its database nodes, or if most of "
                "them are lost run mail.ha.recover_quorum. Nothing was changed."
            )
        if not seen.record:
            raise Problem(f"{self.new.name} has no record, expected one. Run mail.ha.site. Nothing was changed.")
        return seen.record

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

    def _cancelled(self, closing: Record) -> Record:
        seen = None if closing.standby else Store.of_site(self.settings, self.settings.site(closing.site)).try_read()
        return rules.cancelled(self.settings, closing, follows=bool(seen.joined) if seen else not closing.standby)

    def _cancel(self, closing: Record) -> None:
        self._write(closing, self._cancelled(closing))

    def _reopen(self, record: Record, statuses: rules.Statuses) -> Record:
        """The record names the target already."""
        store = self.store if self.settings.witness else Store.of_site(self.settings, self.old)
        is_asked = not self.lacks_witness if self.settings.witness else rules.of_site(self.old, statuses)
        other = store.try_read() if is_asked and not record.alone else None
        theirs = other.record if other else None
        if theirs and theirs.phase is Phase.CLOSING and theirs.site == self.new.name and theirs.epoch >= record.epoch:
            self.show(f"An unfinished switch away from {self.new.name} is cancelled.")
            self.changed, reopened = True, self._cancelled(theirs)
            if not self.options.check:
                self._write(theirs, reopened, store)
            return reopened
        if theirs and theirs.epoch > record.epoch:
            raise Problem(CHANGED)
        modes = {one["mode"] for one in rules.of_site(self.new, statuses)}
        is_stuck = record.phase is Phase.CLOSING or Mode.CLOSING in modes or (record.standby and modes == {Mode.CLOSED})
        if theirs or not is_stuck:
            return record
        if not self.options.force:
            doubt = (
                f"the witness has no quorum and {self.old.name}"
                if self.lacks_witness
                else f"{self.old.name} does not answer and"
            )
            raise Problem(
                f"{self.new.name} stays closed, because {doubt} may have taken over. If its nodes that do not answer "
                f"are off and stay off, add {self.force}. Nothing was changed."
            )
        epoch = rules.forced_epoch(self.settings, self.new.name, record.epoch)
        forced = Record(epoch, self.new.name, Phase.PROMOTING, planned=False)
        self.show(f"{self.new.name} is forced open. Anything that only {self.old.name} has is missing.")
        self.changed = True
        if not self.options.check:
            self._write(record, forced)
        return forced

    def _why_unready(self, record: Record, statuses: rules.Statuses, copying: bool) -> str:
        """Why only force can make this switch. Raises without force."""
        if refusal := rules.disagreement(self.settings, statuses):
            raise Problem(refusal)
        reasons = [] if record.standby else [f"it has not been filled since epoch {record.epoch} began"]
        reasons += ["its database is being copied"] if copying else rules.unready(self.new, self.old, statuses)
        reasons += ["the witness has no quorum"] if self.lacks_witness else []
        old_serves = record.phase is Phase.ACTIVE and not rules.unserved(self.old, statuses)
        if not reasons or (self.options.force and not (record.alone and old_serves)):
            return "; ".join(reasons)
        advice = (
            f"Run mail.ha.rejoin_site -e site={self.new.name}"
            if old_serves and not self.lacks_witness
            else f"If the nodes of {self.old.name} that do not answer are off and stay off, add {self.force}; with "
            "--check that shows what would be lost"
        )
        raise Problem(f"{self.new.name} is not ready: {'; '.join(reasons)}. {advice}. Nothing was changed.")

    def _why_unplanned(self, record: Record, statuses: rules.Statuses) -> str:
        if silent := rules.silent(self.old, statuses) + rules.silent(self.new, statuses):
            return f"no answer from {', '.join(silent)}"
        if uncopied := rules.uncopied(self.old, self.new, statuses):
            return f"{len(uncopied)} mailboxes cannot be copied"
        if record.phase is not Phase.ACTIVE:
            return ""
        since = min(one["at"] for one in rules.of_site(self.old, statuses)) - PLANNED_LAG_SECONDS
        stale = rules.behind(self.new, self.old, statuses, dict.fromkeys([beats.DIRECTORY, *self.new.seats], since))
        return f"{self.new.name} lags for {', '.join(stale)}" if stale else ""

    def _show_losses(self, record: Record, statuses: rules.Statuses) -> None:
        for line in rules.losses(self.new, self.old, statuses, time.time(), record.standby):
            self.show(line)

    def _close(self, closing: Record, answering: list[str], accepted: bool, given_up: list[str]) -> bool:
        """Close the old site, and return whether the new one has everything.

        :param given_up: mailboxes that are not waited for
        """
        closing_since = time.monotonic()
        results = self.nodes.attempt(answering, "close", CLOSE_SECONDS, epoch=closing.epoch)
        if failures := [str(result) for result in results.values() if isinstance(result, BaseException)]:
            # The operator's word covers only the nodes that were silent.
            self._cancel(closing)
            raise Problem(
                f"{self.old.name} could not be closed, and stays active. {' '.join(failures)} Run this again."
            )
        left, complete = ["everything"], len(answering) == len(self.old.nodes)
        if answering:
            self.show(f"Closed: {', '.join(answering)}.")
            asked = list(self.nodes.statuses(self.new.nodes)) + answering
            left = wait_for(
                lambda: rules.undrained(self.old, self.new, self.nodes.statuses(asked), given_up), DRAIN_SECONDS
            )
        if left and not accepted:
            self._cancel(closing)
            raise Problem(
                f"{self.new.name} did not get {', '.join(left)} within {DRAIN_SECONDS:g} s, so {self.old.name} stays "
                f"active. Look at \"replicator status\" there, or accept the loss with -e confirm={self.old.name}."
            )
        if self.settings.witness and not self.lacks_witness and not complete:
            self.show(f"Waiting {self.settings.takeover_seconds} s, until the gates of the silent nodes have closed.")
            time.sleep(max(0, closing_since + self.settings.takeover_seconds - time.monotonic()))
        return complete and not left and not given_up

    def _return_mailboxes(self, record: Record, since: int) -> None:
        """A rejoin has moved the mailboxes of the accounts that only this site's former database has."""
        statuses = self.nodes.statuses(self.new.nodes)
        if not any(one["directory"].get("written_by") == self.new.name for one in statuses.values()):
            return
        names = [name for name in self.new.mailservers if name in statuses]
        results = self.nodes.attempt(names, "return_mailboxes", CALL_SECONDS, epoch=record.epoch, since=since)
        for name, left in results.items():
            if left:
                self.show(f"WARNING: mailboxes may be left in .replication/before-epoch-{since} on {name}: {left}")

    def _take(self, record: Record, statuses: rules.Statuses) -> Record | None:
        """The record names the other site. Returns the new one, unless the options end the run earlier."""
        options, accepted = self.options, self.options.confirmed or self.options.force
        joined = self.local.read().joined
        copying = joined is not None and joined.step is Step.COPYING
        answering = [name for name in self.old.nodes if name in statuses]
        unready = self._why_unready(record, statuses, copying)
        if reason := unready or self._why_unplanned(record, statuses):
            self.show(f"This is no planned switch: {reason}.")
            self._show_losses(record, statuses)
        elif accepted:
            self.show(f"Switch to {self.new.name}. If the copies are not equal within {DRAIN_SECONDS:g} s, it goes on:")
            self._show_losses(record, statuses)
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
        if copying:
            self.changed = True
            restore_database(self.settings, self.new, record.epoch, self.nodes, wait_for=wait_for, show=self.show)
        closing = dataclasses.replace(record, phase=Phase.CLOSING)
        if record != closing:
            self._write(record, closing)
        if options.prepare:
            return None
        given_up = rules.uncopied(self.old, self.new, statuses) if accepted else []
        planned = self._close(closing, answering, accepted, given_up) and not unready
        if unready:
            self._return_mailboxes(record, joined.epoch if joined else record.epoch)
        choose = rules.forced_epoch if self.lacks_witness else rules.next_epoch
        epoch = choose(self.settings, self.new.name, record.epoch)
        promoting = Record(epoch, self.new.name, Phase.PROMOTING, planned=planned)
        self._write(closing, promoting)
        return promoting

    def _finish(self, record: Record, answering: list[str]) -> None:
        """The daemons do the rest, also if this command dies.

        :param answering: the old site's nodes that did
        """
        asked = list(self.nodes.statuses(self.new.nodes)) or self.new.nodes

        def current() -> dict[str, rules.Status]:
            return {name: one for name, one in self.nodes.statuses(asked).items() if one["epoch"] >= record.epoch}

        if closed := wait_for(lambda: rules.unserved(self.new, current()), OPEN_SECONDS):
            raise Problem(
                f"{self.new.name} is the active site, and does not serve {', '.join(closed)}. Look at "
                '"journalctl -u ha-mail-site -u patroni" and "replicator status" there, and run this again. To go '
                f"back, run mail.ha.switch_site -e to={self.old.name} -e force=true -e confirm={self.new.name}."
            )
        if both := wait_for(lambda: rules.active(self.old, self.nodes.statuses(answering)), CLOSE_SECONDS):
            raise Problem(
                f"{self.new.name} serves, and so do {', '.join(both)}, expected them to close when they read its etcd. "
                f"Restore that connection or power {self.old.name} off, and run this again."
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

        def unanswered() -> list[str]:
            statuses.update(self.nodes.statuses(self.new.nodes))
            return [] if rules.of_site(self.new, statuses) else self.new.nodes

        if not rules.of_site(self.new, statuses):
            wait_for(unanswered, READY_SECONDS)
        record = self._read(statuses)

        def unready() -> list[str]:
            statuses.update(self.nodes.statuses(self.new.nodes))
            return rules.unready(self.new, self.old, statuses)

        # One slow answer of a busy node is no reason to refuse.
        if record.site != self.new.name and rules.unready(self.new, self.old, statuses):
            wait_for(unready, READY_SECONDS)
        result = self._reopen(record, statuses) if record.site == self.new.name else self._take(record, statuses)
        if result and self.options.wait and not self.options.check and not self.options.prepare:
            self._finish(result, [name for name in self.old.nodes if name in statuses])
        elif result and not self.changed:
            self.show(f"{self.new.name} is the active site already.")
