"""Which nodes are in maintenance. Kept on disk, because a node that reboots cannot report it."""

import json
import pathlib

from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster
from ha_mail import files, log


def joining_nodes(cluster: Cluster) -> list[str]:
    """The holders of seats that this monitor does not know yet.

    A new mail server gets its seats some minutes before the monitors are configured for it. It starts in maintenance.
    """
    return sorted({host for address in cluster.addresses for host in address["holders"]} - cluster.nodes.keys())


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
