"""Routine playbooks at the site that is not active, on the lab two-sites without a witness. The tests run in order."""

import functools
import time

import pytest

from tests.support import nodes, waiting
from tests.support.lab import LAB
from tests.support.lab.two_sites import SITES, find, is_on_far_disk, link, run, save, status, wait_for_modes
from tests.torture.lab import Node

FAR = f"{LAB}-far1"
# A plain run skips the roles of a node that has not changed.
APPLY_ALL_ROLES = "site_b mail.ha.site -e mail_force_roles=true"

wait_for = functools.partial(waiting.wait_for, interval=0.5)


def assert_state(subject, epoch, far_mode, standby):
    wait_for_modes(site_a="active", site_b=far_mode)
    for name in SITES["site_a"] + SITES["site_b"]:
        found = status(name)
        assert (found["active"], found["epoch"], found["standby"]) == ("site_a", epoch, standby), name
    assert [flagged for _uid, flagged in find("mail1", subject)] == [True]
    wait_for(lambda: is_on_far_disk(subject), 60, "the message on the disk of far1")
    if far_mode == "passive":
        wait_for(lambda: status("far1")["directory"].get("primary") is False, 60, "a standby database on far1")


@pytest.fixture(name="subject", scope="module")
def fixture_subject():
    wait_for_modes(site_a="active", site_b="passive")
    subject = save("mail1")
    assert_state(subject, status("mail1")["epoch"], "passive", standby=True)
    return subject


@pytest.mark.usefixtures("subject")
def test_the_bandwidth_limit_delays_a_large_message_and_no_small_one():
    """The lab's 48 Mbit/s are 2 MB/s for each of three nodes. Base64 makes 27 MB of these 20."""
    began = time.monotonic()
    large = save("mail1", "ben@alpha.test", megabytes=20)
    small = save("mail1")
    wait_for(lambda: is_on_far_disk(small), 5, "the small message on the disk of far1")
    wait_for(lambda: is_on_far_disk(large), 60, "the large message on the disk of far1")
    assert time.monotonic() - began > 12


def test_an_upgrade_with_a_reboot_leaves_the_site_passive(subject):
    epoch, pid = status("mail1")["epoch"], Node(LAB, "far1").pid
    with nodes.restarting_nodes():
        run("site_b mail.ha.upgrade -e upgrade=security -e reboot=always")
    assert Node(LAB, "far1").pid != pid
    assert_state(subject, epoch, "passive", standby=True)


def test_site_yml_leaves_the_site_passive(subject):
    epoch = status("mail1")["epoch"]
    run(APPLY_ALL_ROLES)
    assert_state(subject, epoch, "passive", standby=True)


def test_a_fenced_site_stays_closed_through_site_yml(subject, monkeypatch):
    run("site_a mail.ha.switch_site -e to=site_b")
    far, epoch = Node(LAB, "far1"), status("far1")["epoch"] + 1
    link("cut")
    try:
        monkeypatch.setenv("FENCE_COMMAND", "(exit 3)\ntrue")
        assert "ended with exit code 3" in run("site_a mail.ha.switch_site -e to=site_a", succeeds=False)
        assert status("far1")["mode"] == "active"
        assert "active" not in [status(name)["mode"] for name in SITES["site_a"]]
        monkeypatch.setenv("FENCE_COMMAND", f"podman kill {FAR}")
        run("site_a mail.ha.switch_site -e to=site_a")
        assert not Node(LAB, "far1").pid
    finally:
        monkeypatch.delenv("FENCE_COMMAND")
        link("restore")
        far.inspect()
        if not far.pid:
            far.start()
    wait_for(lambda: status("far1").get("active") == "site_a", 90, "far1 to learn of the switch")
    for command in ("site_b mail.ha.site", APPLY_ALL_ROLES):
        run(command)
        assert_state(subject, epoch, "closed", standby=False)
    assert "site_b is closed" in run("site_b mail.ha.upgrade_node -e node=far1", succeeds=False)


def test_a_new_machine_becomes_the_standby(subject):
    epoch, before = status("mail1")["epoch"], find("mail1", subject)
    nodes.remove("far1", check=False, timeout=None)
    run("site_b playbooks/lab-up.yml -e lab_only=far1")
    assert not is_on_far_disk(subject)
    assert "and then mail.ha.rejoin_site" in run("site_b mail.ha.rebuild_node -e node=far1", succeeds=False)
    run("site_b mail.ha.site")
    assert_state(subject, epoch, "passive", standby=False)
    run("site_b mail.ha.rejoin_site -e site=site_b")
    assert_state(subject, epoch, "passive", standby=True)
    run("site_a mail.ha.switch_site -e to=site_b")
    assert find("far1", subject) == before
    run("site_a mail.ha.switch_site -e to=site_a")
    assert_state(subject, epoch + 2, "passive", standby=True)
