"""The rendered HAProxy configuration, given to the real haproxy."""

from __future__ import annotations

import re

import pytest
from rendering import on_node, render

from ansible_collections.mail.ha.plugins.plugin_utils._objectives import haproxy_limits
from ansible_collections.mail.ha.plugins.plugin_utils._topology import client_services
from tests.support.render import OURS, PORTS

SERVICES = client_services.only_keys(
    client_services.client_services(OURS["mail_services"]), "name", "protocol", "check"
)
SITE = {
    "haproxy_ports": PORTS,
    "haproxy_services": SERVICES,
    "__haproxy_limits": haproxy_limits.limits(SERVICES, 8000, 500),
    "haproxy_vips": [
        {"name": "vip1", "address": "192.0.2.101", "address6": "2001:db8::101", "vrid": 51},
        {"name": "vip2", "address": "2001:db8::102", "vrid": 52},
    ],
    "haproxy_backends": [{"name": "mail1", "address": "192.0.2.21"}, {"name": "mail2", "address": "2001:db8::22"}],
}
ONLY_SMTP = {"haproxy_services": [{"name": "smtp", "check": "postfix", "balance": "roundrobin", "idle": "11m"}]}


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"haproxy_status_address": "192.0.2.11", "haproxy_source_rate": 50},
        {"haproxy_status_address": "2001:db8::11", "haproxy_source_connections": 0},
        ONLY_SMTP,
        {"haproxy_check_milters": True},
    ],
    ids=["defaults", "limits", "no limits", "one service", "milters"],
)
def test_haproxy_accepts(changes):
    code, output = on_node(render("haproxy", "haproxy.cfg.j2", SITE | changes), "haproxy -c -f $1")
    assert code == 0, output
    assert "WARNING" not in output


def test_haproxy_refuses_a_time_that_is_none():
    text = render("haproxy", "haproxy.cfg.j2", SITE | {"haproxy_connect_timeout": "soon"})
    code, output = on_node(text, "haproxy -c -f $1")
    assert code == 1
    assert "'timeout connect'" in output


def test_no_service_fills_another_and_none_the_questions_of_keepalived():
    """HAProxy takes nothing more at its global limit, not even at /alive, and the VIPs go."""
    text = render("haproxy", "haproxy.cfg.j2", SITE | {"haproxy_status_address": "192.0.2.11"})
    (whole,) = map(int, re.findall(r"^global\n.*?^    maxconn (\d+)$", text, re.M | re.S))
    each = {
        name: int(number)
        for name, number in re.findall(r"^frontend (\S+)\n(?:    .*\n)*?    maxconn (\d+)$", text, re.M)
    }
    assert set(each) == {"status"} | {service["name"] for service in SERVICES}
    assert sum(each.values()) == whole and each["status"] == 100
    assert "    bind 192.0.2.11:8404 transparent maxconn 50\n" in text, "monitoring leaves some to keepalived"


def test_every_service_is_bound_on_every_address_and_hides_the_client_from_no_server():
    text = render("haproxy", "haproxy.cfg.j2", SITE)
    for service in [service["name"] for service in OURS["mail_services"]]:
        for address in ("192.0.2.101", "[2001:db8::101]", "[2001:db8::102]"):
            assert f"    bind {address}:{PORTS[service]} transparent" in text
        backend = text.split(f"\nbackend {service}\n")[1].split("\nfrontend ")[0]
        assert "    default-server send-proxy-v2\n" in backend
        assert ("slowstart" in backend) == ("balance leastconn" in backend)
        assert f"    server mail1 192.0.2.21:{PORTS['proxied_' + service]} track health_" in backend
    assert "on-marked-down" not in text
