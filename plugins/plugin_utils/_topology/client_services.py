"""Client services: what mail programs and other mail servers connect to. Each is described by one entry; what follows from it is worked out here.
Pure functions, no I/O.

Shapes::

    entry    as in ``mail_services`` and ``mail_further_services``: {name, port, protocol, tls}, and what differs from the usual
    service  an entry with everything that is usual filled in: {name, port, proxied_port, protocol, tls, daemon, check, from, limit, check_certificate},
             perhaps with ``balance`` and ``idle``, which the role haproxy knows better
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

Service = dict[str, Any]

# Who speaks a protocol, whose health decides about it, and what is spoken before STARTTLS (as served_certificate.py calls it).
PROTOCOLS: dict[str, dict[str, str]] = {
    "smtp": {"daemon": "postfix", "check": "postfix", "before_tls": "smtp"},
    "submission": {"daemon": "postfix", "check": "submission", "before_tls": "smtp"},
    "imap": {"daemon": "dovecot", "check": "dovecot", "before_tls": "imap"},
    "pop3": {"daemon": "dovecot", "check": "dovecot", "before_tls": "pop3"},
    "sieve": {"daemon": "dovecot", "check": "dovecot", "before_tls": "sieve"},
}
# Where Dovecot passes a session on to the user's seat: name of the port in mail_ports, and whether TLS begins there by STARTTLS.
SEAT_PORTS = {"imap": ("imaps", False), "pop3": ("pop3s", False), "sieve": ("sieve", True)}
USUAL_FROM = ["any"]
# An office comes back at once after an outage: a hundred people behind one address, with four connections each.
USUAL_LIMIT = {"per_minute": 240, "burst": 400}
PROXIED_ABOVE = 10000


def proxied_port(entry: Mapping[str, Any]) -> int:
    """The port of a service on a mailserver, behind the PROXY header of the balancers."""
    return int(entry.get("proxied_port") or int(entry["port"]) + PROXIED_ABOVE)


def client_services(
    ours: Iterable[Mapping[str, Any]], further: Iterable[Mapping[str, Any]] = (), off: Sequence[str] = ()
) -> list[Service]:
    """All services of a site.

    :param ours: entries that every site has. :param further: entries of the site. :param off: names of those that the site does not want.
    """
    return [
        {
            "daemon": PROTOCOLS[entry["protocol"]]["daemon"],
            "check": PROTOCOLS[entry["protocol"]]["check"],
            "from": USUAL_FROM,
            "limit": USUAL_LIMIT,
            "check_certificate": True,
            **entry,
            "port": int(entry["port"]),
            "proxied_port": proxied_port(entry),
        }
        for entry in [*ours, *further]
        if entry["name"] not in off
    ]


def service_ports(ours: Iterable[Mapping[str, Any]], further: Any = ()) -> dict[str, int]:
    """``{name: port, proxied_name: port}`` of all services, also of those that are off: a name opens nothing.

    What is no entry is left out: check-inventory.yml says so, and goes on to read variables that use these names.
    """
    result: dict[str, int] = {}
    for entry in [*(further if isinstance(further, list) else ()), *ours]:
        try:
            result |= {entry["name"]: int(entry["port"]), f"proxied_{entry['name']}": proxied_port(entry)}
        except (KeyError, TypeError, ValueError):
            continue
    return result


def client_flows(services: Iterable[Service]) -> list[dict[str, Any]]:
    """What firewalls let in to the service VIPs, as in the service catalogue: one flow for all usual services, and one for each that differs."""
    flows: dict[str, dict[str, Any]] = {}
    for service in services:
        usual = service["from"] == USUAL_FROM and service["limit"] == USUAL_LIMIT
        name = "mail for clients" if usual else f"{service['name']} for clients"
        flow = {
            "name": name,
            "from": service["from"],
            "to": ["loadbalancers"],
            "at": "service_vips",
            "limit": service["limit"],
            "ports": [],
        }
        flows.setdefault(name, flow)["ports"].append(service["port"])
    return list(flows.values())


def service_endpoints(services: Iterable[Service]) -> list[dict[str, Any]]:
    """Where a mailserver is asked for the certificate of the service, as ``endpoints`` takes ports."""
    return [
        _endpoint(service["proxied_port"], service["protocol"], service["tls"] == "starttls") | {"proxy": True}
        for service in services
        if service["check_certificate"]
    ]


def seat_endpoints(services: Iterable[Service], ports: Mapping[str, int]) -> list[dict[str, Any]]:
    """The same for what a seat serves to other mailservers. :param ports: ports by name"""
    offered = {service["protocol"] for service in services}
    return [
        _endpoint(ports[name], protocol, starttls)
        for protocol, (name, starttls) in SEAT_PORTS.items()
        if protocol in offered
    ]


def _endpoint(port: int, protocol: str, starttls: bool) -> dict[str, Any]:
    return {"port": port} | ({"starttls": PROTOCOLS[protocol]["before_tls"]} if starttls else {})


def port_options(services: Iterable[Mapping[str, Any]], ports: Mapping[str, int]) -> list[str]:
    """How the program check-postfix is told what each port of a mailserver has to serve. :param services: those of Postfix. :param ports: ports by name"""
    kinds = {
        ("smtp", "starttls"): "smtp",
        ("submission", "starttls"): "submission",
        ("submission", "implicit"): "submissions",
    }
    return [
        f"--{kinds[service['protocol'], service['tls']]}={ports['proxied_' + service['name']]}" for service in services
    ]


def only_keys(entries: Iterable[Mapping[str, Any]], *keys: str) -> list[dict[str, Any]]:
    """Cut entries down to these keys: the spec of a role refuses those that it does not know."""
    return [{key: entry[key] for key in keys if key in entry} for entry in entries]
