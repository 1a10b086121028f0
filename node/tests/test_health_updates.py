"""The job "updates" with the real apt, on an archive and a list of installed packages in a temporary directory."""

import os
import shutil

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._health.checks import CheckError
from ha_mail.metrics import Gauges
from ha_mail.monitoring.health import updates
from ha_mail.monitoring.health.schedule import failure

pytestmark = pytest.mark.skipif(not shutil.which("apt-get"), reason="needs apt")
DATE, TIMESTAMP = "Sat, 09 Jan 2027 08:00:00 UTC", 1799481600


def install(root, **packages):
    """A version with "!" is on hold."""
    (root / updates.INSTALLED).write_text(
        "".join(
            f"Package: {name}\nStatus: {'hold' if '!' in version else 'install'} ok installed\n"
            f"Architecture: all\nVersion: {version.rstrip('!')}\n\n"
            for name, version in packages.items()
        )
    )


def publish(root, suite, **packages):
    """Write the lists as "apt-get update" does."""
    prefix = root / updates.LISTS / f"mirror.test_dists_{suite}"
    prefix.with_name(f"{prefix.name}_Release").write_text(f"Origin: Debian\nSuite: {suite}\nDate: {DATE}\n")
    prefix.with_name(f"{prefix.name}_main_binary-amd64_Packages").write_text(
        "".join(
            f"Package: {name}\nArchitecture: all\nFilename: {name}.deb\nSize: 1\nVersion: {version}\n\n"
            for name, version in packages.items()
        )
    )


@pytest.fixture(name="root")
def fixture_root(tmp_path, monkeypatch):
    for directory in (updates.LISTS, "var/lib/dpkg", "var/cache/apt", "etc/apt", "proc", "run"):
        (tmp_path / directory).mkdir(parents=True)
    (tmp_path / "etc/apt/sources.list").write_text(
        "".join(f"deb [trusted=yes] http://mirror.test {suite} main\n" for suite in ("trixie", "trixie-security"))
    )
    (tmp_path / "apt.conf").write_text(
        f'Dir "{tmp_path}"; Dir::State::status "{tmp_path / updates.INSTALLED}"; APT::Architecture "amd64";\n'
    )
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "apt.conf"))
    install(tmp_path, dovecot="1", haproxy="1!", tzdata="1", postfix="2")
    publish(tmp_path, "trixie", tzdata="2")
    publish(tmp_path, "trixie-security", dovecot="2\nDepends: libnew", libnew="1", haproxy="2", postfix="2", exim="2")
    return tmp_path


def metrics(result):
    gauges = Gauges("ha_mail")
    updates.add_metrics(gauges, result)
    lines = (line.split() for line in gauges.text().splitlines() if not line.startswith("#"))
    return {name.removeprefix("ha_mail_"): float(value) for name, value in lines}


def test_held_packages_count_and_other_updates_do_not(root):
    assert metrics(updates.Updates(root)()) == {
        "security_list_timestamp_seconds": TIMESTAMP,
        "security_updates_pending": 2,
        "services_outdated": 0,
        "reboot_required": 0,
    }


@pytest.mark.parametrize("obstacle", ["pin", "point release", "missing dependency"])
def test_an_update_counts_although_apt_would_not_install_it(root, obstacle):
    install(root, dovecot="1")
    if obstacle == "pin":
        (root / "etc/apt/preferences").write_text("Package: dovecot\nPin: version 2\nPin-Priority: -1\n")
    elif obstacle == "point release":
        publish(root, "trixie", dovecot="10")
    else:
        publish(root, "trixie-security", dovecot="2\nDepends: missing")
    assert updates.Updates(root)()["pending"] == 1
    install(root, dovecot="3.0")  # of another length, or apt would take its cache for current
    assert updates.Updates(root)()["pending"] == 0


def test_apt_runs_only_after_a_change(root, monkeypatch):
    calls = []
    monkeypatch.setattr(asking, "substitute", lambda *arguments: calls.append(1) or asking.spawn(*arguments))
    job = updates.Updates(root)
    assert [job()["pending"], job()["pending"], len(calls)] == [2, 2, 1]
    install(root, postfix="2")
    assert job()["pending"] == 0
    publish(root, "trixie-security", postfix="3")
    assert job()["pending"] == 1


def test_restarts_and_reboots_are_noticed_without_apt(root):
    job = updates.Updates(root)
    job()
    (root / "proc/7").mkdir()
    (root / "proc/7/maps").write_text("7f00-7f01 r-xp 00000000 08:01 12 /usr/lib/libssl.so.3 (deleted)\n")
    (root / "proc/7/cgroup").write_text("0::/system.slice/dovecot.service\n")
    (root / "run/reboot-required").touch()
    found = metrics(job())
    assert (found["services_outdated"], found["reboot_required"]) == (1, 1)


@pytest.mark.parametrize("text", [None, "", "Date: yesterday\n"])
def test_without_a_dated_security_list_the_state_is_unknown(root, text):
    path = root / updates.LISTS / "mirror.test_dists_trixie-security_Release"
    if text is None:
        path.unlink()
    else:
        path.write_text(text)
    assert updates.security_list_time(root / updates.LISTS) == 0


def test_a_failing_apt_is_not_taken_for_a_node_without_updates(root):
    job, sources = updates.Updates(root), root / "etc/apt/sources.list"
    os.rename(sources, root / "saved")
    sources.write_text("dbe http://mirror.test trixie main\n")
    with pytest.raises(CheckError, match="cannot find the pending security updates"):
        job()
    assert metrics(failure("apt")) == {"security_list_timestamp_seconds": 0}
    os.rename(root / "saved", sources)
    assert job()["pending"] == 2
