"""How the benchmarks reach the nodes of a lab (LAB)."""

import contextlib
import json
import pathlib
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))

from tests.support import playbooks
from tests.support.nodes import container, exec_command, podman

MAILSERVERS = ("mail1", "mail2", "mail3")
MONITORS = ("ops1", "mail3")
REPLICATOR = "/usr/local/lib/ha-mail/replicator"
WAIT_SECONDS = 240


def run(*command, stdin=""):
    return subprocess.run(command, check=True, input=stdin, stdout=subprocess.PIPE, text=True).stdout


def on(node, *command, stdin=""):
    return run(*exec_command(container(node), *command, has_input=True), stdin=stdin)


def seats():
    """{seat: [preferred holder, other holder]}"""
    return json.loads(on("mail1", "cat", "/etc/ha-mail/replicator.json"))["seats"]


def status(node):
    return json.loads(on(node, REPLICATOR, "status", "--json"))


def wait_until(condition, what):
    """A command that fails, as on a node that is starting, counts as not yet."""
    deadline = time.monotonic() + WAIT_SECONDS
    while time.monotonic() < deadline:
        with contextlib.suppress(subprocess.CalledProcessError):
            if condition():
                return
        time.sleep(1)
    sys.exit(f"not within {WAIT_SECONDS} s: {what}")


def wait_until_settled():
    def is_settled(node):
        preferred = {seat for seat, holders in seats().items() if holders[0] == node}
        with contextlib.suppress(subprocess.CalledProcessError):  # an earlier release has no hold-down to end
            on(node, "sh", "-c", "/usr/local/lib/ha-mail/vrrp-addresses failback 2>&1")
        state = status(node)["seats"]
        return all(
            seat["copy"] == "the same" and not seat["degraded"] and (seat["role"] == "primary") == (name in preferred)
            for name, seat in state.items()
        )

    wait_until(lambda: all(map(is_settled, MAILSERVERS)), "each seat is on its preferred holder, and fully redundant")


@contextlib.contextmanager
def probers_stopped():
    """Each IMAP probe ends with an empty sync, which would improve the measured replication lag."""
    try:
        for node in MONITORS:
            on(node, "systemctl", "stop", "ha-mail-prober")
        yield
    finally:
        for node in MONITORS:
            on(node, "systemctl", "start", "ha-mail-prober")


def bring_clients():
    playbooks.run(
        "playbooks/test-service.yml", "--limit", "outside", "-e", "test_service_args=--collect-only", timeout=None
    )
    podman("cp", "tests/bench/load.py", container("outside") + ":/root/e2e/load.py", timeout=None)


def load(what, *numbers, site="site.json"):
    """What load.py says of the first service address."""
    address = json.loads(on("outside", "cat", "/root/e2e/site.json"))["vips"][0]
    return json.loads(
        on(
            "outside",
            "env",
            "-C",
            "/root/e2e",
            f"E2E_SITE={site}",
            "python3",
            "load.py",
            what,
            address,
            *map(str, numbers),
        )
    )
