"""check-certificates.yml asks every port that serves TLS: each port of the cluster is asked, or stands here with the reason why not."""

from __future__ import annotations

import re
from pathlib import Path

import jinja2
import pytest
import yaml

from ansible_collections.mail.ha.plugins.filter.with_extra_settings import with_extra_settings
from ansible_collections.mail.ha.plugins.plugin_utils._topology import client_services

ROOT = Path(__file__).resolve().parents[2]
OURS = yaml.safe_load((ROOT / "playbooks/group_vars/all/services.yml").read_text(encoding="utf-8"))
PORTS = client_services.service_ports(OURS["mail_services"]) | OURS["mail_cluster_ports"]
SERVICES = client_services.client_services(OURS["mail_services"])
NOT_ASKED = {
    "health_postfix",
    "health_dovecot",
    "health_mail_store",
    "node_agent",
    "quota_status",
    "gluster",
    "gluster_bricks",
    "login_guard",
    "replicator",
    "wireguard",
    "dovecot_metrics",
    "etcd_metrics",
    "http",
    "srs_smtp",
    "srs_forward",
    "srs_reverse",
    "valkey_read",
    "valkey_write",
    "site_status",
    "site_tunnel",
    "ldap_proxy",
    "webmail_submission",
    "vxlan",  # no TLS
    "site_agent",
    "site_lmtp",
    "site_quota",
    "witness_client",
    "witness_peer",  # optional; the node's own certificate
    "https",  # optional; role acme verifies these certificates, and has alerts for them
    "password_page",  # optional; it reads the certificate of imaps again whenever that changes
    "webmail",  # optional; the same certificate, with a hook that reloads it
    "valkey",
    "valkey_sentinel",  # optional; the node's own certificate
    "node_exporter",
    "node_monitor",
    "prometheus",
    "alertmanager",
    "alertmanager_cluster",  # optional; the monitors verify these certificates whenever they connect
    "help_desk",
    "replicator_copies",
    "replicator_questions",
    "replicator_backups",
    "queue_journal",  # only for who has a certificate himself; the node's own, as at lmtp
    "doveadm",
}  # the same daemon, with the same certificate as at lmtp


def test_every_port_of_the_cluster_is_asked_or_has_a_reason():
    files = [ROOT / "playbooks/check-certificates.yml", ROOT / "playbooks/group_vars/all/wiring/cluster.yml"]
    asked = set(
        re.findall(
            r"'?port'?: (?:\"\{\{ )?mail_ports\.(\w+)", "".join(file.read_text(encoding="utf-8") for file in files)
        )
    )
    assert asked == set(OURS["mail_cluster_ports"]) - NOT_ASKED


@pytest.fixture(name="listeners", scope="module")
def fixture_listeners():
    """What Dovecot's configuration listens on: [(addresses or None for all, port, with TLS from the first byte, behind a PROXY header)]."""
    known = {
        "ansible_managed": "",
        "dovecot_ports": PORTS,
        "dovecot_seats": [{"address": "192.0.2.201"}],
        "dovecot_peers": [],
        "dovecot_loadbalancers": [],
        "dovecot_services": [service for service in SERVICES if service["daemon"] == "dovecot"],
    }
    for name in ("defaults", "vars"):
        path = ROOT / "roles/dovecot" / name / "main.yml"
        known |= yaml.safe_load(path.read_text(encoding="utf-8")) if path.exists() else {}
    known |= {"dovecot_mail_path": "/srv/mail", "dovecot_service_name": "mail.example.org"}
    environment = jinja2.Environment(loader=jinja2.FileSystemLoader(ROOT / "roles/dovecot/templates"), trim_blocks=True)
    environment.tests["in"] = lambda value, others: value in others
    environment.filters["mail.ha.with_extra_settings"] = with_extra_settings
    text = environment.get_template("dovecot.conf.j2").render(known)
    blocks = [dict(re.findall(r"(\w+) = (.*)", block)) for block in re.findall(r"inet_listener \w+ \{([^}]*)\}", text)]
    return [
        (block.get("listen"), int(block["port"]), block.get("ssl") == "yes", block.get("haproxy") == "yes")
        for block in blocks
        if block["port"] != "0"
    ]


def test_whatever_dovecot_serves_at_the_seats_is_asked_there(listeners):
    at_seats = {
        port: tls
        for addresses, port, tls, proxied in listeners
        if addresses == "192.0.2.201" and not proxied and port != PORTS["quota_status"]
    }
    asked = [*client_services.seat_endpoints(SERVICES, PORTS), {"port": PORTS["lmtp"]}]
    assert {entry["port"]: "starttls" not in entry for entry in asked} == at_seats


def test_whatever_dovecot_serves_behind_the_balancers_is_asked_with_a_proxy_header(listeners):
    proxied = {port: tls for addresses, port, tls, behind in listeners if behind}
    asked = {
        entry["port"]: "starttls" not in entry
        for entry in client_services.service_endpoints(SERVICES)
        if entry["proxy"] is True
    }
    assert len(proxied) == 3 and proxied.items() <= asked.items()
