"""Starts the checks, the remedies and the API. The settings come from roles/node_monitor/vars/main.yml."""

import functools
import json
import pathlib
import signal
import time
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ha_mail import Problem, configuration, daemon, log, maintenance, systemd
from ha_mail.monitoring.health import http_api
from ha_mail.monitoring.health.checks import Health
from ha_mail.monitoring.health.runner import Runner
from ha_mail.monitoring.health.shortcuts import Shortcuts
from ha_mail.monitoring.remedies.service import Remedies
from ha_mail.tls import Contexts

# Seconds.
LISTENER_POLL, REMEDIES_RETRY = 60, 60
# Until every monitor has fetched a report: the interval of cluster-verdict and its timeout.
ANNOUNCE_SECONDS = 20


def fetch_peer(settings: dict[str, Any], contexts: Contexts, name: str) -> dict[str, Any] | None:
    """The state of a peer's remedies; None if it does not answer."""
    address = next(host["address"] for hosts in settings["members"].values() for host in hosts if host["name"] == name)
    host = f"[{address}]" if ":" in address else address
    try:
        return json.loads(http_api.fetch(f"https://{host}:{settings['port']}/remedies", contexts)[1])
    except (Problem, ValueError):
        return None


def remedy_settings(settings: dict[str, Any]) -> dict[str, Any]:
    """The settings of the remedies, with the groups of this node and of each peer."""
    groups: dict[str, list[str]] = {}
    for group, hosts in settings["members"].items():
        for host in hosts:
            groups.setdefault(host["name"], []).append(group)
    own = groups.pop(settings["remedies"]["node"], [])
    peers = [{"name": name, "groups": groups[name]} for name in sorted(groups)]
    return {**settings["remedies"], "groups": own, "peers": peers}


def _run_remedies(remedies: Remedies) -> None:
    while True:
        try:
            remedies.run()
            return
        except Exception:  # a defect there must neither end the remedies silently nor stop the checks
            log.error("the remedies failed, and restart in %d s.", REMEDIES_RETRY, exc_info=True)
            time.sleep(REMEDIES_RETRY)


def _stop(number: int, _frame: object) -> None:
    """Keep answering until the monitors know of a recent drain, or they would take the reboot for a failure."""
    signal.signal(number, signal.SIG_DFL)
    try:
        if maintenance.read_state()[0] in ("drain", "maint"):
            age = time.time() - pathlib.Path(maintenance.STATE_FILE).stat().st_mtime
            if 0 <= age < ANNOUNCE_SECONDS:
                systemd.notify(f"EXTEND_TIMEOUT_USEC={(ANNOUNCE_SECONDS + 5) * 1_000_000}")
                time.sleep(ANNOUNCE_SECONDS - age)
    finally:
        signal.raise_signal(number)


def _start(settings: dict[str, Any]) -> Health:
    health, contexts = Health(settings), Contexts(settings["tls_directory"])
    asking.substitute = Shortcuts(health.programs.find)
    remedies = Remedies(remedy_settings(settings), functools.partial(fetch_peer, settings, contexts), health.results)
    routes = {
        "/report": lambda: (http_api.JSON, json.dumps(health.report()).encode()),
        "/remedies": lambda: (http_api.JSON, json.dumps(remedies.state()).encode()),
        "/metrics": lambda: (http_api.METRICS, health.metrics().encode()),
    }
    for target in settings["scrape"]:
        routes[f"/metrics/{target['job']}"] = functools.partial(http_api.fetch, target["url"], contexts)
    server = http_api.Server((settings["address"], settings["port"]), contexts, routes)
    daemon.spawn(server.serve_forever, LISTENER_POLL)
    daemon.spawn(_run_remedies, remedies)
    return health


def main(arguments: list[str]) -> str:
    """Run until the process is stopped, or return an error message."""
    if len(arguments) != 1:
        return "usage: node-monitor SETTINGS"
    try:
        health = _start(configuration.load(arguments[0], dict, "node_monitor"))
    except Problem as problem:
        return f"cannot start: {problem}"
    except (OSError, ValueError, KeyError) as error:
        return (
            f"cannot start: found {type(error).__name__}: {error}, expected valid settings in {arguments[0]}, "
            "the node's certificate and a free port. Run mail.ha.site."
        )
    signal.signal(signal.SIGTERM, _stop)
    runner, state, watchdog = Runner(health.jobs), maintenance.read_state(), daemon.Watchdog()
    while True:
        watchdog.feed()
        runner.step()
        previous, state = state, maintenance.read_state()
        if state != previous:
            # Entering or leaving maintenance moves addresses, sessions and the database leader.
            for job in health.checks.values():
                runner.schedule.expedite(job)
