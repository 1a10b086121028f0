"""Monitoring is turned off, on, and moved in a running site. Runs on the control host of a healthy lab (LAB)."""

import functools
import json
import time

from tests.support import nodes, playbooks
from tests.support.lab import BALANCERS, MAILSERVERS
from tests.support.lab.alerts import first_received, open_pages, query, received
from tests.support.waiting import wait_for

UNITS = ["prometheus*", "ha-mail-health*", "ha-mail-prober*", "ha-mail-verdict*"]
TAGS = "--tags=node_monitor,prober,monitoring"
RETIRE_MAIL3 = ["--tags=monitoring", "--limit=localhost,mail3", "-e", '{"__is_monitor": false}']

on = functools.partial(nodes.on, timeout=60, strip=True)


def running_units():
    command = ["systemctl", "list-units", "--state=running", "--plain", "--no-legend", *UNITS]
    return {
        (node, line.split()[0])
        for node in [*MAILSERVERS, *BALANCERS, "ops1"]
        for line in on(node, *command).splitlines()
    }


def earlier_outages():
    """ServiceDown adds up short outages, so those of an earlier test can page for another two minutes."""
    return open_pages() or query("ops1", 'increase(ha_mail_probe_seconds_total{state="bad"}[150s]) > 0')


def test_off_stops_every_daemon_and_on_restores_them_without_a_page():
    wait_for(lambda: not earlier_outages(), 400, earlier_outages, interval=3)
    before, since = running_units(), time.time()
    assert ("ops1", "prometheus.service") in before
    try:
        playbooks.run("playbooks/site.yml", TAGS, "-e", '{"mail_monitoring": false}', timeout=400)
        assert not running_units()
    finally:
        playbooks.run("playbooks/site.yml", TAGS, timeout=400)
    assert running_units() == before
    first_received(time.time(), 150, alertname="Heartbeat")
    assert not received(since, severity="page")


def test_a_monitor_stays_until_its_successor_runs():
    on("ops1", "systemctl", "stop", "ha-mail-prober")
    try:
        moved = playbooks.run("playbooks/site.yml", *RETIRE_MAIL3, check=False, timeout=400)
    finally:
        on("ops1", "systemctl", "start", "ha-mail-prober")
    assert moved.returncode and "mail3 stays a monitor" in moved.stdout
    assert ("mail3", "prometheus.service") in running_units()


def test_a_returning_monitor_inherits_the_history_that_it_lacks():
    def first_measurement(node):
        lines = on(node, "sh", "-c", "cat /var/lib/ha-mail-prober/*.jsonl").splitlines()
        return min(json.loads(line)[1] for line in lines if line)

    try:
        playbooks.run("playbooks/site.yml", *RETIRE_MAIL3, timeout=400)
        assert ("mail3", "prometheus.service") not in running_units()
        on("mail3", "sh", "-c", "truncate --size=0 /var/lib/ha-mail-prober/*.jsonl")
    finally:
        playbooks.run("playbooks/site.yml", TAGS, timeout=400)
    assert first_measurement("mail3") == first_measurement("ops1")
    on("mail3", "runuser", "-u", "ha-mail-prober", "--", "test", "-w", "/var/lib/ha-mail-prober/history.jsonl")
