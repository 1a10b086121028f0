"""An upgrade that is killed goes on when it is called again; a package that breaks its daemon stops it at the first node, and the way back works.

Runs on the control host of a lab (LAB) that is up.
"""

import datetime
import json
import os
import re
import signal

import pytest

from tests.support import ROOT, playbooks
from tests.support.commands import one_line
from tests.support.lab.cluster import wait_for_health
from tests.support.nodes import on

INVENTORY = ["-i", "inventories/lab/hosts.yml"]
UPGRADE = [*INVENTORY, "playbooks/upgrade.yml", "-e"]


def bash(node, script, stdin=""):
    """What it prints. Only its last command has to succeed."""
    return on(node, "bash", "-c", script, "bash", stdin=stdin, timeout=600)


def publish(node, *packages, broken="/none"):
    """Newer packages for a node, as if Debian had just published them."""
    words = " ".join(packages)
    return bash(
        node,
        f"cat >/run/newer-packages; BROKEN={broken} bash /run/newer-packages {words}",
        (ROOT / "tests/newer-packages").read_text(encoding="utf-8"),
    )


def upgrade(nodes, *words, code=0):
    """Upgrade some nodes to the end."""
    done = playbooks.run(
        *UPGRADE, f"only={nodes}", *words, env={"ANSIBLE_SHOW_CUSTOM_STATS": "1"}, code=code, timeout=1800
    )
    return one_line(done.stdout)


def kill_upgrade_at(nodes, text):
    """Start an upgrade, and kill it as soon as the playbook of a node prints this text."""
    output = []
    with playbooks.start(*UPGRADE, f"only={nodes}", env={"PYTHONUNBUFFERED": "1"}) as run:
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
    version, newer, _ = bash(node, f"dpkg-query --show --showformat='${{Version}}' {package}").partition("+newer")
    if not newer:
        return
    bash(node, f"DEBIAN_FRONTEND=noninteractive apt-get install --allow-downgrades --yes {package}={version}")
    wait_for_health(120, *INVENTORY, timeout=None)


def roll_back(node):
    """With the command of roles/upgrade/README.md."""
    publish(node, "--remove")
    (command,) = (
        line.strip()
        for line in (ROOT / "roles/upgrade/README.md").read_text(encoding="utf-8").splitlines()
        if line.startswith("    xargs ")
    )
    bash(node, f"apt-get update --quiet=2 && {command}")


@pytest.fixture(name="archives", autouse=True)
def fixture_archives():
    """No newer packages are left."""
    yield
    for node in ("lb2", "ops1", "mail2", "mail3"):
        publish(node, "--remove")


def test_one_that_is_killed_goes_on():
    """Killed as ops1 gets its packages, as lb2 is drained, and between the packages and the restarts of lb2."""
    for node in ("ops1", "lb2"):
        publish(node, "libssl3t64")
    before = bash("lb2", "systemctl show --property ExecMainStartTimestamp haproxy")
    kill_upgrade_at("ops1,lb2", "TASK [upgrade : Upgrade the packages]")
    kill_upgrade_at("ops1,lb2", "changed: [lb2]")
    kill_upgrade_at("ops1,lb2", "TASK [upgrade : See which services run files that were replaced]")
    upgrade("ops1,lb2")
    assert bash("lb2", "systemctl show --property ExecMainStartTimestamp haproxy") != before
    assert "There is nothing to upgrade." in upgrade("ops1,lb2")


def test_the_window_ends_before_all_are_done():
    """The next run does the others; the next job reads which."""
    for node, seconds in {"ops1": 30, "lb2": 3600}.items():
        publish(node, "libssl3t64")
        bash(node, f"echo {seconds} >/etc/ha-mail/upgrade-seconds")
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
    assert bash("lb2", "cat /etc/ha-mail/maintenance").strip() == "drain", "it stays out of service"
    assert reason.search(upgrade("lb2", code=2)), "called again without a repair, it says the same"
    roll_back("lb2")
    upgrade("lb2")
    assert bash("lb2", "cat /etc/ha-mail/maintenance").strip() == "ready"


def test_a_dovecot_that_fails_the_canary():
    """It could start, but not deliver. The second mail server keeps its packages."""
    nodes = ("mail2", "mail3")
    version = "dpkg-query --show --showformat='${Version}' dovecot-lmtpd"
    for node in nodes:
        install_debians_version(node, "dovecot-lmtpd")
        publish(node, "dovecot-lmtpd", broken="/usr/lib/dovecot/lmtp")
    said = upgrade(",".join(nodes), code=2)
    (broken,) = (node for node in nodes if "+newer" in bash(node, version))
    for expected in (f"The upgrade stopped at {broken}", "has failed the replication canary", "for a rollback"):
        assert expected in said, said[-3000:]
    assert bash(broken, "cat /etc/ha-mail/maintenance").strip() == "drain", "it stays out of service"
    for node in nodes:
        publish(node, "--remove")
    roll_back(broken)
    upgrade(broken)
    assert bash(broken, "cat /etc/ha-mail/maintenance").strip() == "ready"
