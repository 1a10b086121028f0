"""A built mail server boots on Debian's kernel, with AppArmor enforced. Containers test neither.

Needs a lab with Internet mail (LAYOUT=internet), which is stopped meanwhile, and qemu-system-x86 on an amd64 machine.
The guest has no peers, so it has no quorum and carries no mail. Of role base's kernel settings it has only net.*, as a
container does. Its logs are kept in .cache/real-kernel.
"""

import json
import pathlib
import platform
import shutil
import tempfile

import pytest

from tests.support import ROOT, nodes
from tests.support.lab import MAILSERVERS, virtual_machine

# It is a monitor too, so it runs every daemon of a new site.
NODE = "mail2"
OUTPUT = ROOT / ".cache/real-kernel"
CONFINED = ("chronyd", "unbound", "postsrsd")


@pytest.fixture(name="services", scope="module")
def fixture_services():
    """The enabled services that run in the container."""
    running = nodes.on(NODE, "systemctl", "list-units", "--type=service", "--state=running", "--output=json")
    enabled = nodes.on(NODE, "systemctl", "list-unit-files", "--type=service", "--state=enabled", "--output=json")
    return {unit["unit"] for unit in json.loads(running)} & {unit["unit_file"] for unit in json.loads(enabled)}


@pytest.fixture(name="guest", scope="module")
def fixture_guest(services):
    assert platform.machine() == "x86_64", f"found {platform.machine()}, expected a node image for amd64"
    assert {"postfix.service", "dovecot.service", "unbound.service"} <= services
    interfaces = virtual_machine.read_interfaces(NODE)
    shutil.rmtree(OUTPUT, ignore_errors=True)
    OUTPUT.mkdir(parents=True)
    # The copy has the lab's secrets, and does not fit into a /tmp in memory.
    with tempfile.TemporaryDirectory(dir=OUTPUT) as directory:
        root = pathlib.Path(directory, "root")
        try:
            nodes.podman("stop", "--time=60", *map(nodes.container, MAILSERVERS), timeout=300)
            virtual_machine.copy_disk(NODE, root)
            kernel = virtual_machine.install_kernel(root)
            virtual_machine.adapt(root, interfaces, pathlib.Path(__file__).with_name("real_kernel_guest.py"))
            written = virtual_machine.boot(root, kernel, OUTPUT)
        finally:
            for node in MAILSERVERS:
                nodes.power_on(node)
    assert written, f"the guest has reported nothing; see {OUTPUT}/console.log"
    report = json.loads(written)
    (OUTPUT / "journal.log").write_text(report.pop("journal"))
    print(f"\nkernel {report['kernel']}, {len(services)} services")
    return report


def test_no_unit_fails_or_restarts(guest):
    units = guest["units"].values()
    assert [unit for unit in units if unit["ActiveState"] == "failed" or unit.get("NRestarts", "0") != "0"] == []


def test_the_services_of_the_container_run(guest, services):
    states = {name: guest["units"][name]["SubState"] for name in services}
    assert {name: state for name, state in states.items() if state != "running"} == {}


def test_the_profiles_are_enforced(guest):
    labels = {program: guest["profiles"].get(program, "") for program in CONFINED}
    assert all(label.endswith("(enforce)") for label in labels.values()), labels


def test_nothing_is_denied(guest):
    assert guest["provoked"], "a deliberate denial was not seen"
    assert guest["denials"] == []
