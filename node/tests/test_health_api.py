"""The health daemon's HTTPS API, on the loopback interface."""

import shutil
import socket
import subprocess
import threading

import pytest

from ha_mail import Problem
from ha_mail_health import http_api, service
from ha_mail_health.tls import Contexts


def issue(directory):
    """A self-signed certificate that is its own CA."""
    directory.mkdir(exist_ok=True)
    command = (
        "openssl req -x509 -newkey ed25519 -nodes -subj /CN=node -addext subjectAltName=IP:127.0.0.1 "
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


def test_passthrough(server):
    server.routes["/metrics/good"] = lambda: get(server, "/remedies")
    server.routes["/metrics/bad"] = lambda: get(server, "/none")
    assert get(server, "/metrics/good") == (http_api.JSON, b'{"claim": false}')
    for path, status in (("/metrics/bad", 502), ("/metrics/unknown", 404)):
        with pytest.raises(Problem, match=f"found status {status}"):
            get(server, path)
