"""The part of the leader: stop PostgreSQL if its disk or its Patroni hangs, so that the replicas find it silent."""

import signal

from ha_mail import log
from ha_mail.cluster.leader_fence.cluster import Cluster, View
from ha_mail.cluster.leader_fence.probes import Silence
from ha_mail.cluster.leader_fence.settings import Settings
from ha_mail.cluster.leader_fence.unit import PatroniUnit


class Resignation:
    """The probes of `disk` and `patroni` run while `is_watching`."""

    def __init__(
        self, settings: Settings, cluster: Cluster, unit: PatroniUnit, disk: Silence, patroni: Silence
    ) -> None:
        self._settings, self._cluster, self._unit = settings, cluster, unit
        self._disk, self._patroni = disk, patroni
        self._answers_at_suspension: int | None = None
        self.is_watching = False

    def resume_if_disk_works(self) -> None:
        """Needs no etcd."""
        if self._answers_at_suspension not in {None, self._disk.answers}:
            self._unit.send("patroni", signal.SIGCONT)
            self._answers_at_suspension = None
            self._patroni.reset()
            log.notice("the database's disk works again; resumed Patroni")

    def step(self, view: View) -> None:
        """Act on a view that was just read."""
        was_watching, self.is_watching = self.is_watching, view.leader == self._settings.name and view.can_fail_over
        if not (was_watching and self.is_watching):
            self._disk.reset()
            self._patroni.reset()
            return
        timeout = self._settings.resign_seconds
        if self._answers_at_suspension is not None or max(self._disk.seconds, self._patroni.seconds) < timeout:
            return
        # If storage that all nodes share has stalled, this fails, and no replica could do better.
        self._cluster.grant(timeout)
        answers = self._disk.answers
        if self._disk.seconds >= timeout:
            reason = "the database's disk has not completed a write"
            self._answers_at_suspension = answers
            # Patroni would keep the lock while it tries to start PostgreSQL on that disk.
            self._unit.send("patroni", signal.SIGSTOP)
        elif self._patroni.seconds >= timeout:
            reason = "Patroni has not answered"
        else:
            return
        # A regular shutdown writes to the disk, and clients would wait at a server that confirms nothing.
        killed = self._unit.send("postgres", signal.SIGKILL)
        self._patroni.reset()
        log.error(f"giving up the lead: {reason} for {timeout:g} s; killed {killed} processes of PostgreSQL")
