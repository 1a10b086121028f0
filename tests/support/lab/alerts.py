"""Alerts and metrics of the lab's monitors, and what the receiver on `outside` has got."""

from __future__ import annotations

import json
import re
from typing import Any

from ..nodes import on
from ..waiting import wait_for

RECEIVED = "/var/log/alerts.jsonl"
MONITORS = ("ops1", "mail3")
CONFIGURATION = "/etc/ha-mail/monitoring"


def received(since: float, status: str = "firing", **labels: str) -> list[dict[str, Any]]:
    """The notifications with these labels that have reached the receiver after a time."""
    alerts = map(json.loads, on("outside", "cat", RECEIVED, timeout=60, strip=True).splitlines())
    return [
        alert
        for alert in alerts
        if alert["received"] > since and alert["status"] == status and labels.items() <= alert["labels"].items()
    ]


def first_received(since: float, seconds: float, status: str = "firing", **labels: str) -> dict[str, Any]:
    """Wait for the first such notification."""
    return wait_for(lambda: received(since, status, **labels), seconds, lambda: received(since), interval=3)[0]


def open_pages() -> list[dict[str, str]]:
    """The labels of the paging alerts on both monitors, including silenced and inhibited ones."""
    amtool = ["amtool", "alert", "query", "--active", "--silenced", "--inhibited", "--output=json", "severity=page"]
    return [alert["labels"] for monitor in MONITORS for alert in json.loads(on(monitor, *amtool, timeout=60))]


def query(monitor: str, expression: str) -> list[dict[str, str]]:
    """The labels of each series that a PromQL expression returns."""
    unit = on(monitor, "cat", "/etc/systemd/system/prometheus.service", timeout=60)
    url = re.findall(r"--web.external-url=(\S+)", unit)[0]
    options = [f"--http.config.file={CONFIGURATION}/client.yml", "--format=json"]
    answer = on(monitor, "promtool", "query", "instant", *options, url, expression, timeout=60)
    return [sample["metric"] for sample in json.loads(answer)]
