"""Fetch the nodes' reports and ping the firewalls, all at the same time."""

import concurrent.futures
import contextlib
import dataclasses
import http.client
import json
import ssl
import subprocess
from typing import Any, NamedTuple

from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster
from ansible_collections.mail.ha.plugins.plugin_utils._health.cluster_input import read_cluster
from ha_mail import Problem, tls
from ha_mail.monitoring.verdict.settings import Settings

TIMEOUT_SECONDS = 5
MAX_REPORT_BYTES = 16 * 1024 * 1024
ROUND = "current"  # a node reports results that are too old as failed, so every answer counts

Ages = dict[str, dict[str, float]]  # seconds, by host and check


class Observation(NamedTuple):
    """The answers of one round. ``reachable`` is by firewall, None if unknown."""

    cluster: Cluster
    ages: Ages
    reachable: dict[str, bool | None]


def _context(directory: str) -> ssl.SSLContext:
    """Built for each round, so renewed certificates need no reload."""
    try:
        return tls.mutual(directory)
    except OSError as error:
        raise Problem(f"{directory}: {error}; expected this node's certificate and key. Run mail.ha.site.") from error


def _fetch(address: str, port: int, context: ssl.SSLContext) -> dict[str, Any]:
    connection = http.client.HTTPSConnection(address, port, timeout=TIMEOUT_SECONDS, context=context)
    with contextlib.closing(connection):
        connection.request("GET", "/report")
        response = connection.getresponse()
        if response.status != http.HTTPStatus.OK:
            raise ValueError(f"found HTTP status {response.status}, expected 200")
        report = json.loads(response.read(MAX_REPORT_BYTES))
    if not isinstance(report, dict) or not all(isinstance(report.get(key), dict) for key in ("checks", "ages")):
        raise ValueError("found other JSON, expected checks and ages")
    return {**report, "round": ROUND}


def _ping(address: str) -> bool | None:
    argv = ["ping", "-n", "-c", "1", "-w", "3", "--", address]  # with -w, it repeats until the first reply
    try:
        code = subprocess.run(argv, capture_output=True, timeout=TIMEOUT_SECONDS, check=False).returncode
    except (OSError, subprocess.TimeoutExpired):
        return None
    return {0: True, 1: False}.get(code)


def observe(settings: Settings) -> Observation:
    """A node without a valid answer is in the cluster's ``missing``."""
    context = _context(settings.tls_directory)
    with concurrent.futures.ThreadPoolExecutor(len(settings.nodes) + len(settings.firewalls)) as pool:
        answers = {
            host: pool.submit(_fetch, node["address"], settings.port, context) for host, node in settings.nodes.items()
        }
        pings = {host: pool.submit(_ping, addresses[0]) for host, addresses in settings.firewalls.items() if addresses}
    reports, errors = {}, {}
    for host, answer in answers.items():
        try:
            reports[host] = answer.result()
        except (OSError, ValueError, http.client.HTTPException) as error:
            errors[host] = [
                f'{host} gave no report: {error}. Check that it is up, and "systemctl status ha-mail-health" there.'
            ]
    cluster = read_cluster(reports, ROUND, settings.nodes, settings.addresses)
    return Observation(
        dataclasses.replace(cluster, missing=cluster.missing | errors),
        {host: report["ages"] for host, report in reports.items()},
        {host: ping.result() for host, ping in pings.items()},
    )
