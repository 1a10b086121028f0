"""The real Alertmanager and ntfy, and stand-ins for hosted receivers, all on 127.0.0.1."""

import contextlib
import email.policy
import http.server
import json
import os
import socket
import socketserver
import ssl
import subprocess
import threading
import time
import urllib.request

import bcrypt
import yaml

from ansible_collections.mail.ha.plugins.module_utils._monitoring import alertmanager_api
from ansible_collections.mail.ha.plugins.module_utils._monitoring.acknowledgement import page_ended
from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager import alertmanager_config
from tests.support import commands
from tests.support.ports import free_port
from tests.support.waiting import wait_for

HOST = "127.0.0.1"
STATUS_URL = f"https://{HOST}/status.html"
NTFY_POLL_SECONDS = 2  # reading counts against its request limit too


def listens(port):
    with socket.socket() as client:
        return client.connect_ex((HOST, port)) == 0


def published(receiver):
    with urllib.request.urlopen(f"{receiver['url']}/json?poll=1", timeout=10) as response:
        return [json.loads(line) for line in response]


class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.path = self.path.partition("?")[0]
        details = {"path": self.path, "login": self.headers["Authorization"], "at": time.monotonic()}
        refused = details["at"] < self.server.owner.refuses_until
        self.server.owner.posts.append(body | details | {"refused": refused})
        if self.path == "/hangs":
            self.rfile.read(1)
        elif refused:
            self.answer(429)
        else:
            self.answer(int(self.path[1:]) if self.path[1:].isdigit() else 200)

    def do_GET(self):
        self.answer(200)

    def answer(self, status):
        self.send_response(status)
        self.send_header("Location", "/login")
        self.end_headers()
        self.wfile.write(b"ok")

    def log_message(self, *_arguments):
        pass


class Relay(socketserver.StreamRequestHandler):
    """Offers STARTTLS and then AUTH, stalls at RCPT for slow@, and refuses gone@ at RCPT and spam@ after DATA."""

    def handle(self):
        self.wfile.write(b"220 relay\r\n")
        while line := self.rfile.readline():
            command = line[:4]
            if line.startswith(b"RCPT TO:<slow@"):
                continue
            if line.startswith(b"RCPT TO:<gone@"):
                self.wfile.write(b"550 unknown user\r\n")
                continue
            if command == b"STAR":
                self.wfile.write(b"220 ready\r\n")
                self.request = self.server.owner.context.wrap_socket(self.request, server_side=True)
                self.setup()
                continue
            offer = b"AUTH PLAIN" if isinstance(self.request, ssl.SSLSocket) else b"STARTTLS"
            replies = {b"EHLO": b"250-relay\r\n250 " + offer, b"AUTH": b"235 ok", b"QUIT": b"221 bye"}
            self.wfile.write((self.receive() if command == b"DATA" else replies.get(command, b"250 ok")) + b"\r\n")

    def receive(self):
        self.wfile.write(b"354 send\r\n")
        text = b""
        while (line := self.rfile.readline()) not in (b"", b".\r\n"):
            text += line
        message = email.message_from_bytes(text, policy=email.policy.default)
        self.server.owner.mails.append(message)
        return b"554 spam" if "spam@" in message["To"] else b"250 queued"


class Monitor(alertmanager_api.Alertmanager):
    def __init__(self, params, process):
        super().__init__(params)
        self.params, self.process = params, process

    def fire(self, name, seconds=600, **labels):
        alert = {
            "labels": {"alertname": name, "severity": "page", **labels},
            "annotations": {"summary": "Größe <b> {{ .x }}", "runbook_url": f"https://{HOST}/#runbook"},
            "startsAt": alertmanager_api.from_now(0),
            "endsAt": alertmanager_api.from_now(seconds),
        }
        self.api("POST", "alerts", [alert])

    def end(self, name, **labels):
        """What Prometheus sends when a page ends. test_monitor_pair.py has the real one."""
        self.fire(name, seconds=0, **labels)
        self.api("POST", "alerts", [page_ended({"alertname": name, "severity": "page", **labels})])

    def suppressed(self, cause="silencedBy"):
        alerts = [alert["labels"] for alert in self.api("GET", "alerts") if alert["status"][cause]]
        return {(labels["alertname"], labels.get("node")) for labels in alerts}


class Servers(contextlib.ExitStack):
    def __init__(self, directory):
        super().__init__()
        self.directory, self.posts, self.mails = directory, [], []
        self.refuses_until = 0.0
        command = (
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out crt -subj /CN=test "
            f"-addext subjectAltName=IP:{HOST}"
        )
        commands.run(*command.split(), cwd=directory, timeout=None)
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(directory / "crt", directory / "key")
        (directory / "password").write_text("secret\n")
        web = {
            "tls_server_config": {"cert_file": "crt", "key_file": "key"},
            "basic_auth_users": {"admin": bcrypt.hashpw(b"secret", bcrypt.gensalt(4)).decode()},
        }
        (directory / "web.yml").write_text(yaml.safe_dump(web))
        self.url = f"http://{HOST}:{self.serve(Hook)}"
        self.relay_port = self.serve(Relay)

    def serve(self, handler):
        server = self.enter_context(socketserver.ThreadingTCPServer((HOST, 0), handler))
        server.owner, server.daemon_threads = self, True
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        self.callback(server.shutdown)
        return server.server_address[1]

    def start(self, port, *argv):
        environment = {"PATH": os.environ["PATH"], "SSL_CERT_FILE": str(self.directory / "crt")}
        process = self.enter_context(subprocess.Popen(argv, cwd=self.directory, env=environment))
        self.callback(process.kill)
        wait_for(lambda: process.poll() is not None or listens(port), 60, interval=0.1)
        assert process.poll() is None
        return process

    def hook(self, name, **keys):
        return {"name": name, "type": "webhook", "url": f"{self.url}/{name}", **keys}

    def email(self, name, **keys):
        addresses = {"from": "alerts@other.test", "to": [f"{name}@other.test"]}
        return {"name": name, "type": "email", "relay": HOST, "port": self.relay_port, **addresses, **keys}

    def ntfy(self):
        port = free_port()
        (self.directory / "ntfy.yml").write_text(f"listen-http: {HOST}:{port}\n")
        self.start(port, "ntfy", "serve", "--config=ntfy.yml")
        return {"name": "ntfy", "type": "ntfy", "url": f"http://{HOST}:{port}/topic"}

    def monitor(self, receivers, heartbeat_url="", cluster=("--cluster.listen-address=",)):
        assert all(HOST in item.get("url", item.get("relay", "")) for item in receivers), "no hosted service in tests"
        port = free_port()
        config = alertmanager_config(receivers, heartbeat_url, STATUS_URL)
        config["route"]["group_interval"] = "1s"
        (self.directory / f"{port}.yml").write_text(yaml.safe_dump(config))
        process = self.start(
            port,
            "prometheus-alertmanager",
            f"--config.file={port}.yml",
            f"--storage.path={port}",
            f"--web.listen-address={HOST}:{port}",
            "--web.config.file=web.yml",
            "--enable-feature=receiver-name-in-metrics",
            "--log.level=warn",
            *cluster,
        )
        files = {"ca_file": str(self.directory / "crt"), "password_file": str(self.directory / "password")}
        return Monitor({"address": HOST, "port": port, **files}, process)

    def pair(self, receivers):
        addresses = [f"{HOST}:{free_port()}" for _ in range(2)]
        options = [f"--cluster.peer={addresses[0]}", "--cluster.peer-timeout=3s", "--cluster.settle-timeout=1s"]
        return [self.monitor(receivers, cluster=[f"--cluster.listen-address={own}", *options]) for own in addresses]

    def got(self, name):
        return [post for post in self.posts if post["path"] == f"/{name}"]
