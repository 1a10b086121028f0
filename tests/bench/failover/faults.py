"""The faults, under their names in role drill. Each is a context manager that repairs the node on exit."""

import contextlib
import json

from tests.torture import faults
from tests.torture.accounts import database_leader
from tests.torture.lab import LabError
from tests.torture.schedule import Fault


def owners(lab, address):
    return [node for node in lab.nodes.values() if f" {address}/" in node.run("ip", "-4", "-brief", "address")]


def _leader(lab, _vip):
    """Armed, because a fast failover is allowed only once in ten minutes."""
    for node in lab.having("patroni"):
        node.run("/usr/local/lib/ha-mail/patroni-fence", "rearm")
    return database_leader(lab)


def _load_balancer(lab, vip):
    [node] = owners(lab, vip)
    return node


def _firewall(lab, vip):
    [route] = json.loads(lab.outside.run("ip", "-json", "route", "get", vip))
    [node] = owners(lab, route["gateway"])
    return node


@contextlib.contextmanager
def power_off(_lab, node):
    """The node is frozen, and killed only afterwards: real survivors lose no CPU time to the end of its processes."""
    commands = "".join(f"link set {link} down\n" for link in [*node.links(), "eth0"])
    try:
        # Node.freeze would wait, and a frozen firewall still forwards.
        (node.cgroup / "cgroup.freeze").write_text("1")
        node.run("ip", "-batch", "-", stdin=commands)
        yield
    finally:
        try:
            node.kill()
        finally:
            node.start()


def _of_torture(injector_class, kind):
    @contextlib.contextmanager
    def inject(lab, node):
        injector = injector_class(Fault(kind, node.name, 0), lab, None)
        try:
            injector.inject()
            if error := injector.details.get("text"):
                raise LabError(f"the fault could not be injected: {error}")
            yield
        finally:
            injector.heal()

    return inject


# For each fault: what finds the node, and what breaks it.
FAULTS = {
    "mailserver-power-off": (_leader, power_off),
    "mailserver-cut": (_leader, _of_torture(faults.Isolated, "node-isolated")),
    "dovecot-killed": (_leader, _of_torture(faults.Daemon, "dovecot-killed")),
    "loadbalancer-power-off": (_load_balancer, power_off),
    "haproxy-frozen": (_load_balancer, _of_torture(faults.Daemon, "haproxy-frozen")),
    "firewall-power-off": (_firewall, power_off),
}
