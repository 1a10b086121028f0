"""Which nodes are in maintenance. Kept on disk, because a node that reboots cannot report it."""

import json
import pathlib

from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster
from ha_mail import files, log

JOINING_SECONDS = 3600


class JoiningNodes:
    """A new mail server gets its seats some minutes before the monitors are configured for it.

    A holder that is unknown from the start is not joining: the daemon restarts when a node is deleted from the
    inventory. Nor is one that stays unknown, because this monitor missed its new configuration.
    """

    def __init__(self) -> None:
        self._deadlines: dict[str, float] | None = None

    def update(self, cluster: Cluster, now: float) -> bool:
        """Whether a node is joining. ``now`` is monotonic, in seconds."""
        unknown = {host for address in cluster.addresses for host in address["holders"]} - cluster.nodes.keys()
        if self._deadlines is None:
            # Until a mail server reports the stored placement, the holders are those of the configuration.
            if cluster.results.keys().isdisjoint(cluster.hosts_in("mailservers")):
                return False
            self._deadlines = dict.fromkeys(unknown, now)
        self._deadlines = dict.fromkeys(unknown, now + JOINING_SECONDS) | self._deadlines
        return any(now < self._deadlines[host] for host in unknown)


class Maintenance:
    """The last known state of each node."""

    def __init__(self, path: str) -> None:
        self._path = path
        self._hosts: set[str] = set()
        try:
            self._hosts = set(json.loads(pathlib.Path(path).read_bytes()))
        except FileNotFoundError:
            pass
        except (OSError, ValueError, TypeError) as error:
            log.warning("%s: %s; expected a list of hosts. Nodes that are down count as in service.", path, error)

    def update(self, cluster: Cluster) -> set[str]:
        """Take in the reported states, and return the hosts in maintenance."""
        states = cluster.maintenance_states()
        hosts = {host for host, state in states.items() if state in ("drain", "maint")}
        # A node that has left the cluster, or no longer has a maintenance state, is forgotten.
        expected = {host for host, node in cluster.nodes.items() if "maintenance" in node["checks"]}
        hosts |= (self._hosts & expected) - states.keys()
        if hosts != self._hosts:
            self._hosts = hosts
            try:
                files.replace(self._path, json.dumps(sorted(hosts)), durable=True)
            except OSError as error:  # a full disk must not stop the verdict
                log.warning("%s could not be saved: %s. Check the disk.", self._path, error)
        return hosts
