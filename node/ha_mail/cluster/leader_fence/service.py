"""Replaces a lost database leader before its lease expires.

patroni-fence run      the daemon, ha-mail-patroni-fence.service
patroni-fence rearm    allow the next fast failover now, instead of ten minutes after the last one
"""

import argparse
import sys
import time
from collections.abc import Callable

from ha_mail import Problem, daemon, files, log, systemd
from ha_mail.cluster.leader_fence import probes, settings
from ha_mail.cluster.leader_fence.cluster import Cluster
from ha_mail.cluster.leader_fence.packet_filter import PacketFilter
from ha_mail.cluster.leader_fence.resignation import Resignation
from ha_mail.cluster.leader_fence.unit import PatroniUnit
from ha_mail.cluster.leader_fence.voter import Voter
from ha_mail.etcd import Client, EtcdError

STATUS_FILE = "/run/ha-mail-patroni-fence/status"
POLL_SECONDS, URGENT_POLL_SECONDS = 1.0, 0.1
PROBE_SECONDS, SELF_PROBE_SECONDS = 0.5, 2.0
# Longer than an election in etcd, which is no defect of this daemon.
UNHEALTHY_SECONDS = 30
REARM_ATTEMPTS = 10


def repeat(interval: float, action: Callable[[], object]) -> None:
    """Call a function in a thread of its own. An exception ends the daemon, because a dead probe looks silent."""

    def loop() -> None:
        while True:
            action()
            time.sleep(interval)

    daemon.spawn(loop)


class Daemon:
    """Connects the probes, etcd and the two decisions."""

    def __init__(self, config: settings.Settings, cluster: Cluster) -> None:
        self._config, self._cluster = config, cluster
        self._clock = probes.RunningClock()
        self._leader, self._disk, self._patroni, self._steps = (probes.Silence(self._clock.now) for _ in range(4))
        self._packet_filter = PacketFilter([config.postgresql_port, config.patroni_port])
        self._voter = Voter(config, cluster, self._packet_filter, self._leader, time.monotonic)
        self._resignation = Resignation(config, cluster, PatroniUnit(), self._disk, self._patroni)
        self._status = ""

    def _probe_leader_postgresql(self) -> None:
        if member := self._config.members.get(self._voter.target):
            self._leader.record(
                probes.postgresql_answers(member, self._config.postgresql_port, self._config.fence_seconds)
            )

    def _probe_leader_patroni(self) -> None:
        # A Patroni that answers is restarting its PostgreSQL, and fails over itself if that takes too long.
        if (member := self._config.members.get(self._voter.target)) and self._leader.seconds > 2 * PROBE_SECONDS:
            # Only /patroni runs a query, and so shows a frozen server. With a stopped one it retries for up to 2 s.
            is_stopped = probes.is_refused(member, self._config.postgresql_port, PROBE_SECONDS)
            path = "/liveness" if is_stopped else "/patroni"
            self._leader.record(
                probes.patroni_answers(member, self._config.patroni_port, path, self._config.fence_seconds)
            )

    def _probe_own_patroni(self) -> None:
        if self._resignation.is_watching:
            member = self._config.members[self._config.name]
            self._patroni.record(
                probes.patroni_answers(member, self._config.patroni_port, "/liveness", self._config.resign_seconds)
            )

    def _probe_own_disk(self) -> None:
        if self._resignation.is_watching:
            probes.write_to_disk(self._config.data_dir)
            self._disk.record(True)
            # When Patroni is stopped, it closes its API first and keeps the lock until the last checkpoint is written.
            self._patroni.record(probes.is_shutting_down(self._config.data_dir))

    def _report(self, status: str) -> None:
        if status != self._status:
            self._status = status
            files.replace(STATUS_FILE, status.encode("ascii", "replace").decode() + "\n")
            (log.info if status == "healthy" else log.error)(status)

    def _step(self) -> float:
        """Return the seconds until the next step."""
        self._resignation.resume_if_disk_works()
        try:
            view = self._cluster.read()
            self._resignation.step(view)
            self._voter.step(view)
        except EtcdError as error:
            if self._steps.seconds > UNHEALTHY_SECONDS and not self._status.startswith("found no answer"):
                self._report(f"found no answer from etcd ({error}), expected one. Check the health of etcd.")
        except Problem as problem:
            self._report(f"cannot change the packet filter: {problem}")
            time.sleep(POLL_SECONDS)
        else:
            self._steps.record(True)
            self._report("healthy")
        return URGENT_POLL_SECONDS if self._is_urgent() else POLL_SECONDS

    def _is_urgent(self) -> bool:
        overdue_seconds = self._leader.seconds - self._config.fence_seconds
        return self._voter.is_voting or bool(self._voter.target and -POLL_SECONDS < overdue_seconds < 5 * POLL_SECONDS)

    def run(self) -> None:
        """Does not return."""
        self._packet_filter.check(self._config.members[self._config.name].address)
        repeat(probes.TICK_SECONDS, self._clock.now)
        repeat(PROBE_SECONDS, self._probe_leader_postgresql)
        repeat(PROBE_SECONDS, self._probe_leader_patroni)
        repeat(SELF_PROBE_SECONDS, self._probe_own_patroni)
        repeat(SELF_PROBE_SECONDS, self._probe_own_disk)
        systemd.notify("READY=1")
        daemon.run(self._step)


def rearm(cluster: Cluster) -> None:
    """End the cooldown, through any member of etcd that answers."""
    for attempts_left in reversed(range(REARM_ATTEMPTS)):
        try:
            print("rearmed" if cluster.rearm() else "already armed")
        except EtcdError as error:
            if not attempts_left:
                raise Problem(f"found no answer from etcd ({error}), expected one. Check the health of etcd.") from None
        else:
            return


def main() -> int:
    """Entry point."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=("run", "rearm"))
    options = parser.parse_args()
    try:
        config = settings.load(settings.PATH)
        # The local member first: it is the one that is still there when another node is lost.
        local = f"{config.members[config.name].fqdn}:"
        hosts = sorted(config.etcd_hosts, key=lambda host: not host.startswith(local))
        cluster = Cluster(Client(hosts, config.tls_dir), config.scope)
        if options.command == "rearm":
            rearm(cluster)
        else:
            Daemon(config, cluster).run()
    except Problem as problem:
        print(problem, file=sys.stderr)
        return 1
    return 0
