"""Fetch the nodes' reports and ping the firewalls, all at the same time."""

import concurrent.futures
import dataclasses
import http.client
import json
import ssl
import subprocess
import time
from typing import Any, NamedTuple

from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster
from ansible_collections.mail.ha.plugins.plugin_utils._health.cluster_input import read_cluster
from ha_mail import Problem, tls
from ha_mail.monitoring.verdict.settings import Settings

TIMEOUT_SECONDS = 5
MAX_REPORT_BYTES = 16 * 1024 * 1024
# A new handshake finds a certificate that has expired.
CONNECTION_SECONDS = 600
ROUND = "current"  # a node reports results that are too old as failed, so every answer counts

Ages = dict[str, dict[str, float]]  # seconds, by host and check


class Observation(NamedTuple):
    """The answers of one round. ``reachable`` is by firewall, None if unknown."""

    cluster: Cluster
    ages: Ages
    reachable: dict[str, bool | None]


class Link:
    """The connection to one node. It is kept, because a handshake costs both sides more than a report."""

    def __init__(self, address: str, port: int) -> None:
        self._address, self._port = address, port
        self._connection: http.client.HTTPSConnection | None = None
        self._context: ssl.SSLContext | None = None
        self._expires = 0.0

    def report(self, context: ssl.SSLContext) -> dict[str, Any]:
        """Raises OSError, ValueError or HTTPException."""
        if self._connection and context is self._context and time.monotonic() < self._expires:
            try:
                return self._get(self._connection)
            except TimeoutError:
                raise  # a second attempt would delay the verdict
            except (OSError, http.client.HTTPException):
                pass  # the node's daemon may have restarted
        self.close()
        self._context, self._expires = context, time.monotonic() + CONNECTION_SECONDS
        self._connection = http.client.HTTPSConnection(
            self._address, self._port, timeout=TIMEOUT_SECONDS, context=context
        )
        return self._get(self._connection)

    def _get(self, connection: http.client.HTTPSConnection) -> dict[str, Any]:
        try:
            connection.request("GET", "/report")
            response = connection.getresponse()
            if response.status != http.HTTPStatus.OK:
                raise ValueError(f"found HTTP status {response.status}, expected 200")
            report = json.loads(response.read(MAX_REPORT_BYTES))
        except BaseException:
            self.close()  # a late answer must not pass for the next one
            raise
        if not isinstance(report, dict) or not all(isinstance(report.get(key), dict) for key in ("checks", "ages")):
            raise ValueError("found other JSON, expected checks and ages")
        return {**report, "round": ROUND}

    def close(self) -> None:
        """The next report connects again."""
        connection, self._connection = self._connection, None
        if connection:
            connection.close()


def _ping(address: str) -> bool | None:
    argv = ["ping", "-n", "-c", "1", "-w", "3", "--", address]  # with -w, it repeats until the first reply
    try:
        code = subprocess.run(argv, capture_output=True, timeout=TIMEOUT_SECONDS, check=False).returncode
    except (OSError, subprocess.TimeoutExpired):
        return None
    return {0: True, 1: False}.get(code)


class Observer:
    """Keeps its threads and connections from one round to the next."""

    def __init__(self, settings: Settings) -> None:
        self._settings, self._contexts = settings, tls.Contexts(settings.tls_directory, settings.tls_identity)
        self._links = {host: Link(node["address"], settings.port) for host, node in settings.nodes.items()}
        self._pool = concurrent.futures.ThreadPoolExecutor(len(settings.nodes) + len(settings.firewalls))

    def observe(self) -> Observation:
        """A node without a valid answer is in the cluster's ``missing``."""
        settings, submit = self._settings, self._pool.submit
        try:
            context = self._contexts.get()
        except OSError as error:
            expected = "expected this node's certificate and key. Run mail.ha.site."
            raise Problem(f"{settings.tls_directory}: {error}; {expected}") from error
        answers = {host: submit(link.report, context) for host, link in self._links.items()}
        pings = {host: submit(_ping, addresses[0]) for host, addresses in settings.firewalls.items() if addresses}
        reports, errors = {}, {}
        for host, answer in answers.items():
            try:
                reports[host] = answer.result()
            except (OSError, ValueError, http.client.HTTPException) as error:
                advice = 'Check that it is up, and "systemctl status ha-mail-health" there.'
                errors[host] = [f"{host} gave no report: {error}. {advice}"]
        cluster = read_cluster(reports, ROUND, settings.nodes, settings.addresses)
        return Observation(
            dataclasses.replace(cluster, missing=cluster.missing | errors),
            {host: report["ages"] for host, report in reports.items()},
            {host: ping.result() for host, ping in pings.items()},
        )
