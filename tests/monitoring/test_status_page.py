"""The status page in Chromium, served by a real Prometheus. Screenshots are left in .cache/screenshots/."""

from __future__ import annotations

import base64
import contextlib
import http.client
import http.server
import json
import math
import signal
import socket
import subprocess
import threading
import time

import bcrypt
import pytest

from tests.support import ROOT, commands
from tests.support.commands import one_line
from tests.support.headless_browser import Browser
from tests.support.waiting import wait_for

PHONE_WIDTH = 360
SERVICES = ("smtp", "submission", "imap", "round_trip")
NODES = ("lb1", "lb2", "mail1", "mail2", "mail3")
HOLDERS = {"vip1": "lb1", "vip2": "lb2", **{f"seat{index + 1}": f"mail{index % 3 + 1}" for index in range(6)}}
MARKUP = "<img src=x><b>" + "long" * 30
# Names lack the prefix ha_mail_. Timestamps are relative to the scrape, and None removes a series.
HEALTHY = {
    "test_heartbeat": 1,
    "probe_time_seconds": 0,
    "check_time_seconds": 0,
    "firewall_check_time_seconds": -300,
    'strength{strength="full"}': 1,
    'database_leader{node="mail1"}': 1,
    'firewall_active{node="fw1"}': 1,
    'firewall_reachable{node="fw1"}': 1,
    'firewall_reachable{node="fw2"}': 1,
    "error_budget_seconds": 315.36,
    "error_budget_spent_seconds": 42,
    "availability_objective": 0.99999,
    **{f'probe_up{{service="{service}"}}': 1 for service in SERVICES},
    **{f'node_answered{{node="{node}"}}': 1 for node in NODES},
    **{f'node_critical{{node="{node}"}}': 0 for node in NODES},
    **{f'address_holder{{address="{name}",node="{node}"}}': 1 for name, node in HOLDERS.items()},
}
DEGRADED = {
    'strength{strength="full"}': 0,
    'strength{strength="degraded"}': 1,
    'node_answered{node="mail3"}': 0,
    'node_critical{node="mail1"}': 1,
    'node_critical{node="mail2"}': 1,
    'mailboxes_single_copy{node="mail1"}': 412,
    'address_holder{address="seat3",node="mail3"}': None,
    'address_holder{address="seat6",node="mail3"}': None,
    'address_holder{address="seat3",node="mail1"}': 1,
    'address_holder{address="seat6",node="mail2"}': 1,
    'probe_last_outage_seconds{service="imap"}': 4,
    'probe_last_outage_end_timestamp_seconds{service="imap"}': -24000,
}
RULES = [
    {"alert": name, "expr": expr, "labels": {"severity": level}, "annotations": {"summary": text, "runbook_url": url}}
    for name, expr, level, text, url in [
        ("Heartbeat", "ha_mail_test_heartbeat", "heartbeat", "", ""),
        ("PageEnded", "ha_mail_test_heartbeat", "resolved", "", ""),
        ("NodeDown", "ha_mail_node_answered == 0", "ticket", "The node is unreachable.", "https://docs.test/#nodedown"),
        ("Markup", "ha_mail_test_markup", "page", MARKUP, "javascript:void(0)"),
    ]
]


def eventually(condition):
    """A connection that fails counts as not yet."""

    def holds():
        with contextlib.suppress(OSError):
            return condition()
        return False

    wait_for(holds, 60, interval=0.3)


def last_day():
    """OpenMetrics with one IMAP outage, two hours in which the verdict hung, and one that SMTP was not probed."""
    now = int(time.time())
    for age in range(87000, 0, -60):
        values = {
            "probe_time_seconds": now - age,
            "check_time_seconds": now - (57200 if 50000 < age < 57200 else age),
            "queue_messages": 80 if 23000 < age < 24000 else 5 + age // 1700 % 7,
            'sessions{kind="served"}': round(900 + 600 * math.cos(age / 13750)),
            'probe_duration_seconds{service="round_trip"}': 0.3 + age // 2300 % 3 / 20,
        }
        for service in SERVICES:
            bad = 4 * (service == "imap" and age < 24000)
            unknown = min(max(70000 - age, 0), 3600) * (service == "smtp")
            for state, seconds in {"good": 87000 - age - bad - unknown, "bad": bad, "unknown": unknown}.items():
                values[f'probe_seconds_total{{service="{service}",state="{state}"}}'] = seconds
        for name, value in values.items():
            # Recent timestamps would be returned beside the scraped ones for five minutes.
            if age > 300 or "_time_" not in name:
                yield f"ha_mail_{name} {value} {now - age}\n"
    yield "# EOF\n"


class Exporter(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        for name, value in self.server.metrics.items():
            if value is not None:
                self.wfile.write(f"ha_mail_{name} {value + time.time() * ('_time' in name)}\n".encode())

    def log_message(self, *_arguments):
        pass


class Monitor:
    def __init__(self, directory, exporter):
        self.directory, self.exporter = directory, exporter
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.address = f"127.0.0.1:{listener.getsockname()[1]}"
        targets = [{"targets": [f"127.0.0.1:{exporter.server_port}"], "labels": {"node": "ops1"}}]
        files = {
            "prometheus.yml": {
                "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
                "rule_files": ["rules.yml"],
                "scrape_configs": [{"job_name": "node", "honor_labels": True, "static_configs": targets}],
            },
            "rules.yml": {"groups": [{"name": "test", "rules": RULES}]},
            "web.yml": {"basic_auth_users": {"admin": bcrypt.hashpw(b"test", bcrypt.gensalt(4)).decode()}},
        }
        for name, content in files.items():
            (directory / name).write_text(json.dumps(content))

    def start(self):
        options = {
            "config.file": "prometheus.yml",
            "storage.tsdb.path": "data",
            "web.config.file": "web.yml",
            "web.listen-address": self.address,
            "web.console.templates": ROOT / "roles/monitoring/files/consoles",
            "log.level": "warn",
        }
        command = ["prometheus", *(f"--{name}={value}" for name, value in options.items())]
        self.process = subprocess.Popen(command, cwd=self.directory)
        eventually(self.is_ready)

    def is_ready(self):
        with contextlib.closing(http.client.HTTPConnection(self.address, timeout=10)) as connection:
            connection.request(
                "GET", "/-/ready", headers={"Authorization": b"Basic " + base64.b64encode(b"admin:test")}
            )
            return connection.getresponse().status == 200

    def stop(self):
        self.process.kill()
        self.process.wait()


class Page:
    def __init__(self, browser, monitor):
        self.browser, self.monitor = browser, monitor
        browser.resize(PHONE_WIDTH)
        browser.call("Page.navigate", url=f"http://admin:test@{monitor.address}/consoles/status.html")
        eventually(lambda: browser.evaluate("typeof refresh === 'function'"))

    def text(self):
        return one_line(self.browser.evaluate("document.body.innerText"))

    def count(self, selector):
        return self.browser.evaluate(f"document.querySelectorAll({json.dumps(selector)}).length")

    def show(self, changes, *expected):
        """Export the metrics, and wait until the page contains all expected texts."""
        self.monitor.exporter.metrics = HEALTHY | changes

        def is_shown():
            self.browser.evaluate("refresh()")
            print(text := self.text())
            return all(part in text for part in expected)

        eventually(is_shown)
        assert "NaN" not in self.text() and "undefined" not in self.text()
        assert self.browser.evaluate("document.documentElement.scrollWidth") == PHONE_WIDTH

    def screenshot(self, name):
        self.browser.screenshot(ROOT / f".cache/screenshots/status-{name}.png")


@contextlib.contextmanager
def running_monitor(directory):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Exporter) as exporter, contextlib.ExitStack() as cleanup:
        exporter.metrics = {}
        threading.Thread(target=exporter.serve_forever, daemon=True).start()
        cleanup.callback(exporter.shutdown)
        monitor = Monitor(directory, exporter)
        cleanup.callback(monitor.stop)
        monitor.start()
        yield monitor


@pytest.fixture(name="browser", scope="module")
def fixture_browser(tmp_path_factory):
    with contextlib.closing(Browser(tmp_path_factory.mktemp("chromium"))) as browser:
        yield browser


@pytest.fixture(name="monitor", scope="module")
def fixture_monitor(tmp_path_factory, browser):
    """Starts after the browser, so that the generated day has only just ended."""
    directory = tmp_path_factory.mktemp("prometheus")
    (directory / "day").write_text("".join(last_day()))
    command = ["promtool", "tsdb", "create-blocks-from", "--max-block-duration=54h", "openmetrics", "day", "data"]
    commands.run(*command, cwd=directory, timeout=None)
    with running_monitor(directory) as monitor:
        yield monitor


@pytest.fixture(name="page")
def fixture_page(browser, monitor):
    page = Page(browser, monitor)
    page.show({}, "Healthy", "Alerts none")
    return page


def test_healthy(page):
    page.show(
        {}, "(IMAP) up", "seat1, seat4 mail1", "leader mail1", "firewall fw1", "left 273 s", "99.999 %", "peak 80"
    )
    page.screenshot("healthy")


def test_graphs_show_outages_and_gaps(page):
    page.show({}, "(IMAP) interrupted", "(SMTP) partly unknown", "peak 1500")
    assert page.count("rect.bad") in (1, 2)
    smtp, queue = (page.count(f".row:nth-of-type({number}) rect.unknown") for number in (1, 5))
    assert 4 <= smtp <= 7 and 6 <= queue <= 8


def test_degraded(page):
    page.show(DEGRADED, "Degraded", "NodeDown on mail3", "mail3 no answer", "mail1 must not fail", "one copy: 412")
    assert page.count('a[href="https://docs.test/#nodedown"]') == 1
    page.screenshot("degraded")
    page.browser.resize(1150)
    page.screenshot("degraded-wide")


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({'probe_up{service="smtp"}': 0, "check_time_seconds": None}, ["Outage", "(SMTP) down", "cluster checks"]),
        ({'probe_seat_down_seconds{seat="seat2"}': 40}, ["Outage", "seat2 down for 40 s"]),
        ({'address_holder{address="vip3"}': 0, 'address_masters{address="vip3"}': 2}, ["vip3 2 VRRP masters"]),
        (
            {'probe_address_up{service="imap",address="192.0.2.2",owner="lb2",kind="peer"}': 0},
            ["Degraded", "A public address", "192.0.2.2 (lb2) no connection imap"],
        ),
        ({'probe_address_up{service="imap",address="192.0.2.9",kind="floating"}': 0}, ["(floating) no connection"]),
        (
            {'probe_address_up{address="192.0.2.1",owner="ops1",kind="own"}': 0, "error_budget_spent_seconds": 0},
            ["Healthy", "left 315 s"],
        ),
        ({'node_in_maintenance{node="lb1"}': 1}, ["lb1 in maintenance"]),
        ({'firewall_reachable{node="fw2"}': 0}, ["Degraded", "fw2 no answer"]),
        ({'firewall_uplink_up{node="fw1"}': 0}, ["Degraded"]),
        (
            {'firewall_answered{node="fw2"}': 0} | {name: None for name in HEALTHY if "reachable" in name},
            ["Degraded", "Active firewall fw1"],
        ),
        ({"error_budget_spent_seconds": 400}, ["Budget left none"]),
        ({"probe_time_seconds": -60}, ["Status unknown", "(IMAP) unknown", "Budget left unknown"]),
        ({"probe_time_seconds": 600}, ["Status unknown"]),
        ({'probe_up{service="imap"}': None}, ["Status unknown", "(IMAP) unknown", "(SMTP) up"]),
        ({"check_time_seconds": -150}, ["Status unknown", "mail1 unknown", "seats unknown", "leader unknown"]),
        ({"firewall_check_time_seconds": -4000}, ["Active firewall unknown"]),
        ({'probe_down_seconds{service="imap"}': 0, 'probe_up{service="imap"}': 0}, ["Status unknown"]),
        ({"test_heartbeat": None}, ["Status unknown", "Alerts unknown"]),
    ],
    ids=lambda value: next(iter(value)),
)
def test_faults_and_stale_sources(page, changes, expected):
    page.show(changes, *expected)


def test_annotations_stay_text(page):
    page.show({"test_markup": 1}, "Needs attention", MARKUP)
    assert page.count("main img, main a") == 0


def test_no_data(browser, tmp_path):
    with running_monitor(tmp_path) as monitor:
        page = Page(browser, monitor)
        page.show(dict.fromkeys(HEALTHY), "Status unknown", "probes, cluster checks, alert rules")
        assert page.count(".good") == 0
        page.screenshot("no-data")


def test_a_service_that_is_not_probed(browser, tmp_path):
    changes = {'probe_seconds_total{service="smtp",state="good"}': 1, 'probe_up{service="imap"}': None}
    with running_monitor(tmp_path) as monitor:
        Page(browser, monitor).show(changes, "Healthy", "(IMAP) not probed")


@pytest.mark.parametrize("fault", [signal.SIGKILL, signal.SIGSTOP], ids=["dead", "hung"])
def test_an_open_tab_notices_the_loss_and_return_of_its_server(page, monitor, fault):
    monitor.process.send_signal(fault)
    try:
        eventually(lambda: "Status unknown No answer from this monitor" in page.text())
        assert page.count(".good") == 0
        page.screenshot("server-lost")
    finally:
        monitor.stop()
        monitor.start()
    eventually(lambda: "Healthy" in page.text())


def test_a_phone_that_wakes_up_does_not_show_the_old_state(page):
    wake_up = """
        const later = Date.now() + 3600e3;
        Date.now = () => later;
        document.dispatchEvent(new Event('visibilitychange'));
        document.querySelectorAll('.good').length
    """
    assert page.browser.evaluate(wake_up) == 0
