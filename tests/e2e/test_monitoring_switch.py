"""Monitoring is turned off and on again in a running site. Runs on the control host of a healthy lab (LAB)."""

import time

from test_paging import first_received, playbook, received
from test_remedies import BALANCERS, MAIL, on

UNITS = ["prometheus*", "ha-mail-health*", "ha-mail-prober*", "ha-mail-verdict*"]
TAGS = "--tags=node_monitor,prober,monitoring"


def running_units():
    query = ["systemctl", "list-units", "--state=running", "--plain", "--no-legend", *UNITS]
    return {(node, line.split()[0]) for node in [*MAIL, *BALANCERS, "ops1"] for line in on(node, *query).splitlines()}


def test_off_stops_every_daemon_and_on_restores_them_without_a_page():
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
