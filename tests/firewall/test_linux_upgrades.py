"""Upgrading a Debian firewall, without one: what its shell says was written down. With a real pair: tests/e2e/test_firewall_upgrade.py."""

import itertools

import pytest
from test_linux import Shell

from ansible_collections.mail.ha.plugins.plugin_utils._firewall import linux_upgrades as upgrades
from ansible_collections.mail.ha.plugins.plugin_utils._firewall.dialect import DialectError, Refusal
from ansible_collections.mail.ha.plugins.plugin_utils._firewall.linux import Linux
from ansible_collections.mail.ha.plugins.plugin_utils._firewall.vyos import DIALECT as VYOS

SIMULATED = """The following packages have been kept back:
  linux-image-amd64
Inst conntrackd [1:1.4.8-1] (1:1.4.8-2 Debian:13.3/stable [amd64])
Inst libssl3t64 [3.5.1-1] (3.5.1-1+deb13u1 Debian-Security:13/stable-security [amd64])
Conf conntrackd (1:1.4.8-2 Debian:13.3/stable [amd64])"""
OLD = """conntrackd 1:name=systemd:/system.slice/conntrackd.service 0::/
sshd-session 0::/system.slice/ssh.service
dbus-daemon 0::/system.slice/dbus.service
bash 0::/user.slice/user-1000.slice/session-4.scope"""


def firewall():
    answers = {
        "simulate": (SIMULATED, 0),
        "grep": (OLD, 0),
        "reboot-required": ("", 0),
        "uname": ("6.12.9", 0),
        "ls /boot": ("", 0),
        "": ("", 0),
    }
    return Shell(answers)


def test_what_there_is_to_upgrade():
    found = Linux(firewall()).upgrades(False)
    assert [package["name"] for package in found["packages"]] == ["conntrackd", "libssl3t64"] and found[
        "kept_back"
    ] == ["linux-image-amd64"]
    assert found["restart"] == ["conntrackd.service"] and found["reboot"] == [
        "dbus.service runs files that were replaced."
    ]
    assert [package["name"] for package in Linux(firewall()).upgrades(True)["packages"]] == ["libssl3t64"]


def test_lists_that_could_not_be_fetched_are_reported():
    error = "Failed to fetch http://archive.test/dists/trixie/InRelease  Temporary failure resolving 'archive.test'"
    shell = Shell({" update": (f"W: {error}\nW: Some index files failed to download.", 0), "": ("", 0)})
    assert Linux(shell).upgrades(False)["refresh_errors"] == [error]
    assert Linux(firewall()).upgrades(False)["refresh_errors"] == []


def test_versions_before_are_noted_down_before_anything_is_replaced():
    shell = firewall()
    Linux(shell).upgrade([{"name": "a", "old": "1", "new": "2"}, {"name": "b", "old": None, "new": "1"}])
    noted, _fetched, installed = shell.asked
    assert "printf '%s\\n' a=1 | sudo" in noted and "packages-before-upgrade" in noted
    assert "--no-install-recommends install a b >/dev/null" in installed and "force-confold" in installed


def test_a_reboot_is_over_when_the_machine_has_begun_anew():
    answers = iter(["one", "told", "one", DialectError("gone"), "two"])

    def run(_command, deadline=None):
        answer = next(answers)
        if isinstance(answer, Exception):
            raise answer
        return answer

    upgrades.reboot(run, Shell({}), 60, itertools.count(step=5).__next__, lambda _seconds: None)
    assert next(answers, None) is None
    with pytest.raises(DialectError, match="20 s later nobody can log in, or it runs as before"):
        upgrades.reboot(
            lambda _command, deadline=None: "one",
            Shell({}),
            20,
            itertools.count(step=5).__next__,
            lambda _seconds: None,
        )


def test_others_are_upgraded_by_their_vendors_way():
    with pytest.raises(Refusal, match=r"VyOS.* is upgraded by its vendor's procedure"):
        VYOS(Shell({})).upgrades(False)
