"""Cost and alerts of monitoring on an idle lab (LAB): lab/enter python tests/bench/monitoring.py [MINUTES]

Watches for an hour by default. Fails on a page, and if missing heartbeats show that a page might not have arrived.
"""

import itertools
import json
import sys
import time

from nodes import on

NODE_UNITS = ["ha-mail-health", "prometheus-node-exporter"]
MONITOR_UNITS = ["prometheus", "prometheus-alertmanager", "ha-mail-verdict", "ha-mail-prober"]
UNITS = {"mail1": NODE_UNITS, "mail3": NODE_UNITS + MONITOR_UNITS}
HEARTBEAT_GAP_SECONDS = 180


def field(node, path, name):
    words = on(node, "cat", path).split()
    return int(words[words.index(name) + 1])


def cpu_seconds(node, unit):
    return field(node, f"/sys/fs/cgroup/system.slice/{unit}.service/cpu.stat", "usage_usec") / 1e6


def resident_mb(node, unit):
    pid = on(node, "systemctl", "show", "--value", "--property=MainPID", unit).strip()
    return field(node, f"/proc/{pid}/status", "VmRSS:") / 1024


def main(minutes):
    start = time.time()
    before = {(node, unit): cpu_seconds(node, unit) for node, units in UNITS.items() for unit in units}
    time.sleep(60 * minutes)
    end = time.time()
    for (node, unit), seconds in before.items():
        share = (cpu_seconds(node, unit) - seconds) / (end - start)
        print(f"{node} {unit:26} {share:6.2%} of a core {resident_mb(node, unit):4.0f} MB")

    alerts = map(json.loads, on("outside", "cat", "/var/log/alerts.jsonl").splitlines())
    fired = [alert for alert in alerts if alert["received"] > start and alert["status"] == "firing"]
    names = sorted({(alert["labels"]["severity"], alert["labels"]["alertname"]) for alert in fired})
    print(*(f"{severity}: {name}" for severity, name in names), sep="\n")
    heartbeats = [alert["received"] for alert in fired if alert["labels"]["alertname"] == "Heartbeat"]
    gap = max(later - earlier for earlier, later in itertools.pairwise([start, *heartbeats, end]))
    print(f"longest time without a heartbeat: {gap:.0f} s")
    return gap > HEARTBEAT_GAP_SECONDS or any(severity == "page" for severity, _ in names)


if __name__ == "__main__":
    sys.exit(main(float(sys.argv[1]) if sys.argv[1:] else 60))
