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
HEALTH = ["ansible-playbook", "-i", "inventories/lab/hosts.yml", "playbooks/check-health.yml"]


def on(node, command, given=None):
    """Run a command on a node, for bash; return what it prints."""
    done = subprocess.run(
        ["podman", "exec", "-i", f"{LAB}-{node}", "bash", "-c", command, "bash"],
        input=given,
        capture_output=True,
        text=True,
        timeout=600,
        check=False,
    )
    assert done.returncode == 0, f"{command} on {node}: {done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done.stdout


def publish(node, *packages, broken="/none"):
    """Newer packages for a node, as if Debian had just published them."""
    words = " ".join(packages)
    return on(
        node,
        f"cat >/run/newer-packages; BROKEN={broken} bash /run/newer-packages {words}",
        (ROOT / "tests/newer-packages").read_text(encoding="utf-8"),
    )


def upgrade(nodes, *words, code=0):
    """Upgrade some nodes to the end."""
    done = subprocess.run(
        [*UPGRADE, f"only={nodes}", *words],
        capture_output=True,
        text=True,
        timeout=1800,
        check=False,
        cwd=ROOT,
        env={**os.environ, "ANSIBLE_SHOW_CUSTOM_STATS": "1"},
    )
    assert done.returncode == code, done.stdout[-5000:] + done.stderr[-1000:]
    return " ".join(done.stdout.split())


def kill_upgrade_at(nodes, text):
    """Start an upgrade, and kill it as soon as the playbook of a node prints this text."""
    output = []
    with subprocess.Popen(
        [*UPGRADE, f"only={nodes}"],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        cwd=ROOT,
        env={**os.environ, "PYTHONUNBUFFERED": "1"},
        start_new_session=True,
    ) as run:
        for line in run.stdout:
            output.append(line)
            if f"upgrade-node.yml | {text}" in line:
                os.killpg(run.pid, signal.SIGKILL)
                break
    assert run.returncode == -signal.SIGKILL, f"it ended without printing {text!r}:\n{''.join(output)[-5000:]}"


def result_of(said):
    """What an upgrade tells the next job."""
    return json.loads(re.search(r'"upgrade_result": ({.*?})', said)[1])


def install_debians_version(node, package):
    """The part role-upgrade leaves a version that no archive has any more, so nothing could go back to it."""
    version, newer, _ = on(node, f"dpkg-query --show --showformat='${{Version}}' {package}").partition("+newer")
    if not newer:
        return
    on(node, f"DEBIAN_FRONTEND=noninteractive apt-get install --allow-downgrades --yes {package}={version}")
    deadline = time.monotonic() + 120
    while (health := subprocess.run(HEALTH, capture_output=True, text=True, check=False, cwd=ROOT)).returncode:
        assert time.monotonic() < deadline, health.stdout[-5000:]


@pytest.fixture(name="archives", autouse=True)
def fixture_archives():
    """No newer packages are left."""
    yield
    for node in ("lb2", "ops1"):
        publish(node, "--remove")


def test_one_that_is_killed_goes_on():
    """Killed as ops1 gets its packages, as lb2 is drained, and between the packages and the restarts of lb2."""
    for node in ("ops1", "lb2"):
        publish(node, "libssl3t64")
    before = on("lb2", "systemctl show --property ExecMainStartTimestamp haproxy")
    kill_upgrade_at("ops1,lb2", "TASK [upgrade : Upgrade the packages]")
    kill_upgrade_at("ops1,lb2", "changed: [lb2]")
    kill_upgrade_at("ops1,lb2", "TASK [upgrade : See which services run files that were replaced]")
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
    assert result_of(said) == {"healthy": True, "upgraded": ["ops1"], "left": ["lb2"], "first_problem": ""}
    assert result_of(upgrade("ops1,lb2"))["upgraded"] == ["lb2"]
    assert "There is nothing to upgrade." in upgrade("ops1,lb2")


def test_a_package_that_breaks_its_daemon():
    install_debians_version("lb2", "haproxy")
    publish("lb2", "haproxy", broken="/usr/sbin/haproxy")
    said = upgrade("lb2", code=2)
    # ha-mail-web runs the same program.
    reason = re.compile("haproxy( and ha-mail-web)? ran on lb2 before the upgrade, expected the same now")
    assert "The upgrade stopped at lb2" in said and reason.search(said)
    assert on("lb2", "cat /etc/ha-mail/maintenance").strip() == "drain", "it stays out of service"
    assert reason.search(upgrade("lb2", code=2)), "called again without a repair, it says the same"
    publish("lb2", "--remove")
    # The command of roles/upgrade/README.md.
    (command,) = (
        line.strip()
        for line in (ROOT / "roles/upgrade/README.md").read_text(encoding="utf-8").splitlines()
        if line.startswith("    xargs ")
    )
    on("lb2", f"apt-get update --quiet=2 && {command}")
    upgrade("lb2")
    assert on("lb2", "cat /etc/ha-mail/maintenance").strip() == "ready"
