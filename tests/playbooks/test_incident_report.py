"""incident-report.yml as a user runs it."""

import json
import sys

import pytest

from tests.support import ROOT
from tests.support.sites import Site, words

PLAYBOOK = ROOT / "playbooks/incident-report.yml"
FIXTURES = ROOT / "tests/unit/plugins/module_utils/fixtures/incident"


def draft(site, hosts, **variables):
    variables["mail_state_dir"] = str(site.directory / "state")
    site.file("zz.yml").write_text(json.dumps({"all": {"hosts": hosts}}))
    site.file("group_vars/all/zz.yml").write_text(json.dumps(variables))
    run = site.play_forked(PLAYBOOK, "-e", "since=yesterday")
    assert "Draft: " in run.stdout, run.stdout
    (file,) = (site.directory / "state/incidents").iterdir()
    assert str(file) in run.stdout and file.stat().st_mode & 0o777 == 0o600
    return run, file.read_text()


def program(site, name, script):
    (site.directory / name).write_text(f"#!/bin/sh\n{script}\n")
    (site.directory / name).chmod(0o755)
    site.environment["PATH"] = f"{site.directory}:{site.environment['PATH']}"


@pytest.mark.parametrize(
    "argument, message",
    [
        ("-esince=2", "since: found '2'"),
        ("-esince=2 hours ago", 'a word without "="'),
        ("--limit=localhost,mail1", "Found --limit"),
    ],
)
def test_bad_input_is_refused_before_any_node_is_contacted(tmp_path, argument, message):
    site = Site("small", tmp_path)
    run = site.play_forked(PLAYBOOK, argument)
    assert run.returncode == 2 and message in words(run) and not site.touched.exists(), run.stdout


def test_without_monitoring_the_hosts_that_answer_make_the_timeline(tmp_path):
    site = Site("lab", tmp_path)
    warning = "1798482300.0 mail2 dovecot[1]: Error: {{ unknown }}"
    program(site, "journalctl", f'case "$*" in *--grep*) cat {FIXTURES}/journal-power-off;; *) echo "{warning}";; esac')
    program(site, "ssh", f'case "$*" in *".4 "*journalctl*) cat {FIXTURES}/journal-fw2;; *) exit 255;; esac')
    hosts = {"mail2": {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}}
    run, text = draft(site, hosts, mail_monitoring=False, mail_contacts=[{"name": "Service desk", "phone": "100"}])
    assert run.returncode == 0 and "MISSING mail1: nothing could be read" in run.stdout
    assert "| fw2 | **failover** | `firewall MASTER` |" in text and "**fw1**: nothing could be read" in text
    assert "promoted self to leader" in text and "{{ unknown }}" in text
    assert "monitoring is off" in text and "| Service desk |  | 100 |" in text


def test_there_is_a_draft_when_every_node_is_down(tmp_path):
    receivers = [{"name": "desk", "type": "webhook", "url": "https://alerts.example.net/"}]
    run, text = draft(Site("lab", tmp_path), {}, mail_monitoring=True, mail_alert_receivers=receivers)
    assert run.returncode == 0 and text.count("nothing could be read") == text.lower().count("ssh") == 8, text
    assert "no Prometheus answered" in text and "Not measured" in text


def test_there_is_a_draft_when_sudo_fails_on_every_node(tmp_path):
    site = Site("small", tmp_path)
    program(site, "ssh", 'echo "sudo: a password is required" >&2; exit 1')
    _run, text = draft(site, {}, ansible_user="admin", ansible_become=True)
    assert "**mail1**: nothing could be read: sudo needs a password" in text
