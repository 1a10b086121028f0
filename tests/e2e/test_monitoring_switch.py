"""Monitoring is turned off, on, and moved in a running site. Runs on the control host of a healthy lab (LAB)."""

import json
import time

from test_alert_metrics import query
from test_paging import first_received, open_pages, playbook, received
from test_remedies import BALANCERS, MAIL, on, wait_for

UNITS = ["prometheus*", "ha-mail-health*", "ha-mail-prober*", "ha-mail-verdict*"]
TAGS = "--tags=node_monitor,prober,monitoring"
RETIRE_MAIL3 = ["--tags=monitoring", "--limit=localhost,mail3", "-e", '{"__is_monitor": false}']


def running_units():
    command = ["systemctl", "list-units", "--state=running", "--plain", "--no-legend", *UNITS]
    return {(node, line.split()[0]) for node in [*MAIL, *BALANCERS, "ops1"] for line in on(node, *command).splitlines()}


def earlier_outages():
    """ServiceDown adds up short outages, so those of an earlier test can page for another two minutes."""
    return open_pages() or query("ops1", 'increase(ha_mail_probe_seconds_total{state="bad"}[150s]) > 0')


def test_off_stops_every_daemon_and_on_restores_them_without_a_page():
    wait_for(lambda: not earlier_outages(), 400, earlier_outages)
    before, since = running_units(), time.time()
    assert ("ops1", "prometheus.service") in before
    try:
        playbook("site", TAGS, "-e", '{"mail_monitoring": false}')
        assert not running_units()
    finally:
        playbook("site", TAGS)
    assert running_units() == before
    first_received(time.time(), 150, alertname="Heartbeat")
    assert not received(since, severity="page")


def test_a_monitor_stays_until_its_successor_runs():
    on("ops1", "systemctl", "stop", "ha-mail-prober")
    try:
        moved = playbook("site", *RETIRE_MAIL3, check=False)
    finally:
        on("ops1", "systemctl", "start", "ha-mail-prober")
    assert moved.returncode and "mail3 stays a monitor" in moved.stdout
    assert ("mail3", "prometheus.service") in running_units()


def test_a_returning_monitor_inherits_the_history_that_it_lacks():
    def first_measurement(node):
        lines = on(node, "sh", "-c", "cat /var/lib/ha-mail-prober/*.jsonl").splitlines()
        return min(json.loads(line)[1] for line in lines if line)

    try:
        playbook("site", *RETIRE_MAIL3)
        assert ("mail3", "prometheus.service") not in running_units()
        on("mail3", "sh", "-c", "truncate --size=0 /var/lib/ha-mail-prober/*.jsonl")
    finally:
        playbook("site", TAGS)
    assert first_measurement("mail3") == first_measurement("ops1")
    on("mail3", "runuser", "-u", "ha-mail-prober", "--", "test", "-w", "/var/lib/ha-mail-prober/history.jsonl")
