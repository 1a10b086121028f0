"""ha-mail-site.service. Each job has a thread, so a hung database or line never delays the gate."""

from __future__ import annotations

import functools
import json
import signal
import time
from collections.abc import Callable
from typing import Any

from ha_mail import Problem, daemon, http_server, log, systemd, tls
from ha_mail.etcd import EtcdError
from ha_mail.site import Mode
from ha_mail.sites import api, database, dns, recopy, status
from ha_mail.sites.gate import Gate
from ha_mail.sites.mail import Mail
from ha_mail.sites.permission import Permission
from ha_mail.sites.record import Phase, newest
from ha_mail.sites.rules import Status, Statuses
from ha_mail.sites.settings import Settings
from ha_mail.sites.store import Store
from ha_mail.sites.witness_certificate import WitnessCertificate

# Jobs run at the second interval while the active site changes, and for a moment afterwards.
INTERVAL_SECONDS, SWITCHING_INTERVAL_SECONDS, SETTLE_SECONDS = 1.0, 0.2, 10.0
POLL_SECONDS, RETRY_SECONDS = 2.0, 5.0
# Since 2, a site without a standby needs no witness.
PROTOCOL = 2


class Service:
    """One per mail server or database node."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self._switching_at = settings, time.monotonic()
        self._others: dict[str, Status | None] = {}
        self._witness_members = [Store.of_member(settings, member) for member in settings.witness]
        self._witness_members_up = 0 if settings.witness else None
        self.witness_certificate = WitnessCertificate(settings)
        self.permission = Permission(settings, self._local(), self._shared(), Gate(settings), self.statuses)
        self._database = database.Database(settings, self.permission, self._local(), self._shared())
        self._mail = Mail(settings, self.permission, self.statuses)
        self._name = dns.Name(settings, self._local())
        self._other_store = Store.of_site(settings, settings.other)

    def _local(self) -> Store:
        return Store.of_site(self.settings, self.settings.own)

    def _shared(self) -> Store | None:
        return Store.of_witness(self.settings) if self.settings.witness else None

    def _moves_name(self) -> bool:
        active = self.permission.state.mode is Mode.ACTIVE
        return bool(self.settings.dns and active and self._database.report.get("primary"))

    def own_status(self) -> Status:
        """What this node knows of itself."""
        record, state = self.permission.record, self.permission.state
        name = {"current": self._name.moved_in_epoch == state.epoch, "error": self._name.error}
        return {
            "node": self.settings.node,
            "site": self.settings.own.name,
            "protocol": PROTOCOL,
            "at": time.time(),
            "mode": Mode.CLOSED if state.mode is Mode.ACTIVE and not state.is_open() else state.mode,
            "epoch": state.epoch,
            "active": record.site if record else None,
            "phase": record.phase if record else None,
            "standby": state.standby,
            "planned": bool(record and record.planned),
            "alone": bool(record and record.alone),
            "quorum": self.permission.quorum,
            "witness_members_up": self._witness_members_up,
            "takeover_blocked": self.permission.blocked if state.mode is Mode.PASSIVE else "",
            "directory": self._database.report,
            "mail": self._mail.report() if self.settings.is_mailserver else {},
            "dns": name if self._moves_name() else {},
        }

    def statuses(self) -> Statuses:
        """Of this node, and the last ones of the others that answer."""
        return {name: one for name, one in self._others.copy().items() if one} | {self.settings.node: self.own_status()}

    def status(self) -> Status:
        """With the figures of the pair."""
        statuses = self.statuses()
        return status.summarize(self.settings, statuses[self.settings.node], statuses)

    def _poll(self, name: str, client: api.Client) -> None:
        self._others[name] = client.status()

    def _watch_other_record(self) -> None:
        self.permission.other_record = self._other_store.read(once=True).record

    def _ask_other_site_before_opening(self) -> None:
        """A site without a standby opens on its own record, and the other one may have been forced open since.

        The witness knows that too if the line is cut, and a round of the gate asks only one of its members.
        An open node does not wait, because its ticket would run out.
        """
        if not self.permission.state.is_open():
            answers = [store.try_read() for store in (self._other_store, self._shared()) if store]
            self.permission.other_record = newest(*(seen.record for seen in answers if seen))

    def _count_witness_members(self) -> None:
        """An open port would also count a learner, or a member of another cluster."""
        self._witness_members_up = sum(bool((seen := one.try_read()) and seen.record) for one in self._witness_members)
        self.witness_certificate.refresh()

    def _follow_record(self) -> None:
        systemd.notify("WATCHDOG=1")
        self.permission.step()

    def _move_name(self) -> None:
        if self._moves_name():
            self._name.step(self.permission.state.epoch)

    def _interval(self) -> float:
        record = self.permission.record
        if self.permission.state.mode in (Mode.CLOSING, Mode.PROMOTING) or (
            record and record.phase is not Phase.ACTIVE
        ):
            self._switching_at = time.monotonic()
        return (
            SWITCHING_INTERVAL_SECONDS if time.monotonic() - self._switching_at < SETTLE_SECONDS else INTERVAL_SECONDS
        )

    def _repeat(self, what: str, job: Callable[[], None], seconds: float = 0, retry_seconds: float = 0) -> None:
        """Run a job for ever, and log when it begins and ends to fail."""

        def loop() -> None:
            failing = False
            while True:
                try:
                    job()
                    if failing:
                        log.notice(f"{what} works again")
                    failing = False
                except (Problem, EtcdError, OSError) as error:
                    if not failing:
                        log.warning(f"{what} fails: {error}")
                    failing = True
                time.sleep((failing and retry_seconds) or seconds or self._interval())

        daemon.spawn(loop)

    def _local_server(self) -> http_server.Server:
        service = self

        class Handler(http_server.Handler):
            def do_GET(self) -> None:
                current = service.status()
                is_metrics = self.path == "/metrics"
                body = (status.metrics(service.settings, current) if is_metrics else json.dumps(current)).encode()
                body += service.witness_certificate.metrics().encode() if is_metrics else b""
                self.send_response(200)
                self.send_header("Content-Type", "text/plain; version=0.0.4" if is_metrics else "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

        return http_server.Server(("127.0.0.1", self.settings.ports["site_status"]), Handler)

    def run(self) -> None:
        """Until the process is ended. Every step is safe against a crash."""
        settings = self.settings
        operations: dict[str, Callable[..., Any]] = {
            "close": self.permission.close,
            **recopy.Steps(settings, self.permission, self._local()).operations(),
        }
        server = api.Server(settings, self.status, operations)
        signal.signal(signal.SIGHUP, lambda *_: setattr(server, "tls", tls.mutual(settings.tls_dir, server=True)))
        for one in (server, self._local_server()):
            daemon.spawn(one.serve_forever)
        self._ask_other_site_before_opening()
        self._repeat("reading the record of the other site", self._watch_other_record, INTERVAL_SECONDS)
        for name in {*settings.own.nodes, *settings.other.nodes} - {settings.node}:
            self._repeat(name, functools.partial(self._poll, name, api.Client(settings, name)), POLL_SECONDS)
        self._repeat("the gate", self._follow_record)
        if settings.witness:
            self._repeat("counting the witness's members", self._count_witness_members, RETRY_SECONDS)
        if settings.is_database:
            self._repeat("following the database", self._database.step)
            self._repeat("moving the clients' name", self._move_name, retry_seconds=RETRY_SECONDS)
        if settings.is_mailserver:
            self._repeat("following the seats", self._mail.step)
            self._repeat("the replay of the other site's queues", self._mail.replay, retry_seconds=POLL_SECONDS)
        systemd.notify("READY=1")
        while True:
            signal.pause()
