"""Evaluate the health reports of all nodes.

serve   every 15 s: write the metrics for the node exporter, and log what has changed
status  print the screen of check-health.yml, without the firewalls; exit code 0 only for FULL STRENGTH
"""

import argparse
import sys
import time

from ansible_collections.mail.ha.plugins.module_utils._health.model import Verdict
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_evidence, cluster_health
from ansible_collections.mail.ha.plugins.plugin_utils._health.cluster_metrics import Gauge, metrics
from ha_mail import Problem, daemon, files, log
from ha_mail.monitoring.verdict.changes import changes
from ha_mail.monitoring.verdict.collect import Observation, Observer
from ha_mail.monitoring.verdict.conflicts import CONFLICTS, ConflictFilter
from ha_mail.monitoring.verdict.maintenance import JoiningNodes, Maintenance
from ha_mail.monitoring.verdict.settings import Settings, load

INTERVAL_SECONDS = 15


class Publisher:
    """Turns each observation into the text file and lines in the log."""

    def __init__(self, settings: Settings) -> None:
        self._path = settings.metrics_file
        self._maintenance = Maintenance(settings.state_file)
        self._joining = JoiningNodes()
        self._filters = [ConflictFilter(check) for check in CONFLICTS]
        self._previous: Verdict | None = None

    def publish(self, observation: Observation, now: float) -> None:
        """``now`` is monotonic, in seconds."""
        cluster = observation.cluster
        for conflicts in self._filters:
            cluster = conflicts.apply(cluster, observation.ages, now)
        verdict = cluster_health.verdict(cluster)
        for line in changes(self._previous, verdict):
            log.notice("%s", line)
        self._previous = verdict
        in_maintenance = self._maintenance.update(cluster)
        additional = [
            Gauge(
                "node_in_maintenance",
                "Whether the node was in maintenance when it last reported.",
                [({"node": host}, host in in_maintenance) for host in cluster.nodes],
            ),
            Gauge(
                "node_joining",
                "Whether a new mail server holds seats before this monitor is configured for it.",
                [({}, self._joining.update(cluster, now))],
            ),
            Gauge(
                "firewall_reachable",
                "Whether the firewall answers ping.",
                [({"node": host}, reachable) for host, reachable in observation.reachable.items()],
            ),
        ]
        files.replace(self._path, metrics(cluster, verdict, time.time(), additional))


def serve(settings: Settings) -> None:
    """After an error systemd restarts the program. If the error lasts, an alert reports the age of the metrics."""
    publisher, observer = Publisher(settings), Observer(settings)

    def step() -> float:
        started = time.monotonic()
        publisher.publish(observer.observe(), started)
        return max(1, started + INTERVAL_SECONDS - time.monotonic())

    daemon.run(step)


def status(settings: Settings) -> int:
    """Queries the nodes itself, so it works while the daemon is down."""
    cluster = Observer(settings).observe().cluster
    verdict = cluster_health.verdict(cluster)
    print(cluster_evidence.screen(cluster, verdict))
    if any(conflicts(cluster) for conflicts in CONFLICTS.values()):
        print("\nResults differ in age, so a failover can look like a split brain. Run this again in 30 s.")
    if settings.firewalls:
        print("\nThe firewalls are not included; mail.ha.check_health checks them.")
    return 0 if verdict["healthy"] else 1


def main(argv: list[str]) -> int:
    """Return the exit code, which is 2 if there is no verdict."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["serve", "status"])
    parser.add_argument("--config", default="/etc/ha-mail/monitoring/verdict.json")
    arguments = parser.parse_args(argv)
    try:
        settings = load(arguments.config)
        if arguments.command == "status":
            return status(settings)
        serve(settings)
    except Problem as problem:
        print(problem, file=sys.stderr)
    return 2
