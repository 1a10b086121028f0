"""An upgrade that is killed goes on when it is called again; a package that breaks its daemon stops it at the first node, and the way back works.

Runs on the control host of a lab (LAB) that is up.
"""

import datetime
import json
import os
import pathlib
import re
import signal
import subprocess
import time

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
LAB = os.environ["LAB"]
UPGRADE = ["ansible-playbook", "-i", "inventories/lab/hosts.yml", "playbooks/upgrade.yml", "-e"]


def on(node, command, given=None):
    """Run a command on a node, for bash; return what it prints."""
    done = subprocess.run(["podman", "exec", "-i", f"{LAB}-{node}", "bash", "-c", command, "bash"], input=given, capture_output=True, text=True, timeout=600,
                          check=False)
    assert done.returncode == 0, f"{command} on {node}: {done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done.stdout


def publish(node, *packages, broken="/none"):
    """Newer packages for a node, as if Debian had just published them."""
    words = " ".join(packages)
    return on(node, f"cat >/run/newer-packages; BROKEN={broken} bash /run/newer-packages {words}", (ROOT / "tests/newer-packages").read_text(encoding="utf-8"))


def upgrade(nodes, *words, code=0):
    """Upgrade some nodes to the end."""
    done = subprocess.run([*UPGRADE, f"only={nodes}", *words], capture_output=True, text=True, timeout=1800, check=False, cwd=ROOT,
                          env={**os.environ, "ANSIBLE_SHOW_CUSTOM_STATS": "1"})
    assert done.returncode == code, done.stdout[-5000:] + done.stderr[-1000:]
    return " ".join(done.stdout.split())


@pytest.fixture(name="archives", autouse=True)
def fixture_archives():
    """No newer packages are left."""
    yield
    for node in ("lb2", "ops1"):
        publish(node, "--remove")


def test_one_that_is_killed_goes_on():
    """Killed with all its processes, three times, later each time."""
    for node in ("ops1", "lb2"):
        publish(node, "libssl3t64")
    before = on("lb2", "systemctl show --property ExecMainStartTimestamp haproxy")
    for seconds in (25, 40, 60):
        with subprocess.Popen([*UPGRADE, "only=ops1,lb2"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, cwd=ROOT, start_new_session=True) as run:
            time.sleep(seconds)
            os.killpg(run.pid, signal.SIGKILL)
    upgrade("ops1,lb2")
    assert on("lb2", "systemctl show --property ExecMainStartTimestamp haproxy") != before
    assert "There is nothing to upgrade." in upgrade("ops1,lb2")


def test_the_window_ends_before_all_are_done():
    """The next run does the others; the next job reads which."""
    for node, seconds in {"ops1": 30, "lb2": 3600}.items():
        publish(node, "libssl3t64")
        on(node, f"echo {seconds} >/etc/ha-mail/upgrade-seconds")
    now = datetime.datetime.now()
    window = "-".join((now + datetime.timedelta(minutes=minutes)).strftime("%H:%M") for minutes in (-1, 15))
    said = upgrade("ops1,lb2", "-e", f"window={window}")
    assert f"The window {window} ends before they would be ready, so they wait for the next run: lb2." in said
    result = json.loads(re.search(r'"upgrade_result": ({.*?})', said)[1])
    assert result == {"healthy": True, "upgraded": ["ops1"], "left": ["lb2"], "first_problem": ""}
    assert "lb2" in upgrade("ops1,lb2") and "There is nothing to upgrade." in upgrade("ops1,lb2")


def test_a_package_that_breaks_its_daemon():
    publish("lb2", "haproxy", broken="/usr/sbin/haproxy")
    said = upgrade("lb2", code=2)
    assert "The upgrade stopped at lb2" in said and "haproxy ran on lb2 before the upgrade, expected the same now" in said
    assert on("lb2", "cat /etc/ha-mail/maintenance").strip() == "drain", "it stays out of service"
    assert "haproxy ran on lb2 before the upgrade" in upgrade("lb2", code=2), "called again without a repair, it says the same"
    publish("lb2", "--remove")
    # The command of roles/upgrade/README.md.
    command, = (line.strip() for line in (ROOT / "roles/upgrade/README.md").read_text(encoding="utf-8").splitlines() if line.startswith("    xargs "))
    on("lb2", f"apt-get update --quiet=2 && {command}")
    upgrade("lb2")
    assert on("lb2", "cat /etc/ha-mail/maintenance").strip() == "ready"
