# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for a site with mail_monitoring: it has monitors, and a page reaches a person while mail is down."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory.spelling import domain_name
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import HOST_ADDRESSES, parse_address
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.alert_receivers import (
    Finding,
    check_receiver,
    check_url,
)
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import WARNING, finding
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.overlay import PUBLIC_ADDRESSES
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.variables import as_bool
from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.alertmanager_receivers import Receiver, with_defaults

Values = Mapping[str, Any]

RECEIVERS = "mail_alert_receivers"
_ADD_ONE = "add a webhook, ntfy, pagerduty or slack receiver, or email through another relay to another domain"


def check_monitoring(data: Values, values: Values, one_machine: bool = False) -> list[Finding]:
    """Check monitors and receivers.

    :param data: see :func:`rules.check_inventory`
    :param values: the site's variables that are well formed by the spec
    :param one_machine: whether this is one machine, whose loss the monitors of another site report
    """
    if not as_bool(values.get("mail_monitoring", False)):
        return []
    receivers = [with_defaults(receiver) for receiver in values.get(RECEIVERS, [])]
    result = [item for receiver in receivers for item in check_receiver(receiver)]
    # A receiver with an error may be the one that takes the pages.
    unreadable = any(item["variable"] == RECEIVERS for item in data["unreadable"])
    if not result and not unreadable and values.get(RECEIVERS) == data["values"].get(RECEIVERS):
        result += _check_unique([receiver["name"] for receiver in receivers])
        result += _check_pages(receivers, _own_relays(data, values), _own_domains(data["values"]))
    if values.get("mail_alert_heartbeat_url"):
        result += check_url("mail_alert_heartbeat_url", str(values["mail_alert_heartbeat_url"]))
    return [*_check_monitors(data["groups"].get("monitors", []), one_machine), *result]


def _check_monitors(monitors: Sequence[str], one_machine: bool) -> Iterator[Finding]:
    if not monitors:
        yield finding(
            "mail_monitoring",
            "it is true, but group monitors has no host",
            "two monitors",
            "put two hosts into the group (mail servers will do), or set it to false",
        )
    elif len(monitors) == 1 and not one_machine:
        yield finding(
            "group monitors",
            f"no alert is sent while its only host {monitors[0]} is down",
            "two monitors",
            "add a second host (a mail server will do)",
            severity=WARNING,
        )


def _check_unique(names: Sequence[str]) -> Iterator[Finding]:
    for name in sorted({name for name in names if names.count(name) > 1}):
        yield finding(RECEIVERS, f"several receivers are named {name}", "unique names", "rename one")


def _check_pages(receivers: Sequence[Receiver], relays: set[str], domains: set[str]) -> Iterator[Finding]:
    paged = [(item, _dependency(item, relays, domains)) for item in receivers if "page" in item["levels"]]
    delays = [item["after_minutes"] for item, dependency in paged if not dependency]
    if not paged:
        found = "no receiver takes pages" if receivers else "there is no receiver, so nobody is paged"
        yield finding(RECEIVERS, found, "one with the level page", f"{_ADD_ONE} (docs/alerts.md)", severity=WARNING)
    elif not delays:
        yield finding(
            RECEIVERS,
            f"every page depends on this mail service ({'; '.join(dependency for _item, dependency in paged)})",
            "a receiver of pages that works while it is down",
            _ADD_ONE,
        )
    elif min(delays) > 0:
        yield finding(
            RECEIVERS,
            f"while mail is down, the first page arrives after {min(delays):g} minutes",
            "one at once",
            "remove after_minutes from a receiver that does not depend on this mail service",
            severity=WARNING,
        )


def _dependency(receiver: Receiver, relays: set[str], domains: set[str]) -> str:
    """How a receiver depends on this mail service, or ''."""
    if receiver["type"] != "email":
        return ""
    if _canonical(receiver["relay"]) in relays:
        return f"{receiver['name']} uses it as its relay"
    if all(_canonical(address.rpartition("@")[2]) in domains for address in receiver["to"]):
        return f"all recipients of {receiver['name']} are in mail_domains"
    return ""


def _own_relays(data: Values, values: Values) -> set[str]:
    """Names and addresses at which a monitor would reach this mail service."""
    groups = data["groups"]
    serving = {*groups.get("loadbalancers", []), *groups.get("mailservers", [])} & data["hosts"].keys()
    relays = [
        values.get("mail_service_name"),
        *values.get("mail_service_alternative_names", []),
        *values.get("mail_floating_addresses", []),
        *(item["address"] for name in ("mail_service_vips", "mail_seats") for item in values.get(name, [])),
        *(name for site in values.get("mail_sites", []) for name in (site.get("mx_name"), *site["client_addresses"])),
    ]
    for host in serving:
        relays += [host, f"{host}.{values.get('mail_internal_domain')}"]
        relays += [data["hosts"][host].get(key) for key in (*HOST_ADDRESSES, *PUBLIC_ADDRESSES)]
    if serving.intersection(groups.get("monitors", [])):
        relays.append("localhost")
    return {_canonical(relay) for relay in relays if relay}


def _own_domains(given: Values) -> set[str]:
    """The shape of mail_domains is checked elsewhere, and may be wrong."""
    domains = given.get("mail_domains")
    return {
        _canonical(domain.get("name"))
        for domain in (domains if isinstance(domains, list) else [])
        if isinstance(domain, dict) and domain.get("state") != "absent"
    }


def _canonical(host: object) -> str:
    """One spelling for a name or an address."""
    name = str(host).lower().rstrip(".")
    address = parse_address(name)
    if address is not None:
        return "localhost" if address.is_loopback else str(address)
    return domain_name(name)
