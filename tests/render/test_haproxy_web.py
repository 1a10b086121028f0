"""HAProxy's web instance under a copy of its unit, in a network namespace of its own on the node RENDER_NODE."""

from __future__ import annotations

import concurrent.futures
import contextlib
import ctypes
import http.client
import os
import plistlib
import random
import socket
import ssl
import time
import urllib.parse
import uuid
from pathlib import Path
from xml.etree import ElementTree
from xml.sax.saxutils import escape

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from rendering import ROOT, on_node

from tests.support import nodes
from tests.support.render import OURS, PORTS, render_node

ROLE = ROOT / "roles/haproxy"
SITE = {
    "ansible_managed": "by a test",
    "haproxy_ports": PORTS,
    "haproxy_vips": [{"name": "vip1", "address": "127.0.0.1", "address6": "::1"}, {"address": "192.0.2.102"}],
    "haproxy_web_maxconn": 50,
    "haproxy_acme_thumbprint": "thumb-print_0",
    "haproxy_mta_sts_policy": ["version: STSv1", "mode: enforce", "mx: mail.example.net", "max_age: 604800"],
    "haproxy_service_name": "mail.example.net",
    "haproxy_autoconfig_services": OURS["mail_services"],
}
IDN = "xn--bcher-kva.example"
POLICY, CHALLENGE = "/.well-known/mta-sts.txt", "/.well-known/acme-challenge/"
SCHEMAS = "http://schemas.microsoft.com/exchange/autodiscover"
OUTLOOK = {"": f"{SCHEMAS}/outlook/responseschema/2006a"}


def run(command, text=""):
    code, output = on_node(text, f"({command})")
    assert code == 0, output
    return output.strip()


class Web:
    def __init__(self):
        self.unit = f"web-test-{os.getpid()}"
        self.directory = f"/var/lib/{self.unit}"
        self.trusted = []

    def start(self):
        unit = (ROLE / "files/ha-mail-web.service").read_text().replace("[Service]", "[Service]\nPrivateNetwork=true")
        for path in ("/etc/haproxy", "/etc/ha-mail/tls", "/usr/local/lib/ha-mail"):
            unit = unit.replace(path, self.directory)
        run(f"cp $1 /run/systemd/system/{self.unit}.service", unit.replace("ha-mail-web", self.unit))
        script = (ROLE / "files/haproxy-web").read_text()
        run(f"mkdir -p {self.directory}/web && install $1 {self.directory}/haproxy-web", script)
        self.configure()
        pid = nodes.podman("inspect", "--format={{.State.Pid}}", render_node(), timeout=None).stdout
        self.node_proc = Path(f"/proc/{int(pid)}/root/proc")
        self.pid = run(f"systemctl show --property MainPID --value {self.unit}")

    def configure(self, **changes):
        loader, variables = DataLoader(), {}
        for name in ("defaults", "vars"):
            variables |= loader.load_from_file(str(ROLE / name / "main.yml"), trusted_as_template=True)
        templar = Templar(loader, variables | SITE | changes).copy_with_new_env(searchpath=[str(ROLE / "templates")])
        text = templar.template(trust_as_template((ROLE / "templates/web.cfg.j2").read_text()))
        output = run(f"haproxy -c -f $1 && cp $1 {self.directory}/web.cfg", text)
        assert output.count("[WARNING]") == output.count("no SSL certificate"), output
        self.reload()

    def reload(self):
        run(f"systemctl reload-or-restart {self.unit}")

    def issue(self, domain, key="ec -pkeyopt ec_paramgen_curve:P-256"):
        """Install a new certificate for the web names of a domain, and return it as DER."""
        names = ",".join(f"DNS:{name}.{domain}" for name in ("mta-sts", "autoconfig", "autodiscover"))
        certificate = run(
            f"cd {self.directory} && openssl req -x509 -newkey {key} -noenc -subj /O={uuid.uuid4()} -keyout key"
            f" -addext subjectAltName={names} -out crt 2>/dev/null && cat crt key > web/{domain}.pem && cat crt"
        )
        self.trusted.append(certificate)
        self.reload()
        return ssl.PEM_cert_to_DER_cert(certificate)

    def connect(self, port, source="127.0.0.1"):
        def in_namespace():
            with (self.node_proc / self.pid / "ns/net").open() as namespace:
                assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0
            return socket.create_connection(("::1" if ":" in source else "127.0.0.1", port), 30, (source, 0))

        # A thread enters a namespace alone, and its socket stays there.
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            return thread.submit(in_namespace).result()

    def context(self):
        return ssl.create_default_context(cadata="\n".join(self.trusted))

    def handshake(self, name="autoconfig.example.org", context=None, source="127.0.0.1"):
        return (context or self.context()).wrap_socket(self.connect(443, source), server_hostname=name)

    def request(self, path, host="autoconfig.example.org", body=None, over=None):
        with contextlib.closing(http.client.HTTPConnection("unused.invalid")) as client:
            client.sock = over or self.handshake(host)
            client.request("GET" if body is None else "POST", path, body, {"Host": host})
            response = client.getresponse()
            response.body = response.read()
            return response

    def autodiscover(self, xml_text, domain="example.org"):
        body = f"""<?xml version="1.0" encoding="utf-8"?>
            <Autodiscover xmlns="{SCHEMAS}/outlook/requestschema/2006"><Request>
              <EMailAddress>{xml_text}</EMailAddress>
              <AcceptableResponseSchema>{OUTLOOK[""]}</AcceptableResponseSchema>
            </Request></Autodiscover>"""
        return self.request("/Autodiscover/Autodiscover.xml", f"autodiscover.{domain}", body.encode())

    def profile(self, address, domain="example.org"):
        query = urllib.parse.urlencode({"emailaddress": address})
        return self.request(f"/mail.mobileconfig?{query}", f"autoconfig.{domain}")


@pytest.fixture(name="web", scope="module")
def fixture_web():
    web = Web()
    try:
        web.start()
        assert web.request(CHALLENGE + "first", over=web.connect(80)).status == 200, "before any certificate exists"
        web.issue("example.org")
        web.issue(IDN, key="rsa:2048")
        yield web
    finally:
        run(f"systemctl stop {web.unit}; rm -rf {web.directory} /run/systemd/system/{web.unit}.service")


@pytest.fixture(name="reconfigure")
def fixture_reconfigure(web):
    yield web.configure
    web.configure()


def thunderbird_servers(web):
    response = web.request("/mail/config-v1.1.xml?emailaddress=anna%40example.org")
    assert response.headers.get_content_type() == "text/xml"
    provider = ElementTree.fromstring(response.body).find("emailProvider")
    assert (provider.get("id"), provider.findtext("domain")) == ("mail.example.net", "example.org")
    servers = provider.findall("incomingServer") + provider.findall("outgoingServer")
    assert {tuple(map(server.findtext, ("hostname", "username", "authentication"))) for server in servers} == {
        ("mail.example.net", "%EMAILADDRESS%", "password-cleartext")
    }
    return [f"{server.get('type')} {server.findtext('port')} {server.findtext('socketType')}" for server in servers]


def outlook_values(response, element):
    root = ElementTree.fromstring(response.body)
    assert root.tag == f"{{{SCHEMAS}/responseschema/2006}}Autodiscover"
    return [found.text for found in root.findall(f"Response/Account/Protocol/{element}", OUTLOOK)]


def apple_values(response, key):
    (account,) = plistlib.loads(response.body)["PayloadContent"]
    return [account[f"{direction}MailServer{key}"] for direction in ("Incoming", "Outgoing")]


@pytest.mark.parametrize("source", ["127.0.0.1", "::1"])
def test_challenge_and_policy(web, source):
    assert web.request(CHALLENGE + "a-B_9", "any.example", over=web.connect(80, source)).body == b"a-B_9.thumb-print_0"
    response = web.request(POLICY, "mta-sts.example.org", over=web.handshake("mta-sts.example.org", source=source))
    assert (response.status, response.headers["Content-Type"]) == (200, "text/plain")
    assert response.body == b"version: STSv1\r\nmode: enforce\r\nmx: mail.example.net\r\nmax_age: 604800\r\n"
    assert response.headers["Strict-Transport-Security"] == "max-age=31536000"


@pytest.mark.parametrize("token", ["", "<b>", "a/b", "a.b", "a" * 300])
def test_only_tokens_are_echoed(web, token):
    assert web.request(CHALLENGE + token, over=web.connect(80)).status == 404


def test_plain_http_only_redirects(web):
    response = web.request("/mail/config-v1.1.xml?a=b", "AutoConfig.Example.ORG.:80", over=web.connect(80))
    assert response.status == 302
    assert response.headers["Location"] == "https://autoconfig.example.org/mail/config-v1.1.xml?a=b"
    assert web.request("/", "other.example", over=web.connect(80)).status == 404


def test_metrics_are_not_public(web):
    assert b'haproxy_frontend_limit_sessions{proxy="https"} 50' in web.request("/metrics", over=web.connect(8406)).body
    assert web.request("/metrics").status == 404


def test_thunderbird(web):
    assert thunderbird_servers(web) == ["imap 993 SSL", "pop3 995 SSL", "smtp 465 SSL", "smtp 587 STARTTLS"]
    assert web.request("/mail/config-v1.1.xml", "autoconfig.a&b", over=web.handshake()).status == 400


def test_outlook(web):
    response = web.autodiscover("\n anna@example.org ")
    assert outlook_values(response, "Type") == ["IMAP", "SMTP"]
    assert outlook_values(response, "Port") == ["993", "465"]
    for element, value in {"Server": "mail.example.net", "Encryption": "SSL", "SPA": "off"}.items():
        assert outlook_values(response, element) == [value, value]


def test_apple(web):
    assert b'action="/mail.mobileconfig"' in web.request("/").body
    anna, again, ben = (web.profile(f"{name}@example.org") for name in ("anna", "Anna", "ben"))
    assert anna.headers["Content-Type"] == "application/x-apple-aspen-config"
    assert apple_values(anna, "PortNumber") == [993, 465]
    for key, value in {"HostName": "mail.example.net", "UseSSL": True, "Authentication": "EmailAuthPassword"}.items():
        assert apple_values(anna, key) == [value, value]
    assert anna.body == again.body
    profiles = [plistlib.loads(response.body) for response in (anna, ben)]
    payloads = profiles + [profile["PayloadContent"][0] for profile in profiles]
    assert len({uuid.UUID(payload["PayloadUUID"]) for payload in payloads}) == 4
    assert len({payload["PayloadIdentifier"] for payload in payloads}) == 4


@pytest.mark.parametrize(
    ("address", "login"),
    [
        ("Anna@Example.ORG.", "anna@example.org"),
        ("o'neil+r&d%ci${x}@example.org", "o'neil+r&d%ci${x}@example.org"),
        ("anna@Bücher.example", f"anna@{IDN}"),
    ],
)
def test_the_address_becomes_the_login(web, address, login):
    domain = login.partition("@")[2]
    assert outlook_values(web.autodiscover(escape(address), domain), "LoginName") == [login, login]
    assert apple_values(web.profile(address, domain), "Username") == [login, login]


def test_any_address_is_refused_or_stays_text(web):
    rng, statuses = random.Random(42), []
    pieces = [*"ab1.+'&%" * 4, *'<>"\\;@\0ü', "a\nb", "&lt;", "&#0;", "]]>", "%[src]", "<x/>"]
    for _ in range(100):
        address = "".join(rng.choices(pieces, k=rng.randint(0, 4))) + "@example.org"
        apple, outlook, unescaped = web.profile(address), web.autodiscover(escape(address)), web.autodiscover(address)
        assert apple.status == 400 or apple_values(apple, "Username") == [address, address]
        for response in (outlook, unescaped):
            assert response.status == 400 or outlook_values(response, "LoginName") == [address, address]
        assert apple.status == outlook.status, address
        statuses.append(apple.status)
    assert min(statuses.count(200), statuses.count(400)) > 20


@pytest.mark.parametrize(
    "body", [None, b"", b"\xff\0", b"<EMailAddress>" * 1000], ids=["GET", "empty", "bytes", "long"]
)
def test_a_request_without_an_address(web, body):
    assert web.request("/autodiscover/autodiscover.xml", body=body).status == 400
    assert web.request("/mail.mobileconfig", body=body).status == 400


def test_the_documents_follow_the_services(web, reconfigure):
    submission = {"protocol": "submission", "port": 2587, "tls": "starttls"}
    reconfigure(haproxy_autoconfig_services=[submission, {"protocol": "imap", "port": 1993, "tls": "implicit"}])
    assert thunderbird_servers(web) == ["imap 1993 SSL", "smtp 2587 STARTTLS"]
    assert outlook_values(web.autodiscover("a@example.org"), "Encryption") == ["SSL", "TLS"]
    assert apple_values(web.profile("a@example.org"), "PortNumber") == [1993, 2587]


def test_what_is_not_configured_is_not_served(web, reconfigure):
    reconfigure(haproxy_autoconfig_services=[], haproxy_acme_thumbprint="", haproxy_mta_sts_policy=[])
    assert web.request(CHALLENGE + "a", over=web.connect(80)).status == 404
    assert web.request(POLICY).status == web.request("/mail/config-v1.1.xml").status == 404


@pytest.mark.parametrize(("domain", "key"), [("example.org", "ECDSA"), (IDN, "RSA")])
def test_ciphers_and_their_order(web, domain, key):
    with web.handshake(f"mta-sts.{domain}") as connection:
        assert connection.cipher()[0] == "TLS_AES_256_GCM_SHA384"
    context, chosen = web.context(), []
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    with pytest.raises(ssl.SSLError, match="HANDSHAKE_FAILURE"):
        for _ in range(10):
            context.set_ciphers(":!".join(["AES128:ALL:eNULL:@SECLEVEL=0", *chosen]))
            with web.handshake(f"mta-sts.{domain}", context) as connection:
                chosen.append(connection.cipher()[0])
    assert chosen == [f"ECDHE-{key}-{name}" for name in ("AES256-GCM-SHA384", "CHACHA20-POLY1305", "AES128-GCM-SHA256")]


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("-tls1_2", "Extended master secret: yes"),
        ("-tls1_1", "alert protocol version"),
        ("-tls1_2 -sigalgs ECDSA+SHA1:ECDSA+SHA224", "alert handshake failure"),
        ("-tls1_3 -groups ffdhe2048:ffdhe3072", "alert handshake failure"),
    ],
)
def test_other_tls_parameters(web, options, expected):
    client = "openssl s_client -connect 127.0.0.1:443 -servername mta-sts.example.org -cipher ALL:@SECLEVEL=0"
    assert expected in on_node("", f"nsenter -n -t {web.pid} {client} {options}")[1]


def test_a_renewal_fails_no_request_and_leaves_no_old_worker(web):
    waiting = web.handshake()
    renewed = web.issue("example.org")
    assert web.request(POLICY, over=waiting).status == 200
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        reloads = thread.submit(run, f"for n in 1 2 3 4 5; do systemctl reload {web.unit} || exit; done")
        while not reloads.done():
            connection = web.handshake()
            assert connection.getpeercert(binary_form=True) == renewed
            assert web.request(POLICY, over=connection).status == 200
        reloads.result()
    run(f"timeout 10 sh -c 'until [ $(pgrep -c -P {web.pid}) = 1 ]; do sleep 0.2; done'")


def test_a_new_domain_needs_only_its_certificate_and_a_damaged_one_stops_no_other(web):
    with pytest.raises(ssl.SSLError, match="UNRECOGNIZED_NAME"):
        web.handshake("mta-sts.new.example")
    run(f"echo damaged > {web.directory}/web/a.pem")
    web.issue("new.example")
    run(f"rm {web.directory}/web/a.pem")
    assert web.request(POLICY, "mta-sts.new.example").status == web.request(POLICY).status == 200
    assert f"Skipping {web.directory}/web/a.pem" in run("journalctl -t haproxy-web --since -1min --grep Skipping")


def test_a_broken_configuration_fails_the_reload_and_the_old_one_stays(web, reconfigure):
    assert on_node("", f"echo nonsense >> {web.directory}/web.cfg; systemctl reload {web.unit}")[0] != 0
    assert web.request(POLICY).status == 200


def test_silent_clients_are_limited_and_time_out(web):
    with contextlib.ExitStack() as stack:
        silent = [stack.enter_context(web.connect(443, "127.0.1.0")) for _ in range(5)]
        with pytest.raises((ConnectionError, ssl.SSLEOFError)):
            web.handshake(source="127.0.1.0")
        assert web.request(POLICY).status == 200
        silent += [stack.enter_context(web.connect(443, f"127.0.1.{number}")) for number in range(1, 46)]
        start = time.monotonic()
        assert web.request(CHALLENGE + "a", over=web.connect(80)).status == 200
        metrics = web.request("/metrics", over=web.connect(8406)).body
        assert b'haproxy_frontend_current_sessions{proxy="https"} 50' in metrics
        for connection in silent:
            with contextlib.suppress(ConnectionResetError):
                assert connection.recv(1) == b""
        assert time.monotonic() - start < 20
