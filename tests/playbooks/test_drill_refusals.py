"""drill.yml as a user runs it where a drill must not begin: exit code, one sentence, and that no host is touched."""

from __future__ import annotations

import json
import time

import pytest

from ansible_collections.mail.ha.plugins.modules import cluster_lock
from tests.support import ROOT
from tests.support.sites import Site, words


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    made = Site("lab", tmp_path)
    made.without_firewalls()
    passwords(made, "anna@alpha.test", "ben@alpha.test", "catchall@alpha.test", "cora@beta.test", "dave@beta.test")
    return made


def passwords(site, *accounts):
    """What accounts.yml leaves."""
    place = site.inventory / "secrets/bad-input-test/accounts"
    place.mkdir(parents=True)
    for account in accounts:
        (place / account).write_text("x" * 24, encoding="utf-8")


def drill(site, *arguments, fault="haproxy-frozen", playbook=ROOT / "playbooks/drill.yml", play=Site.play_forked):
    """Run a drill with its evidence and its lock inside the test's own directory."""
    arguments += ("-e", json.dumps({"__lock_nodes": ["localhost"], "__lock_dir": f"{site.directory}/lock"}))
    return play(
        site, playbook, "-e", f"drill_fault={fault}", "-e", f"drill_evidence_dir={site.directory}/drills", *arguments
    )


def refused(run, site, sentence):
    """It ended with this sentence, and nothing was touched."""
    assert run.returncode == 2, run.stdout
    assert sentence in words(run)
    assert not site.touched.exists()
    assert not list((site.directory / "drills").glob("2*")), "there is evidence of a drill that never began"


def test_a_site_that_does_not_allow_it(site):
    site.edit("group_vars/all/lab.yml", "mail_drills_allowed: true\n", "")
    refused(
        drill(site, play=Site.play),
        site,
        "This site does not allow drills; set mail_drills_allowed to true in its inventory if it may be broken on purpose.",
    )


def test_a_firewall_that_is_somebody_else_s(site):
    refused(
        drill(site, fault="firewall-killed"),
        site,
        "firewall-killed breaks a firewall, but the inventory has none; name another fault.",
    )


def test_commands_for_a_firewall_that_takes_none(tmp_path):
    site = Site("lab", tmp_path)
    site.edit("group_vars/all/site.yml", "mail_firewall_platform: linux", "mail_firewall_platform: vyos")
    refused(drill(site, fault="firewall-cut"), site, "firewall-cut needs Linux firewalls, and this site has others;")


def test_an_unknown_fault(site):
    run = drill(site, fault="haproxy-frosen")
    refused(run, site, "drill_fault: found 'haproxy-frosen', expected one of clock-off,")


def test_no_fault_at_all(site):
    refused(drill(site, fault=""), site, "Nothing says what to break; name it with -e drill_fault=NAME")


def test_no_host_outside(site):
    refused(
        drill(site, "-e", "ledger_from=moon"),
        site,
        "The inventory has no host moon to watch from outside; name one with -e ledger_from=HOST.",
    )


def test_a_target_that_does_not_have_it(site):
    refused(
        drill(site, "-e", "drill_target=mail1"),
        site,
        "drill_target: found 'mail1', expected one of lb1, lb2 for haproxy-frozen; name one of them.",
    )


def test_no_run_at_all(site):
    refused(drill(site, "-e", "drill_runs=0"), site, "drill_runs: found 0, expected 1 or more.")


def test_less_than_no_time(site):
    refused(drill(site, "-e", "drill_heal=-1"), site, "drill_heal: found -1, expected 0 or more seconds.")


def test_settings_of_the_ledger_that_are_none(site):
    refused(drill(site, "-e", "drill_ledger=rate=1"), site, "drill_ledger: found 'rate=1', expected settings by name;")


def test_power_that_cannot_be_switched(site):
    site.edit("group_vars/all/lab.yml", "  pause: podman pause {{ lab_name }}-{{ inventory_hostname }}\n", "")
    refused(
        drill(site, fault="mailserver-paused"),
        site,
        "mailserver-paused needs mail_power_commands with the keys pause and unpause; set them in the inventory.",
    )


def test_nobody_to_send_mail_to(site):
    """What is left of the list takes no mail, so the ledger would have found out after the check for full strength."""
    site.edit(
        "group_vars/all/accounts.yml",
        "mail_accounts:\n",
        "mail_accounts:\n  - {address: gone@alpha.test, state: absent}\nx_other_accounts:\n",
    )
    site.edit(
        "group_vars/all/accounts.yml",
        "mail_domains:\n",
        "mail_postmaster: ops@example.org\nmail_domains: [{name: alpha.test}]\nx_other_domains:\n",
    )
    site.edit("group_vars/all/accounts.yml", "mail_aliases:\n", "x_other_aliases:\n")
    refused(drill(site), site, "There is no account to send to: give a list,")


def test_passwords_that_are_not_here(site):
    (site.inventory / "secrets/bad-input-test/accounts/ben@alpha.test").unlink()
    refused(drill(site), site, "No password is kept for ben@alpha.test in")


@pytest.mark.parametrize("setting", ["state: absent", "enabled: false"])
def test_accounts_that_take_no_mail_are_no_mailboxes_of_the_ledger(site, setting):
    """They have no password, and need none: the ledger gets as far as the host that it sends from."""
    site.edit(
        "group_vars/all/accounts.yml",
        "mail_accounts:\n",
        f"mail_accounts:\n  - {{address: gone@alpha.test, {setting}}}\n",
    )
    run = site.play_forked(ROOT / "playbooks/ledger-start.yml")
    assert "gone@alpha.test" not in run.stdout and site.touched.exists(), run.stdout
    site.touched.unlink()
    run = site.play_forked(
        ROOT / "playbooks/ledger-start.yml", "-e", '{"ledger_accounts": ["ben@alpha.test", "gone@alpha.test"]}'
    )
    assert f"gone@alpha.test takes no mail, for mail_accounts has it with {setting}; name other accounts." in words(run)
    assert run.returncode == 2 and not site.touched.exists()


def test_the_ledger_does_not_use_up_sending_limits(site):
    limited = {"mail_internet": True, "rspamd_recipients_per_hour": 200}
    run = site.play_forked(ROOT / "playbooks/ledger-start.yml", "-e", json.dumps(limited))
    assert "expected at most the sending limit of 200" in words(run) and not site.touched.exists(), run.stdout
    daily = {"mail_internet": True, "rspamd_recipients_per_hour": 0, "rspamd_recipients_per_day": 2400}
    run = site.play_forked(ROOT / "playbooks/ledger-start.yml", "-e", json.dumps(daily))
    assert "sending limit of 100 an hour" in words(run) and not site.touched.exists(), run.stdout
    exempt = limited | {"rspamd_unlimited_accounts": ["Alpha.test", "beta.test"]}
    run = site.play_forked(ROOT / "playbooks/ledger-start.yml", "-e", json.dumps(exempt))
    assert site.touched.exists(), run.stdout


def test_a_second_drill(site):
    owner = {
        "user": "anna",
        "location": "AWX job 17",
        "operation": "drill one",
        "since": "03:00",
        "process": {"machine": "another"},
    }
    request = {"state": "acquired", "id": "first", "owner": owner, "seconds": 3600, "force": False}
    cluster_lock.update(site.directory / "lock/lease.json", request, check_mode=False)
    refused(drill(site), site, "The cluster is locked by anna (AWX job 17) for drill one since 03:00.")


@pytest.mark.parametrize(
    "fault, rehearsed, ledger",
    [
        ("haproxy-frozen", False, {}),
        ("disk-full", True, {}),
        ("loadbalancer-cut", False, {"rate": 1, "probe_interval": {"submission": 0.35, "imap": 0.35}}),
    ],
)
def test_a_ledger_that_cannot_be_started(site, fault, rehearsed, ledger):
    """The cluster is at full strength, as the gate's playbook says here, but nobody would watch. disk-full moves a copy of the mail before it is
    watched, so that it can be watched has to be known before; what is to be seen within a second is looked at more often."""
    programs, calls = site.directory / "programs", site.directory / "calls"
    programs.mkdir()
    (programs / "ansible-playbook").write_text(
        f"""#!/bin/sh
for word; do case $word in */playbooks/*) playbook=${{word##*/}} ;; esac; done
case "$*" in *'"ledger_rehearse": true'*) playbook="$playbook rehearsed" ;; esac
echo "$playbook" >>{calls}
case $playbook in check-release.yml | check-health.yml) exit 0 ;; esac
echo "[ERROR]: Task failed: Action failed: A ledger is already running on outside; stop it with mail.ha.ledger_stop first."
exit 2
""",
        encoding="utf-8",
    )
    (programs / "ansible-playbook").chmod(0o755)
    site.environment["PATH"] = f"{programs}:{site.environment['PATH']}"
    run = drill(site, fault=fault)
    assert run.returncode == 2, run.stdout
    assert (
        "playbooks/ledger-start.yml failed, A ledger is already running on outside; stop it with mail.ha.ledger_stop first."
        in words(run)
    )
    assert not site.touched.exists(), site.touched.read_text(encoding="utf-8")
    called = list(dict.fromkeys(calls.read_text(encoding="utf-8").splitlines()))  # what fails is tried again
    assert called == [
        "check-release.yml",
        "check-health.yml",
        "ledger-start.yml rehearsed" if rehearsed else "ledger-start.yml",
    ]
    history = json.loads((site.directory / "drills/history.jsonl").read_text(encoding="utf-8"))
    assert (history["ok"], history["fault"], history["ledger"]) == (False, fault, ledger)
    assert not list((site.directory / "lock").iterdir())


def test_a_cluster_that_cannot_be_asked_is_not_broken_further(site):
    """Every host is out of reach: the gate refuses, the history says why, and the lock is free for the next."""
    started = time.monotonic()
    run = drill(site, "-e", "__drill_gate_tries=0")
    assert run.returncode == 2, run.stdout
    assert "playbooks/check-health.yml failed" in words(run)
    assert "Break the cluster" not in run.stdout and "Start the fault" not in run.stdout
    history = (site.directory / "drills/history.jsonl").read_text(encoding="utf-8")
    assert '"ok": false' in history and '"fault": "haproxy-frozen"' in history
    assert not list((site.directory / "lock").iterdir())
    assert time.monotonic() - started < 100


@pytest.mark.parametrize(
    "more, sentence",
    [
        ("haproxy-frosen", "drill_more_faults: found 'haproxy-frosen'"),
        ("haproxy-killed,haproxy-frozen", "haproxy-frozen is named twice"),
        ("disk-full", "disk-full prepares its node"),
        ("mailserver-cut", "mailserver-cut needs the ledger settings"),
    ],
)
def test_faults_that_cannot_share_a_ledger(site, more, sentence):
    refused(drill(site, "-e", f"drill_more_faults={more}"), site, sentence)


def test_the_role_runs_from_a_playbook_of_the_site(site):
    own = site.directory / "own"
    own.mkdir()
    (own / "group_vars").symlink_to(ROOT / "playbooks/group_vars")  # the role's inputs
    (own / "play.yml").write_text("- {hosts: localhost, gather_facts: false, roles: [mail.ha.drill]}")
    (own / "ansible-playbook").write_text('#!/bin/sh\necho "$@"\nexit 2\n')
    (own / "ansible-playbook").chmod(0o755)
    site.environment["PATH"] = f"{own}:{site.environment['PATH']}"
    run = drill(site, playbook=own / "play.yml")
    assert run.returncode == 2 and f" {ROOT}/playbooks/check-release.yml " in run.stdout, run.stdout
    assert not list((site.directory / "lock").iterdir())
