"""The health daemon's HTTPS API, on the loopback interface."""

import contextlib
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time

import pytest

from ha_mail import Problem
from ha_mail.monitoring.health import http_api, service
from ha_mail.monitoring.health.checks import Health
from ha_mail.monitoring.verdict import collect
from ha_mail.tls import Contexts

# The daemon with its files in the current directory, and a maintenance check that is too slow to see the drain.
DAEMON = """
from ansible_collections.mail.ha.plugins.module_utils._health.checks import maintenance as check
from ha_mail import maintenance
from ha_mail.monitoring.health import service
from unittest import mock
maintenance.STATE_FILE, maintenance.read_state.__defaults__ = "state", ("state",)
check.answer = lambda _: {"old": {"state": "ready", "vrrp_weight": 0}}
service.Remedies, service.ANNOUNCE_SECONDS = mock.Mock(), 1000
raise SystemExit(service.main(["settings"]))
"""
SETTINGS = {"checks": {"node": {"commands": []}, "maintenance": {}}, "placement": False, "hardware": []}


def issue(directory):
    """A self-signed certificate that is its own CA."""
    directory.mkdir(exist_ok=True)
    command = (
        "openssl req -x509 -newkey ed25519 -nodes -subj /CN=node -addext subjectAltName=IP:127.0.0.1,DNS:localhost "
        "-keyout node.key -out node.crt"
    )
    subprocess.run(command.split(), cwd=directory, check=True, capture_output=True)
    shutil.copy(directory / "node.crt", directory / "ca.crt")
    return Contexts(str(directory))


@pytest.fixture
def server(tmp_path):
    routes = {"/remedies": lambda: (http_api.JSON, b'{"claim": false}')}
    with http_api.Server(("127.0.0.1", 0), issue(tmp_path), routes) as running:
        threading.Thread(target=running.serve_forever, args=(0.01,), daemon=True).start()
        yield running
        running.shutdown()


def get(server, path):
    return http_api.fetch(f"https://127.0.0.1:{server.server_port}{path}", server.contexts)


def answers(server, contexts):
    settings = {"port": server.server_port, "members": {"databases": [{"name": "a", "address": "127.0.0.1"}]}}
    return service.fetch_peer(settings, contexts, "a") == {"claim": False}


def test_a_certificate_of_another_ca_is_refused(server, tmp_path):
    other = issue(tmp_path / "other")
    shutil.copy(tmp_path / "ca.crt", tmp_path / "other")
    assert answers(server, server.contexts)
    assert not answers(server, other)


def test_a_stalled_handshake_delays_no_other_client(server, monkeypatch):
    monkeypatch.setattr(http_api, "HANDSHAKE_TIMEOUT", 60)
    with socket.create_connection(server.server_address):
        assert answers(server, server.contexts)


def test_a_stalled_handshake_is_closed(server, monkeypatch):
    monkeypatch.setattr(http_api, "HANDSHAKE_TIMEOUT", 0.1)
    with socket.create_connection(server.server_address, 10) as stalled:
        assert stalled.recv(1) == b""


def test_renewal_needs_no_reload_and_half_of_one_breaks_nothing(server, tmp_path):
    renewed = issue(tmp_path)
    assert answers(server, renewed)
    (tmp_path / "node.key").write_text("")
    assert answers(server, renewed)


@pytest.fixture
def link(server):
    """Each report has the number of connections that have asked so far."""
    threads = set()

    def report():
        threads.add(threading.current_thread())
        return http_api.JSON, json.dumps({"checks": {}, "ages": {}, "connections": len(threads)}).encode()

    server.routes["/report"] = report
    with contextlib.closing(collect.Link("127.0.0.1", server.server_port)) as opened:
        yield opened


def test_the_verdict_keeps_its_connection_until_the_certificate_is_renewed(server, link, tmp_path):
    assert [link.report(server.contexts.get())["connections"] for _ in range(3)] == [1, 1, 1]
    assert link.report(issue(tmp_path).get())["connections"] == 2


def test_a_connection_that_the_node_has_closed_costs_no_report(server, link, monkeypatch):
    monkeypatch.setattr(http_api.Handler, "timeout", 0.5)
    link.report(server.contexts.get())
    time.sleep(1.5)
    assert link.report(server.contexts.get())["connections"] == 2


def test_a_late_report_is_not_taken_for_the_next(server, link, monkeypatch):
    monkeypatch.setattr(collect, "TIMEOUT_SECONDS", 1)
    link.report(server.contexts.get())
    report, release = server.routes["/report"], threading.Event()
    server.routes["/report"] = lambda: release.wait() and (http_api.JSON, b'{"checks": {}, "ages": {}}')
    with pytest.raises(TimeoutError):
        link.report(server.contexts.get())
    server.routes["/report"] = report
    release.set()
    assert link.report(server.contexts.get())["connections"] == 2


def test_passthrough(server):
    server.routes["/metrics/good"] = lambda: get(server, "/remedies")
    server.routes["/metrics/bad"] = lambda: get(server, "/none")
    assert get(server, "/metrics/good") == (http_api.JSON, b'{"claim": false}')
    for path, status in (("/metrics/bad", 502), ("/metrics/unknown", 404)):
        with pytest.raises(Problem, match=f"found status {status}"):
            get(server, path)


@pytest.mark.parametrize(("metric", "file"), [("ca", "ca.crt"), ("node_certificate", "node.crt")])
def test_the_expiry_of_a_certificate_is_exported_if_it_is_known(tmp_path, metric, file):
    name = f"\nha_mail_{metric}_expiry_timestamp_seconds "
    health = Health({**SETTINGS, "tls_directory": str(tmp_path)})
    assert name not in health.metrics()
    issue(tmp_path)
    assert float(health.metrics().split(name)[1].split()[0]) == pytest.approx(time.time() + 30 * 86400, abs=600)
    (tmp_path / file).write_text("damaged")
    assert name not in health.metrics()


@pytest.mark.parametrize(("state", "age", "stays"), [("drain", 0, True), ("drain", 997, False), ("ready", 0, False)])
def test_a_node_that_shuts_down_first_reports_a_recent_drain(tmp_path, state, age, stays):
    contexts = issue(tmp_path)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    settings = {"address": "127.0.0.1", "port": port, "tls_directory": ".", "scrape": [], "members": {}}
    (tmp_path / "settings").write_text(json.dumps({**SETTINGS, **settings, "remedies": {"node": "a"}}))

    def reported():
        with contextlib.suppress(Problem, KeyError):
            report = json.loads(http_api.fetch(f"https://127.0.0.1:{port}/report", contexts)[1])
            return report["checks"]["maintenance"]["old"]["state"]

    environment = {"PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path))}
    with subprocess.Popen([sys.executable, "-c", DAEMON], cwd=tmp_path, env=environment) as daemon:
        try:
            deadline = time.monotonic() + 120
            while reported() != "ready":
                assert daemon.poll() is None and time.monotonic() < deadline
                time.sleep(0.2)
            (tmp_path / "state").write_text(state)
            os.utime(tmp_path / "state", (0, time.time() - age))
            daemon.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                daemon.wait(2 if stays else 30)
            assert (daemon.returncode, reported()) == ((None, state) if stays else (-signal.SIGTERM, None))
        finally:
            daemon.kill()
