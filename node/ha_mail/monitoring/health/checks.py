"""Turns the registered checks into jobs, and the jobs' results into the report and the metrics."""

import datetime
import functools
import importlib
import itertools
import time
from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._health import checks
from ansible_collections.mail.ha.plugins.module_utils._health.checks import node
from ansible_collections.mail.ha.plugins.module_utils._health.maintenance import wanted
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckOptions, CheckResult
from ansible_collections.mail.ha.plugins.module_utils._store import seat_placement
from ha_mail import duplicates, maintenance
from ha_mail.metrics import Gauges
from ha_mail.monitoring.health import filesystems, hardware, tls, updates
from ha_mail.monitoring.health.programs import Programs
from ha_mail.monitoring.health.queue_check import QueueCheck
from ha_mail.monitoring.health.schedule import MAX_INTERVAL, MIN_INTERVAL, Job, is_good

# The verdict compares the structured checks of different nodes, so they have to be recent whatever they cost. Old
# results of vrrp would show two masters after each failover. maintenance also runs whenever the state changes.
CHECK_INTERVAL = 60
LONGEST = {"vrrp": MIN_INTERVAL, "certificates": MAX_INTERVAL, "maintenance": MAX_INTERVAL}
# These cost the daemons that answer more than they cost this process, or change rarely.
RELAXED = {
    "certificates": MAX_INTERVAL,
    "maintenance": MAX_INTERVAL,
    # Less by the timeout of a shortcut, which a hang uses up before the program runs.
    "etcd": CHECK_INTERVAL - 5,
    "mail_store": CHECK_INTERVAL - 5,
}
MAX_ENTRIES = 20
Series = dict[tuple[str, ...], float]


def compact(name: str, result: CheckResult) -> CheckResult:
    """Drop or shorten what grows with the number of accounts. The verdict reads only the totals."""
    result = dict(result)
    if name == "dovecot" and "sessions" in result:
        result.update(served={}, proxied={})
    if name == "mail_store" and (copies := result.get("copies")):
        # A change that is younger than a second is in transit.
        waiting = sum(peer["waiting"] for peer in copies["peers"].values() if peer["oldest"] > 1)
        result["single_copy"] = waiting + len(copies["different"])
        result["copies"] = {**copies, "different": dict(itertools.islice(copies["different"].items(), MAX_ENTRIES))}
    if len(problems := result.get("problems", [])) > MAX_ENTRIES:
        omitted = f"{len(problems) - MAX_ENTRIES} more problems; check-health.yml lists all."
        result["problems"] = [*problems[:MAX_ENTRIES], omitted]
    return result


def _check_job(name: str, options: CheckOptions) -> Job:
    answer: Callable[[], CheckResult] = (
        QueueCheck(options)
        if name == "postfix_queue"
        else functools.partial(importlib.import_module(f"{checks.__name__}.{name}").answer, options)
    )
    job = Job(name, lambda: compact(name, answer()), longest=LONGEST.get(name, CHECK_INTERVAL))
    job.relaxed = RELAXED.get(name, 0)
    return job


def _device_job(device: dict[str, Any]) -> Job:
    # A SMART query costs the disk's time, not the CPU's.
    shortest = MAX_INTERVAL if device["kind"] == "smart" else MIN_INTERVAL
    return Job(f"{device['kind']} {device['name']}", functools.partial(hardware.examine, device), shortest)


class Health:
    """The jobs of a node. Reading their results never runs or waits for one."""

    def __init__(self, settings: dict[str, Any], clock: Callable[[], float] = time.monotonic) -> None:
        options = settings["checks"]
        self.checks = {name: _check_job(name, options[name]) for name in options if name != "node"}
        self.commands = [
            Job(command["name"], functools.partial(node.answer, {**options["node"], "commands": [command]}))
            for command in options["node"]["commands"]
        ]
        self.programs = Programs(settings.get("remedies", {}).get("ports", {}))
        for job, command in zip(self.commands, options["node"]["commands"], strict=True):
            job.relaxed = self.programs.interval(command)
        self.devices = [(device, _device_job(device)) for device in settings["hardware"]]
        self._updates = Job("updates", updates.Updates(), updates.INTERVAL_SECONDS, updates.INTERVAL_SECONDS)
        self.jobs = [*self.checks.values(), *self.commands, *(job for _, job in self.devices), self._updates]
        self._placement, self._clock, self._started = settings["placement"], clock, clock()
        self._tls_directory = settings["tls_directory"]

    def results(self) -> dict[str, CheckResult]:
        """The result of each check. As in check-health.yml, the commands together are the check "node"."""
        now = self._clock()
        commands: CheckResult = {"results": [], "problems": []}
        for job in self.commands:
            result = job.result(now)
            if result.get("failed"):
                commands["results"].append({"name": job.name, "ok": False, "output": ""})
                commands["problems"].append(f"{job.name}: {result['msg']}")
            else:
                commands["results"] += result["results"]
                commands["problems"] += result["problems"]
        return {"node": commands, **{name: job.result(now) for name, job in self.checks.items()}}

    def _age(self, job: Job) -> float:
        started = job.last.started if job.last else self._started
        return round(self._clock() - started, 1)

    def ages(self) -> dict[str, float]:
        """The age of each result in seconds; for "node", that of the oldest command."""
        oldest = max(map(self._age, self.commands), default=0.0)
        return {"node": oldest, **{name: self._age(job) for name, job in self.checks.items()}}

    def report(self) -> dict[str, Any]:
        """A NodeReport with the additional key "ages"."""
        results = self.results()
        # The node may shut down before the check runs again.
        if "maintenance" in results and (state := maintenance.read_state()[0]) in ("drain", "maint"):
            results["maintenance"] = {"old": wanted(state)}
        return {
            "round": datetime.datetime.now(datetime.UTC).isoformat(),
            "checks": results,
            "placement": seat_placement.read() if self._placement else {},
            "ages": self.ages(),
        }

    def metrics(self) -> str:
        """In Prometheus's text format."""
        results, now, gauges = self.results(), self._clock(), Gauges("ha_mail")
        good: Series = {(name,): is_good(result) for name, result in results.items()}
        gauges.add("check_ok", "Whether the check has a current result without problems.", ["check"], good)
        succeeded: Series = {(command["name"],): command["ok"] for command in results["node"]["results"]}
        gauges.add("command_ok", "Whether the command has a current, good result.", ["command"], succeeded)
        ages: Series = {(name,): age for name, age in self.ages().items()}
        gauges.add("check_age_seconds", "Age of the check's last result.", ["check"], ages)
        for label, jobs in (("check", self.checks.values()), ("command", self.commands)):
            costs: Series = {(job.name,): round(job.cost(), 4) for job in jobs}
            gauges.add(f"{label}_cpu_seconds", "CPU time of one run, which sets the interval.", [label], costs)
        drained = maintenance.read_state()[0] in ("drain", "maint")
        gauges.add("maintenance", "Whether the node is drained or in maintenance.", [], {(): drained})
        if (single := results.get("mail_store", {}).get("single_copy")) is not None:
            gauges.add("mailboxes_single_copy", "Mailboxes with changes that only this node has.", [], {(): single})
        if (expiry := tls.ca_expiry(self._tls_directory)) is not None:
            gauges.add("ca_expiry_timestamp_seconds", "When the internal CA expires.", [], {(): expiry})
        if (expiry := tls.node_expiry(self._tls_directory)) is not None:
            gauges.add("node_certificate_expiry_timestamp_seconds", "When node.crt expires.", [], {(): expiry})
        errors: Series = {(name,): count for name, count in filesystems.error_counts().items()}
        gauges.add("filesystem_errors", "Errors that ext4 has recorded since the last fsck.", ["device"], errors)
        expected: Series = {}
        working: Series = {}
        for device, job in self.devices:
            labels = (device["kind"], device["name"])
            expected[labels], working[labels] = hardware.expected(device), job.result(now).get("working", 0)
        gauges.add("hardware_expected", "Disks, paths or links that the inventory lists.", ["kind", "name"], expected)
        gauges.add("hardware_working", "Disks, paths or links that work; 0 if unknown.", ["kind", "name"], working)
        suppressed: dict[tuple[str, ...], float] = {(kind,): count for kind, count in duplicates.counts().items()}
        gauges.add("duplicates_suppressed", "Duplicates suppressed since the node started.", ["kind"], suppressed)
        updates.add_metrics(gauges, self._updates.result(now))
        return gauges.text()
