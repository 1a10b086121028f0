"""The alerts of an incident report, from a real Prometheus with TLS and a password."""

import json
import socket
import subprocess
import time

import bcrypt
import pytest

from ansible_collections.mail.ha.plugins.module_utils._incident import alerts
from ansible_collections.mail.ha.plugins.module_utils._incident.evidence import Evidence
from tests.support import commands
from tests.support.waiting import wait_for_value

START = int(time.time()) - 86400
SAMPLES = {
    ("Heartbeat", "firing"): [*range(3, 2000, 10), *range(2503, 3600, 10)],
    ("Short", "firing"): [503],
    ("Short", "pending"): range(103, 503, 10),
    ("EveryMinute", "firing"): range(3003, 3600, 60),
}


@pytest.fixture(name="read", scope="module")
def fixture_read(tmp_path_factory):
    directory = tmp_path_factory.mktemp("prometheus")
    lines = [
        f'ALERTS{{alertname="{name}",alertstate="{state}",severity="page"}} 1 {START + second}\n'
        for (name, state), seconds in SAMPLES.items()
        for second in seconds
    ]
    lines.append(f'ALERTS{{alertname="PageEnded",alertstate="firing",severity="resolved"}} 1 {START + 513}\n')
    web = {
        "tls_server_config": {"cert_file": "crt", "key_file": "key"},
        "basic_auth_users": {"admin": bcrypt.hashpw(b"secret", bcrypt.gensalt(4)).decode()},
    }
    files = {"samples": "".join(lines) + "# EOF\n", "web": json.dumps(web), "config": "{}", "password": "secret\n"}
    for name, text in files.items():
        (directory / name).write_text(text)
    for command in (
        "promtool tsdb create-blocks-from openmetrics samples data",
        "openssl req -x509 -newkey ed25519 -nodes -keyout key -out crt -subj /CN=a -addext subjectAltName=IP:127.0.0.1",
    ):
        commands.run(*command.split(), cwd=directory, timeout=None)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        address = f"127.0.0.1:{listener.getsockname()[1]}"

    def read(since=START, password="password"):
        evidence = Evidence(since, START + 3600, 30)
        evidence.read_alerts(f"https://{address}", str(directory / password), str(directory / "crt"))
        return evidence.result()

    options = f"--config.file=config --web.config.file=web --storage.tsdb.path=data --web.listen-address={address}"
    with subprocess.Popen(["prometheus", *options.split()], cwd=directory) as server:
        try:
            problems = wait_for_value(
                lambda: read()["problems"], lambda problems: not problems or server.poll() is not None, 90, interval=0.3
            )
            assert not problems, problems
            yield read
        finally:
            server.terminate()


def test_alerts_and_the_gap_in_the_data_are_found(read):
    histories = {"ops1": read()["alerts"]}
    events = {event.text: event.time - START for event in alerts.events(histories, START, START + 3600)}
    assert events["firing: Short (page)"] == 510 and "resolved: Short (page)" in events
    assert histories["ops1"]["series"]["EveryMinute (page)"] == [[START + 3010, START + 3600]]
    assert alerts.unobserved(histories, START, START + 3600) == [[START + 2000, START + 2510]]


def test_a_month_does_not_hide_an_alert_of_one_evaluation(read):
    assert "Short (page)" in read(START - 30 * 86400)["alerts"]["series"]


def test_a_wrong_password_is_reported(read):
    result = read(password="config")
    assert "alerts" not in result and "HTTP status 401" in result["problems"][0]
