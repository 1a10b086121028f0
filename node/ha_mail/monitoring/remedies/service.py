"""The loop that probes this node's services, and applies a remedy when one is due and no guard objects."""

import dataclasses
import json
import math
import random
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ha_mail import Problem, files, log
from ha_mail.monitoring.remedies import guards
from ha_mail.monitoring.remedies.guards import GROUP_OF, State, View
from ha_mail.monitoring.remedies.history import History
from ha_mail.monitoring.remedies.machine import Machine, unit_of
from ha_mail.monitoring.remedies.probes import HUNG, OK

# Raise it when the keys of state() change: peers of another format count as not answering.
FORMAT = 1
INTERVAL_SECONDS = 5
PROBE_SECONDS = 3
CONFIRM_SECONDS = 10  # timeout of the last probe, which a service that is only slow passes
HANG_SECONDS = 60
VERIFY_SECONDS = 40
REJOIN_SECONDS = 90  # a former leader needs crash recovery and pg_rewind
STALE_SECONDS = 45
QUEUE_INTERVAL_SECONDS = 15
QUEUE_STABLE_SECONDS = 30
QUEUE_AGE_SECONDS = 120  # Postfix soon retries younger mail anyway


@dataclasses.dataclass(frozen=True)
class Observation:
    """The latest probe of a service, and since when this run of its unit has given that result."""

    result: str
    invocation: str
    since: float
    at: float


@dataclasses.dataclass(frozen=True)
class Remedy:
    """A remedy that is due. ``apply`` raises Problem if it fails."""

    name: str
    service: str
    finding: str
    objections: Callable[[View], Iterable[str]]
    apply: Callable[[], None]
    confirm: Callable[[], bool] = lambda: True


class Remedies:
    """One thread calls run(); any thread may call state().

    :param settings: node, mode (act, report or none), groups, peers [{name, groups}], patroni_url, ca_file
    :param fetch_peer: the state() of a peer, or None. It must not be cached, or claims would not exclude each other.
    :param results: the latest results of this node's health checks
    """

    def __init__(
        self,
        settings: dict[str, Any],
        fetch_peer: Callable[[str], State | None],
        results: Callable[[], dict[str, dict[str, Any]]],
        machine: Machine | None = None,
    ) -> None:
        self._node, self._mode = settings["node"], settings["mode"]
        self._fetch_peer, self._results = fetch_peer, results
        self._machine = machine or Machine(settings.get("patroni_url", ""), settings.get("ca_file"))
        self._groups = {
            node["name"]: groups
            for node in [*settings["peers"], {"name": self._node, "groups": settings["groups"]}]
            if (groups := set(node["groups"]) & set(GROUP_OF.values()))
        }
        self._services = [service for service, group in GROUP_OF.items() if group in settings["groups"]]
        self._services += self._machine.optional_services() if "mailservers" in settings["groups"] else []
        names = [f"restart_{service}" for service in self._services]
        names += ["flush_queue"] if "postfix" in self._services else []
        names += ["drain"] if set(self._services) - {"patroni"} else []
        self._history = History(self._machine.state_directory, names, self._machine.wall_time())
        self._claim = bool(self._history.pending)
        self._observed: dict[str, Observation] = {}
        self._withheld: dict[str, str] = {}
        self._exhausted: set[str] = set()
        self._queue_checked_at = -math.inf
        self._delivery_failed_at: float | None = None
        self._published = ""

    def state(self) -> State:
        """What peers need for their guards, and why remedies that are due here are withheld."""
        # Read first: a peer that sees the claim released must also see the drain that it covered.
        claim = self._claim
        oldest = self._machine.monotonic() - STALE_SECONDS
        return {
            "format": FORMAT,
            "node": self._node,
            "mode": self._mode,
            "claim": claim,
            "maintenance": self._machine.in_maintenance(),
            "locked": self._machine.locked(),
            "probes": {service: seen.result for service, seen in self._observed.copy().items() if seen.at >= oldest},
            "withheld": self._withheld.copy(),
            **guards.facts(self._results()),
        }

    def run(self) -> None:
        """Never returns."""
        last_error = ""
        while True:
            try:
                self.step()
                last_error = ""
            except (OSError, Problem) as error:
                if str(error) != last_error:
                    log.error(f"Remedies cannot work until this is repaired: {error}")
                last_error = str(error)
            # Two nodes that claim at the same moment both withdraw. The jitter separates their next attempts.
            self._machine.sleep(INTERVAL_SECONDS * random.uniform(0.8, 1.2))

    def step(self) -> None:
        """Probe once, and apply at most one remedy. Mode none probes too, as evidence for the peers."""
        if self._history.pending:  # the daemon ended during an act, whose effect may still be under way
            self._machine.sleep(VERIFY_SECONDS)
            self._claim = False
            self._history.finish("failed", self._machine.wall_time())
        try:
            for service in self._services:
                self._observe(service, PROBE_SECONDS)
            if self._history.drained and not self._machine.in_maintenance():
                self._history.drained = False
                self._history.save()
            due = [*self._for_hangs(), *self._for_queue()] if self._mode in {"act", "report"} else []
            for name in self._withheld.keys() - {remedy.name for remedy in due}:
                # The queue is not checked in every step, and the reason would be logged again each time.
                if name != "flush_queue" or self._delivery_failed_at is None:
                    del self._withheld[name]
            for remedy in due:
                if self._attempt(remedy):
                    break
        finally:
            self._publish()

    def _publish(self) -> None:
        text = self._history.metrics(self._exhausted)
        if text != self._published or not self._machine.metrics_file.exists():
            files.replace(str(self._machine.metrics_file), text)
            self._published = text

    def _observe(self, service: str, timeout: float) -> None:
        result = self._machine.probe(service, timeout)
        invocation = self._machine.invocation(service) if result == HUNG else ""
        now, last = self._machine.monotonic(), self._observed.get(service)
        since = now
        # A gap, as on a paused virtual machine, is no evidence of a hang.
        if last and invocation and last.invocation == invocation and now - last.at <= STALE_SECONDS:
            since = last.since
        self._observed[service] = Observation(result, invocation, since, now)
        if result == OK:
            self._exhausted.discard(f"restart_{service}")

    def _has_hung(self, service: str) -> bool:
        return self._observed[service].at - self._observed[service].since >= HANG_SECONDS

    def _for_hangs(self) -> Iterator[Remedy]:
        for service in filter(self._has_hung, self._services):
            restart = self._restart_remedy(service)
            # A drained node gets no restart when the hour is over, so its alert must last.
            if not self._history.drained and self._history.allows(restart.name, self._machine.wall_time()):
                yield restart
                continue
            self._exhausted.add(restart.name)
            # A hung Patroni gets no work that a drain could take away. Neither does rspamd, whose node fails the
            # load balancers' SMTP check, and mail flows without Valkey.
            if service in {"dovecot", "postfix", "haproxy"}:
                finding = f"{service} hangs again, and has reached its limit of restarts"
                yield Remedy("drain", service, finding, guards.drain, self._drain, restart.confirm)

    def _restart_remedy(self, service: str) -> Remedy:
        seen = self._observed[service]

        def objections(view: View) -> Iterator[str]:
            yield from guards.restart(service, view)
            if self._machine.invocation(service) != seen.invocation:
                yield "the unit was stopped or restarted meanwhile"
            elif self._machine.waits_for_disk(service):
                yield "it waits for a disk"

        def confirm() -> bool:
            self._observe(service, CONFIRM_SECONDS)
            return self._has_hung(service)

        finding = f"{service} has not answered for {seen.at - seen.since:.0f} s"
        return Remedy(f"restart_{service}", service, finding, objections, lambda: self._restart(service), confirm)

    def _for_queue(self) -> Iterator[Remedy]:
        """One flush after each outage. Mail that waits for another reason, such as a quota, causes none."""
        now = self._machine.monotonic()
        if "postfix" not in self._services or now - self._queue_checked_at < QUEUE_INTERVAL_SECONDS:
            return
        self._queue_checked_at = now
        queue = self._results().get("postfix_queue", {})
        if queue.get("failed") or "own" not in queue:
            return
        # "own" is empty unless the check is given the hosted domains.
        waiting = queue["own"] if queue["own"]["recipients"] else queue["undelivered"]
        if not waiting["recipients"]:
            self._delivery_failed_at = None
        elif not queue["queues"]["deferred"]["messages"]:
            return
        elif any(guards.flush(self._view())):
            self._delivery_failed_at = now
        elif (
            self._delivery_failed_at is not None
            and now - self._delivery_failed_at >= QUEUE_STABLE_SECONDS
            and waiting["oldest"] >= QUEUE_AGE_SECONDS
        ):
            finding = f"delivery works again, and {waiting['recipients']} local recipients still wait"
            yield Remedy("flush_queue", "postfix", finding, guards.flush, self._machine.flush)

    def _view(self) -> View:
        peers = [name for name in self._groups if name != self._node]
        with ThreadPoolExecutor(max(1, len(peers))) as pool:
            answers = dict(zip(peers, pool.map(self._fetch_peer, peers), strict=True))
        states = {
            name: state
            for name, state in answers.items()
            if isinstance(state, dict) and (state.get("format"), state.get("node")) == (FORMAT, name)
        }
        return View(self._node, self._groups, {**states, self._node: self.state()})

    def _permitted(self, remedy: Remedy, view: View) -> bool:
        reasons = "; ".join([*guards.common(view), *remedy.objections(view)])
        if not reasons:
            self._withheld.pop(remedy.name, None)
        elif reasons != self._withheld.get(remedy.name):
            self._withheld[remedy.name] = reasons
            log.warning(f"Remedy {remedy.name} withheld: {remedy.finding}, but {reasons}")
        return not reasons

    def _attempt(self, remedy: Remedy) -> bool:
        acting, clock = self._mode == "act", self._machine.wall_time
        throttle = remedy.name if acting else f"report {remedy.name}"
        if not self._history.allows(throttle, clock()):
            return False
        # Checked before the claim too, so that a node that may not act never obstructs one that may.
        view = self._view()
        if not self._permitted(remedy, view) or not remedy.confirm():
            return False
        details = [remedy.finding, self._machine.evidence(remedy.service), json.dumps(view.states, indent=1)]
        path = self._history.save_evidence(remedy.name, "\n\n".join(details), clock())
        self._claim = acting
        try:
            if not self._permitted(remedy, self._view()):
                path.unlink()
                return False
            self._history.begin(remedy.name, throttle, f"{remedy.finding}; see {path}", clock())
            # The next remedy needs evidence of its own.
            if remedy.name == "flush_queue":
                self._delivery_failed_at = None
            else:
                del self._observed[remedy.service]
            self._history.finish(self._apply(remedy) if acting else "reported", clock())
        finally:
            self._claim = False
        return True

    def _apply(self, remedy: Remedy) -> str:
        log.warning(f"Remedy {remedy.name} begins: {remedy.finding}")
        try:
            remedy.apply()
        except (OSError, Problem) as error:
            log.error(f"Remedy {remedy.name}: {error}")
            return "failed"
        return "repaired"

    def _restart(self, service: str) -> None:
        self._machine.kill(service)
        self._verify(service, "answer", VERIFY_SECONDS, lambda: self._observed[service].result == OK)
        if service == "patroni":  # /liveness also passes while PostgreSQL cannot start
            self._verify(
                service, "streaming replica", REJOIN_SECONDS, lambda: self._machine.database_has_rejoined(PROBE_SECONDS)
            )

    def _verify(self, service: str, expected: str, seconds: int, is_met: Callable[[], bool]) -> None:
        deadline = self._machine.monotonic() + seconds
        while self._machine.monotonic() < deadline:
            self._machine.sleep(1)
            # All of them, so that a second hang keeps its age.
            for name in self._services:
                self._observe(name, PROBE_SECONDS)
            if is_met():
                return
        raise Problem(f'found no {expected}, expected one within {seconds} s. See "journalctl -u {unit_of(service)}".')

    def _drain(self) -> None:
        # Saved first: after a crash the drain must not pass for an administrator's, which raises no alert.
        self._history.drained = True
        self._history.save()
        self._machine.drain()
