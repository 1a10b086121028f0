"""Follows the record, keeps this node's gate and state file in line with it, and takes over for a silent site."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import threading
import time
from collections.abc import Callable

from ha_mail import Problem, files, log, site
from ha_mail.etcd import EtcdError
from ha_mail.site import Mode
from ha_mail.sites import rules
from ha_mail.sites.gate import Gate
from ha_mail.sites.record import Joined, Phase, Record, newest
from ha_mail.sites.settings import Settings
from ha_mail.sites.store import BEATS, RECORD, Snapshot, Store

RENEW_SECONDS = 2.0
# A closed gate is written again so often, in case the ruleset was flushed.
REWRITE_SECONDS = 30.0


def read_text(path: str) -> str:
    """Empty if there is no such file."""
    with contextlib.suppress(FileNotFoundError), open(path, encoding="ascii") as file:
        return file.read()
    return ""


def remembered(settings: Settings) -> Record | None:
    """The latest record that this node has seen. It outlives the loss of the site's etcd."""
    return Record.parse(read_text(f"{settings.state_dir}/record"))


class Permission:
    """`step` is for one thread, `close` for any. Other threads read the public attributes."""

    def __init__(
        self, settings: Settings, local: Store, shared: Store | None, gate: Gate, statuses: Callable[[], rules.Statuses]
    ) -> None:
        self._settings, self._local, self._shared, self._gate, self._statuses = settings, local, shared, gate, statuses
        self._lock, self._takeover = threading.Lock(), rules.Takeover(settings.takeover_seconds)
        self._boot_file = f"{os.path.dirname(settings.state_file)}/boot.json"
        # A restart of this program is no boot: the node keeps what it has confirmed, and the rest of its ticket.
        since_boot = json.loads(read_text(self._boot_file) or "{}")
        self._confirmed_epoch: int = 0 if shared else since_boot.get("confirmed_epoch", 0)
        self._record_was_read: bool = since_boot.get("record_was_read", False)
        self.joined = Joined.parse(since_boot.get("joined", ""))
        self.state = site.load(settings.state_file)
        self.record = remembered(settings)
        self.other_record: Record | None = None  # set by the thread that watches the other site
        self.quorum: bool | None = False if shared else None
        self.blocked = ""  # why an overdue takeover does not happen
        self._closed_epoch = int(read_text(f"{settings.state_dir}/closed") or 0)
        self._valid_until, self._renewed_at, self._closed_at = self.state.valid_until, 0.0, 0.0
        self._since_boot = ""

    def _read(self) -> Snapshot | None:
        """Learn the latest record, and pass it on. Returns what the witness has, if that is the same."""
        shared = local = None
        with contextlib.suppress(EtcdError):
            shared = self._shared.read(once=True) if self._shared else None
        with contextlib.suppress(EtcdError):
            local = self._local.read(once=True)
        self.quorum = bool(shared and shared.record) if self._shared else None
        # Without a witness, CLOSING stays in the record of the site that is to take over.
        other = self.other_record if self.other_record and self.other_record.phase is not Phase.CLOSING else None
        record = newest(self.record, other, *(seen.record for seen in (local, shared) if seen))
        if local:
            self.joined, self._record_was_read = local.joined, True
        if record and record != self.record:
            log.notice(f"epoch {record.epoch}: {record.site} is {record.phase}, standby: {record.standby}")
            self.record = record
            with contextlib.suppress(OSError):
                files.replace(f"{self._settings.state_dir}/record", record.dump(), durable=True)
        with contextlib.suppress(EtcdError):
            if record and local:
                self._local.advance(local, record)
            # A switch that was made while this site had a witness and the other one had none yet.
            if record and self._shared and shared and shared.record:
                self._shared.advance(shared, record)
        return shared if shared and shared.record == record else None

    def _is_permitted(self, record: Record, shared: Snapshot | None) -> bool:
        if self._shared:
            key = BEATS + self._settings.node
            if not shared or not self._settings.is_mailserver:
                return bool(shared)
            with contextlib.suppress(EtcdError):
                return self._shared.change(shared, [RECORD, key], {key: repr(time.time())})
            return False
        neighbours = [
            one for one in rules.of_site(self._settings.own, self._statuses()) if one["node"] != self._settings.node
        ]
        if self._record_was_read and rules.confirms(record, self.other_record, neighbours):
            self._confirmed_epoch = record.epoch
        return self._confirmed_epoch == record.epoch

    def _mode(self, permitted: bool) -> Mode:
        return rules.mode(self._settings.own.name, self.record, self.joined, self._closed_epoch, permitted)

    def _renew(self, record: Record, shared: Snapshot | None, began: float) -> None:
        """:param began: a time before `shared` was read"""
        has_gate = self._settings.is_mailserver
        with self._lock:
            ticket = self._gate.arm() if has_gate else ""
        if not self._is_permitted(record, shared):
            return
        with self._lock:
            if self._mode(True) is Mode.ACTIVE:
                if has_gate:
                    self._gate.confirm(ticket)
                self._valid_until, self._renewed_at = began + self._settings.gate_seconds, began

    def _publish(self) -> None:
        """Needs the lock."""
        record, mode = self.record, self._mode(site.now() < self._valid_until)
        if mode is not Mode.ACTIVE:
            self._valid_until = self._renewed_at = 0
        previous = self.state
        self.state = site.State(mode, record.epoch if record else 0, bool(record and record.standby), self._valid_until)
        if mode is not previous.mode:
            self._closed_at = 0
            (log.warning if mode is Mode.CLOSED else log.notice)(f"this node is {mode}")
        if self.state != previous or not os.path.exists(self._settings.state_file):
            files.replace(self._settings.state_file, json.dumps(dataclasses.asdict(self.state)))
        since_boot = json.dumps(
            {
                "confirmed_epoch": self._confirmed_epoch,
                "record_was_read": self._record_was_read,
                "joined": self.joined.dump() if self.joined else "",
            }
        )
        if since_boot != self._since_boot:
            files.replace(self._boot_file, since_boot)
            self._since_boot = since_boot
        due = not self._closed_at or site.now() - self._closed_at > REWRITE_SECONDS
        if self._settings.is_mailserver and mode is not Mode.ACTIVE and due:
            self._gate.close(far_quota=mode in (Mode.PASSIVE, Mode.FORMER))
            self._closed_at = site.now()

    def _take_over(self, record: Record, shared: Snapshot) -> None:
        settings = self._settings
        beats = [BEATS + name for name in settings.other.mailservers]
        due = self._takeover.is_due({name: shared[name].revision for name in (RECORD, *beats)}, time.monotonic())
        if not (due and record.phase is Phase.ACTIVE and record.standby):
            self.blocked = ""
            return
        statuses = self._statuses()
        reasons = [f"{name.removeprefix(BEATS)} has never sent a beat" for name in beats if not shared[name].value]
        reasons = reasons or rules.unready(settings.own, settings.other, statuses)
        if not reasons:
            since = max(float(shared[name].value) for name in beats) - settings.max_lag_seconds
            if stale := rules.behind(settings.own, settings.other, statuses, since):
                reasons = [f"{', '.join(stale)} lagged by more than {settings.max_lag_seconds} s at its last beat"]
        blocked, self.blocked = self.blocked, "; ".join(reasons)
        if self.blocked and self.blocked != blocked:
            log.error(f"{record.site} is silent, and this site does not take over: {self.blocked}")
        successor = Record(record.epoch + 1, settings.own.name, Phase.PROMOTING, planned=False)
        with contextlib.suppress(EtcdError):
            if not reasons and self._shared:
                self._shared.change(shared, [RECORD, *beats], {RECORD: successor.dump()}, [BEATS])

    def step(self) -> None:
        """One round."""
        began = site.now()
        shared, record = self._read(), self.record
        try:
            if record and self._mode(True) is Mode.ACTIVE and began - self._renewed_at >= RENEW_SECONDS:
                self._renew(record, shared, began)
        finally:
            with self._lock:
                self._publish()
        if record and shared and self.state.mode is Mode.PASSIVE:
            self._take_over(record, shared)

    def close(self, epoch: int) -> None:
        """For a switch: never serve again in this epoch, not even after a boot."""
        with self._lock:
            if self.record and self.record.epoch > epoch:
                raise Problem(f"{self._settings.node} has epoch {self.record.epoch}, expected {epoch}. Run this again.")
            self._closed_epoch, self._closed_at = max(self._closed_epoch, epoch), 0
            self._publish()
            files.replace(f"{self._settings.state_dir}/closed", str(self._closed_epoch), durable=True)
