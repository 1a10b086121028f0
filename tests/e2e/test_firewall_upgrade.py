"""playbooks/upgrade-firewalls.yml on a real pair: newer packages on both members, and connections that live on.

Runs on the control host of the layout `pair` (LAYOUT=pair) after playbooks/firewalls.yml.
"""

import json
import subprocess
import threading
import time

import pytest
from firewall_lab import MEMBERS, PROBE, SERVE, own, roles

from tests.support import ROOT, nodes, playbooks
from tests.support.commands import one_line
from tests.support.nodes import on


def upgrade(*arguments, code=0):
    """Run the playbook; what it said, on one line."""
    return one_line(playbooks.run("playbooks/upgrade-firewalls.yml", *arguments, code=code).stdout)


def publish(*packages):
    """Newer packages for both members, as if Debian had just published them."""
    for member in MEMBERS:
        on(member, "bash", "-s", "--", *packages, stdin=(ROOT / "tests/newer-packages").read_text(encoding="utf-8"))


def versions(package):
    """What each member has of a package."""
    return {member: on(member, "dpkg-query", "--show", "--showformat=${Version}", package) for member in MEMBERS}


def begun(member):
    """When the processes of conntrackd began, and the machine."""
    return [
        on(member, "systemctl", "show", "--value", "--property", name, *unit)
        for name, *unit in (("ExecMainStartTimestamp", "conntrackd"), ("UserspaceTimestamp",))
    ]


@pytest.fixture(scope="module", autouse=True)
def fixture_archive():
    """The only archive is the one with the newer packages: these firewalls reach no other."""
    for member in MEMBERS:
        on(member, "sed", "-i", "s/^deb /#deb /", "/etc/apt/sources.list")
    yield
    publish("--remove")
    for member in MEMBERS:
        on(member, "sed", "-i", "s/^#deb /deb /", "/etc/apt/sources.list")


@pytest.fixture(name="probe", scope="module")
def fixture_probe():
    """Starts connections through the pair, for so many seconds."""
    on("mail1", "systemctl", "stop", "pair-server", check=False)
    on("mail1", "systemd-run", "--quiet", "--collect", "--unit=pair-server", "python3", "-c", SERVE, "7000")
    address = own("mail1", "dmz0", 4)[0]
    yield lambda seconds: nodes.start(
        "outside", "python3", "-c", PROBE, address, "7000", str(seconds), stdout=subprocess.PIPE
    )
    on("mail1", "systemctl", "stop", "pair-server")


def test_both_are_upgraded_while_connections_live_on(probe):
    publish("conntrackd", "libmnl0")
    active, standby = roles()
    before, old = versions("conntrackd"), {member: begun(member) for member in MEMBERS}
    assert "conntrackd" in upgrade("--check") and versions("conntrackd") == before
    began = time.monotonic()
    with probe(150) as running:
        said = upgrade("--diff")
        took = time.monotonic() - began
        assert running.poll() is None, f"it took {took:.0f} s, longer than the connections"
        found = json.loads(running.communicate(timeout=200)[0])
    print(f"\nupgrade-firewalls.yml: {took:.0f} s; {json.dumps(found)}")
    assert found["errors"] == [] and max(gap for gap, _began in found["gaps"].values()) < 5
    assert all("+newer" in version for version in versions("conntrackd").values()) and said.count("conntrackd") >= 2
    assert all(begun(member)[0] != old[member][0] and begun(member)[1] == old[member][1] for member in MEMBERS)
    assert roles() == (standby, active)
    again = upgrade()
    assert again.count("there is nothing to upgrade") == 2 and "changed=0" in again and "changed=1" not in again


def test_the_standby_starts_anew():
    active, standby = roles()
    before = begun(standby)[1], begun(active)[1]

    def power():
        """A container that stops is not started by what would start a machine."""
        nodes.podman("wait", nodes.container(standby))
        nodes.clean_up(standby)
        nodes.power_on(standby)

    machine = threading.Thread(target=power)
    machine.start()
    upgrade("-e", "reboot=always", "-e", "stop_after=1")
    machine.join(timeout=10)
    assert begun(standby)[1] != before[0] and begun(active)[1] == before[1] and roles() == (active, standby)
