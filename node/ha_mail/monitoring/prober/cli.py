"""Measures the availability of the mail service.

prober report [--since TIME] [--until TIME]   this monitor's figures and outages, as JSON
prober export                                 this monitor's history, as JSON
prober merge                                  for show-availability.yml: reads {since, until, exports: {MONITOR: TEXT}}
                                              from standard input, and prints {report, text, html}
prober inherit                                for role prober, before the first start: merges {HOST: TEXT of its files}
                                              from standard input into this monitor's history
prober pause|resume                           for migrate-store.yml: the probe accounts are paused, or no longer
prober run                                    for ha-mail-prober.service
"""

import argparse
import json
import sys
import time
from typing import Any

from ha_mail import daemon
from ha_mail.monitoring.prober import history, pauses, render, report, settings
from ha_mail.monitoring.prober.service import Service
from ha_mail.monitoring.prober.timeline import Span


def merge(config: settings.Settings, request: dict[str, Any]) -> dict[str, Any]:
    """Report on the exports of all monitors. That of a monitor that did not answer is empty."""
    monitors = {
        name: {service: [Span(*fields) for fields in spans] for service, spans in json.loads(export).items()}
        for name, export in request["exports"].items()
        if export
    }
    period = report.period(config, monitors, request.get("since", ""), request.get("until", ""), time.time())
    result = report.build(config, monitors, *period)
    result["missing_monitors"] = sorted(request["exports"].keys() - monitors.keys())
    return {"report": result, "text": render.text(result), "html": render.page(result)}


def inherit(config: settings.Settings, texts: dict[str, str]) -> None:
    """Store what a report over these hosts and this one would show, so that it outlasts them."""
    own = history.read(config.state)
    monitors = {host: history.parse(text) for host, text in texts.items()} | {config.node: own}
    all_services = {service: spans for one in monitors.values() for service, spans in one.items()}
    history.replace(config.state, all_services | report.combine(config, monitors))


def main() -> None:
    """Run a command."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["report", "export", "merge", "inherit", "pause", "resume", "run"])
    parser.add_argument("--config", default=settings.PATH)
    parser.add_argument("--since", default="")
    parser.add_argument("--until", default="")
    options = parser.parse_args()
    config = settings.read(options.config)
    match options.command:
        case "run":
            service = Service(config)
            daemon.stop_on_sigterm(service.stopping)
            service.run()
        case "pause":
            pauses.announce(config.state, pauses.LONGEST_SECONDS)
        case "resume":
            pauses.announce(config.state, pauses.SETTLE_SECONDS)
        case "export":
            print(json.dumps(history.read(config.state)))
        case "merge":
            print(json.dumps(merge(config, json.load(sys.stdin))))
        case "inherit":
            inherit(config, json.load(sys.stdin))
        case "report":
            own = {config.node: history.read(config.state)}
            period = report.period(config, own, options.since, options.until, time.time())
            print(json.dumps(report.build(config, own, *period), indent=2))
