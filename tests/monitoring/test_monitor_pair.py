"""Two monitors on the loopback interface: the role's rendered files and command lines, with Debian's binaries."""

import base64
import http.server
import json
import re
import shutil
import signal
import ssl
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.parse
import urllib.request

import pytest
import yaml

from ansible_collections.mail.ha.plugins.module_utils._monitoring.acknowledgement import page_ended
from tests.support import ROOT, commands, playbooks
from tests.support.ports import free_port
from tests.support.waiting import wait_for

ROLE = ROOT / "roles/monitoring"
MONITORS = {"ops1": "127.0.0.1", "ops2": "127.0.0.2"}
PASSWORD = "a: 'quoted' #password"
METRICS = """ha_mail_healthy 1
ha_mail_node_answered{node="mail9"} 1
ha_mail_address_holder{address="vip1",node=""} 0
ha_mail_remedy_drained 0
ha_mail_probe_down_seconds{service="smtp"} %f
ha_mail_probe_time_seconds %f
"""


class StandIn(http.server.BaseHTTPRequestHandler):
    """The nodes' exporters and the receivers of pages."""

    def do_GET(self):
        site = self.server.site
        self.send_response(200)
        self.end_headers()
        if self.path == "/report":
            self.wfile.write(site.report)
        elif self.server.server_port == site.ports["node_exporter"]:
            self.wfile.write((METRICS % (max(0, time.monotonic() - site.outage), time.time())).encode())
            for seat, seconds in site.seats.items():
                self.wfile.write(f'ha_mail_probe_seat_down_seconds{{seat="{seat}"}} {seconds}\n'.encode())

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.site.pages += [alert["labels"]["alertname"] for alert in body.get("alerts", [])]
        self.server.site.slack += [message["text"] for message in body.get("attachments", [])]
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"ok")

    def log_message(self, *_arguments):
        pass


class Site:
    """Both monitors and their stand-ins."""

    def __init__(self, directory):
        self.directory, self.outage, self.report = directory, float("inf"), b""
        self.pages, self.servers, self.processes = [], [], {}
        self.seats, self.slack = {}, []
        names = ["prometheus", "alertmanager", "alertmanager_cluster", "node_exporter", "node_monitor", "receiver"]
        self.ports = {name: free_port() for name in names}

    def serve(self, address, port, context=None):
        server = http.server.ThreadingHTTPServer((address, self.ports[port]), StandIn)
        server.site = self
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.servers.append(server)

    def render(self):
        """Deploy the role's templates, with their validation, into the temporary directory."""
        (task,) = yaml.safe_load((ROLE / "tasks/configure.yml").read_text())
        entries = [entry for entry in task["mail.ha.deploy"]["files"] if "template" in entry]
        for entry in entries:
            entry.pop("group", None)
            if entry["path"].startswith("/"):
                entry["path"] = "{{ __monitoring_directory }}/"
        tasks = [{"mail.ha.deploy": {"files": entries}}]
        files = [str(ROLE / "defaults/main.yml"), str(ROLE / "vars/main.yml")]
        play = {"hosts": "all", "connection": "local", "gather_facts": False, "vars_files": files, "tasks": tasks}
        receiver = {"name": "pager", "type": "webhook", "url": f"http://127.0.0.1:{self.ports['receiver']}/"}
        variables = {
            "ansible_python_interpreter": sys.executable,
            "role_path": str(ROOT / "collections/ansible_collections/mail/ha/roles/monitoring"),
            "__monitoring_tls": str(self.directory),
            "__monitoring_directory": "{{ __monitoring_tls }}/{{ inventory_hostname }}",
            "__monitoring_data": "{{ __monitoring_directory }}",
            "monitoring_address": "{{ monitoring_nodes[inventory_hostname].address }}",
            "monitoring_ports": self.ports,
            "monitoring_password": PASSWORD,
            "monitoring_monitors": [{"name": name} for name in MONITORS],
            "monitoring_nodes": {
                name: {"address": address, "groups": ["monitors"], "checks": ["node"]}
                for name, address in MONITORS.items()
            },
            "monitoring_addresses": [],
            "monitoring_firewalls": {},
            "monitoring_jobs": {"etcd": ["ops2"]},
            "monitoring_rules": [path.name.split(".")[0] for path in (ROLE / "templates/rules").iterdir()],
            "monitoring_thresholds": "{{ {} | mail.ha.objectives | mail.ha.alert_thresholds }}",
            "monitoring_receivers": [receiver, receiver | {"name": "chat", "type": "slack", "levels": ["page"]}],
            "monitoring_heartbeat_url": "",
        }
        playbook, extra = self.directory / "play.yml", self.directory / "vars.yml"
        playbook.write_text(yaml.safe_dump([play]))
        extra.write_text(yaml.safe_dump(variables))
        return playbooks.run("-i", ",".join(MONITORS), "--diff", "-e", f"@{extra}", playbook, timeout=None).stdout

    def start(self):
        request = "openssl req -x509 -newkey rsa:2048 -nodes"
        for arguments in (
            "-subj /CN=ca -keyout ca.key -out ca.crt -addext keyUsage=keyCertSign",
            "-subj /CN=node -keyout node.key -out node.crt -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE "
            "-addext subjectAltName=IP:127.0.0.1,IP:127.0.0.2,DNS:monitoring.client.invalid",
        ):
            commands.run(*f"{request} {arguments}".split(), timeout=None, cwd=self.directory)
        for name in ("monitoring", "monitoring-client"):
            for suffix in (".key", ".crt"):
                (self.directory / f"{name}{suffix}").symlink_to(f"node{suffix}")
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=self.directory / "ca.crt")
        context.load_cert_chain(self.directory / "node.crt", self.directory / "node.key")
        context.verify_mode = ssl.CERT_REQUIRED
        self.serve("127.0.0.1", "receiver")
        (self.directory / "templates").symlink_to(ROLE / "templates")
        for name, address in MONITORS.items():
            (self.directory / name).mkdir()
            shutil.copytree(ROLE / "files/consoles", self.directory / name / "consoles")
            self.serve(address, "node_exporter", context)
            self.serve(address, "node_monitor", context)
        output = self.render()
        assert PASSWORD not in output and "$2b$" not in output
        for name in MONITORS:
            for unit in ("prometheus-alertmanager", "prometheus"):
                text = (self.directory / name / f"{unit}.service").read_text().replace("\\\n", "")
                with (self.directory / name / f"{unit}.log").open("w") as log:
                    argv = re.search("ExecStart=/usr/bin/(.*)", text)[1].split()
                    self.processes[name, unit] = subprocess.Popen(argv, stderr=log)

    def get(self, path, daemon="prometheus", password=PASSWORD, monitor="ops1"):
        login = {"Authorization": "Basic " + base64.b64encode(f"admin:{password}".encode()).decode()}
        url = f"https://{MONITORS[monitor]}:{self.ports[daemon]}{path}"
        context = ssl.create_default_context(cafile=self.directory / "ca.crt")
        request = urllib.request.Request(url, headers=login if password else {})
        with urllib.request.urlopen(request, context=context, timeout=20) as response:
            return response.read().decode()

    def query(self, expression):
        try:
            answer = self.get("/api/v1/query?query=" + urllib.parse.quote(expression))
        except OSError:
            return []
        return [series["metric"] for series in json.loads(answer)["data"]["result"]]


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    site = Site(tmp_path_factory.mktemp("monitors"))
    try:
        site.start()
        wait_for(lambda: site.query("sum(up) == 9 and min(alertmanager_cluster_members) == 2"), 90, interval=0.3)
        yield site
    finally:
        for process in site.processes.values():
            process.kill()
            process.wait()
        for server in site.servers:
            server.shutdown()
            server.server_close()


def test_a_second_run_changes_nothing(site):
    assert site.render().count("changed=0") == 2


def test_only_the_own_verdict_is_kept(site):
    assert [series["instance"] for series in site.query("ha_mail_healthy")] == ["ops1"]
    assert [series["node"] for series in site.query("ha_mail_node_answered")] == ["mail9"]
    assert [series.get("node") for series in site.query("ha_mail_address_holder")] == [None]
    assert len(site.query("ha_mail_remedy_drained")) == 2


@pytest.mark.parametrize(
    ("daemon", "path", "expected"),
    [
        ("prometheus", "/federate?match[]=" + urllib.parse.quote('{job=~".+"}'), "ha_mail_healthy"),
        ("prometheus", "/consoles/status.html", "<title>"),
        ("prometheus", "/consoles/runbooks.html", '<h3 id="seatdown">'),
        ("alertmanager", "/api/v2/status", "peers"),
    ],
)
def test_access_needs_the_password(site, daemon, path, expected):
    assert expected in site.get(path, daemon)
    for password in ("", "wrong"):
        with pytest.raises(urllib.error.HTTPError, match="401"):
            site.get(path, daemon, password)


def test_alerts_link_to_the_runbooks_on_their_monitor(site):
    link = f"https://127.0.0.1:{site.ports['prometheus']}/consoles/runbooks.html#seatdown"
    assert link in site.get("/api/v1/rules")


def test_the_command_line_tools_log_in(site):
    (site.directory / ".config").mkdir()
    (site.directory / ".config/prometheus").symlink_to(site.directory / "ops1")
    assert "ready" in commands.run("amtool", "cluster", "show", timeout=None, env={"HOME": str(site.directory)}).stdout
    login = f"--http.config.file={site.directory}/ops1/client.yml"
    assert commands.run(
        "promtool", "query", "instant", login, f"https://127.0.0.1:{site.ports['prometheus']}", "time()", timeout=None
    ).stdout


def test_cluster_verdict_status(site):
    settings = json.loads((site.directory / "ops1/verdict.json").read_text()) | {"tls_directory": str(site.directory)}
    (site.directory / "verdict.json").write_text(json.dumps(settings))
    argv = [sys.executable, ROOT / "node/bin/cluster-verdict", "status", "--config", site.directory / "verdict.json"]
    environment = {"PYTHONPATH": f"{ROOT}/node:{ROOT}/collections"}
    recorded = json.loads((ROOT / "tests/unit/plugins/module_utils/fixtures/cluster/healthy.json").read_text())
    site.report = json.dumps({"checks": recorded["ops1"], "ages": {}}).encode()
    assert commands.run(*argv, timeout=None, env=environment).stdout.startswith("FULL STRENGTH")
    for report in (b"[]", b'{"checks":', b'{"checks": 1}'):
        site.report = report
        result = commands.run(*argv, check=False, timeout=None, env=environment)
        assert result.returncode and "ops2 gave no report" in result.output, result.describe()


def test_ends_that_prometheus_resends_do_not_repeat_the_shared_message(site):
    def change(seat, seconds, text):
        count, began = len(site.slack), time.monotonic()
        site.seats = site.seats | {seat: seconds}
        wait_for(lambda: any(text in message for message in site.slack[count:]), 40, interval=0.3)
        print(f"{text}: after {time.monotonic() - began:.1f} s")

    def ends_received():
        metrics = site.get("/metrics", "alertmanager")
        return float(re.search(r'alerts_received_total{status="resolved",version="v2"} (\d+)', metrics)[1])

    site.seats = {"a": 60, "b": 60}
    change("c", 60, "mailboxes of c")
    change("a", 0, "Resolved: SeatDown seat=a")
    change("b", 0, "Resolved: SeatDown seat=b")
    expected = page_ended({"alertname": "SeatDown", "severity": "page", "seat": "a"})
    sent = json.loads(site.get("/api/v2/alerts", "alertmanager"))
    assert [alert["annotations"]["summary"] for alert in sent if alert["labels"] == expected["labels"]] == [
        expected["annotations"]["summary"]
    ]

    count, before = len(site.slack), ends_received()
    # Both ends from both monitors, and one that the slower monitor may have yet to send for the first time.
    wait_for(lambda: ends_received() >= before + 5, 150, interval=1)
    time.sleep(6)  # until both Alertmanagers have flushed the last one
    assert site.slack[count:] == []
    change("a", 60, "mailboxes of a")


def test_an_outage_pages_within_a_minute_while_the_first_monitor_hangs(site):
    """The member that would notify stops just before the alert, and refuses no connection."""
    first = min(
        MONITORS,
        key=lambda name: json.loads(site.get("/api/v2/status", "alertmanager", monitor=name))["cluster"]["name"],
    )
    site.outage = time.monotonic() - 28  # 2 s below the threshold
    for unit in ("prometheus", "prometheus-alertmanager"):
        site.processes[first, unit].send_signal(signal.SIGSTOP)
    wait_for(lambda: "ServiceDown" in site.pages, 30, interval=0.3)
    print(f"paged after {time.monotonic() - site.outage:.1f} s")

    # The other Alertmanager must also start without its peer.
    (second,) = MONITORS.keys() - {first}
    process = site.processes[second, "prometheus-alertmanager"]
    process.kill()
    process.wait()
    site.processes[second, "prometheus-alertmanager"] = subprocess.Popen(process.args, stderr=subprocess.DEVNULL)
    url = f"--alertmanager.url=https://{MONITORS[second]}:{site.ports['alertmanager']}"
    argv = ["amtool", url, f"--http.config.file={site.directory}/{second}/client.yml", "cluster", "show"]
    wait_for(lambda: "ready" in commands.run(*argv, check=False, timeout=None).stdout, 45, interval=0.3)
