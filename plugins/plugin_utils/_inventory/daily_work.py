# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for mail_help_desk and mail_webmail."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, spelling
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import archive, moving_in
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import finding, show
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.variables import as_bool

Finding = dict[str, Any]
Values = Mapping[str, Any]


def _check_staff(staff: list[Values]) -> Iterator[Finding]:
    yield from archive.check_ssh_users('mail_help_desk', staff, 'person')
    domains_by_name: dict[str, list[str]] = {}
    for person in staff:
        place, domains = f"mail_help_desk ({person['name']})", spelling.canonical(person.get('domains') or [])
        # It would mean all of them.
        if 'domains' in person and not domains:
            yield finding(place, 'domains is empty', 'at least one', 'name them, or leave the key out to allow all')
        for domain in filter(addresses.check_domain, domains):
            yield finding(place, f'found the domain {show(domain)}', 'one such as example.org', 'correct it')
        if domains_by_name.setdefault(person['name'], sorted(domains)) != sorted(domains):
            yield finding(place, 'found two entries with different domains', 'the same for each key', 'correct one')


def _check_webmail(given: Values, values: Values) -> Iterator[Finding]:
    page, port = values.get('mail_password_page') or {}, int(given.get('port') or 8444)
    taken = moving_in.taken_ports(values) + [int(page.get('port') or 8443)] * as_bool(page.get('enabled') or False)
    if not 0 < port < 10000 or port in taken:
        yield finding(
            'mail_webmail.port', f'found {port}', 'a port below 10000 that no other service has', 'correct it'
        )
    offered = {service.get('protocol') for service in values.get('mail_further_services') or []}
    for name, protocol in (('imaps', 'imap'), ('sieve', 'sieve')):
        if name in (values.get('mail_services_off') or []) and protocol not in offered:
            yield finding('mail_webmail', f'{name} is in mail_services_off', 'it on, for webmail', 'take it out there')


def check_daily_work(values: Values) -> list[Finding]:
    """:param values: the site's variables that are well formed by the spec"""
    webmail = values.get('mail_webmail') or {}
    return [
        *_check_staff(values.get('mail_help_desk') or []),
        *(_check_webmail(webmail, values) if as_bool(webmail.get('enabled') or False) else ()),
    ]
