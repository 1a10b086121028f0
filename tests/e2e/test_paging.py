"""Real outages reach a receiver within a minute, and the reports show them.

Runs on the control host of a healthy lab (LAB) with monitoring.
"""

import contextlib
import functools
import json
import time

import pytest

from tests.support import nodes, playbooks
from tests.support.lab import BALANCERS
from tests.support.lab.alerts import first_received, open_pages, received
from tests.support.waiting import wait_for

PAGE_SECONDS = 60

on = functools.partial(nodes.on, timeout=60, strip=True)


@contextlib.contextmanager
def stopped(unit, nodes):
    """Yields the time at which the last node was told to stop the unit."""
    try:
        for node in nodes:
            since = time.time()
            on(node, "systemctl", "stop", unit)
        yield since
    finally:
        for node in nodes:
            on(node, "systemctl", "start", unit)


@pytest.fixture(autouse=True)
def fixture_pages_end():
    yield
    wait_for(lambda: not open_pages(), 300, open_pages, interval=3)


def test_a_healthy_lab_sends_heartbeats_and_a_requested_test_page():
    since = time.time()
    assert not open_pages()
    playbooks.run("playbooks/check-alerts.yml", timeout=400)
    assert [alert for alert in received(since) if "Test" in alert["labels"]["alertname"]]
    first_received(since, 150, alertname="Heartbeat")


def test_a_service_outage_pages_with_one_monitor_dead_and_is_reported():
    nodes.podman("pause", nodes.container("ops1"))
    try:
        with stopped("haproxy", BALANCERS) as since:
            delay = first_received(since, 2 * PAGE_SECONDS, alertname="ServiceDown")["received"] - since
            repaired = time.time()
    finally:
        nodes.podman("unpause", nodes.container("ops1"))
    print(f"ServiceDown after {delay:.1f} s")
    assert delay <= PAGE_SECONDS
    first_received(since, 180, "resolved", alertname="ServiceDown")

    period = [f"--since={int(since) - 10}", f"--until={int(time.time())}"]
    report = json.loads(on("mail3", "/usr/local/lib/ha-mail/prober", "report", *period))
    bad_seconds = report["services"]["smtp"]["bad_seconds"]
    print(f"HAProxy was stopped for {repaired - since:.1f} s, SMTP was reported down for {bad_seconds} s")
    assert -5 <= bad_seconds - (repaired - since) <= 20  # HAProxy has to start, and the VIPs have to return
    frozen = json.loads(on("ops1", "/usr/local/lib/ha-mail/prober", "report", *period))["services"]["smtp"]
    assert frozen["unknown_seconds"] + frozen["bad_seconds"] >= repaired - since


def test_a_seat_outage_pages_and_can_be_acknowledged():
    with stopped("dovecot", ["mail1", "mail2"]) as since:
        delay = first_received(since, 2 * PAGE_SECONDS, alertname="SeatDown")["received"] - since
        playbooks.run("playbooks/acknowledge.yml", "-e", "alert=SeatDown minutes=10", timeout=400)
        assert "SeatDown" in on("mail3", "amtool", "alert", "query", "--silenced")
    wait_for(lambda: not open_pages(), 300, open_pages, interval=3)
    playbooks.run("playbooks/acknowledge.yml", "-e", "minutes=0", timeout=400)
    print(f"SeatDown after {delay:.1f} s")
    assert delay <= PAGE_SECONDS
