# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for mail_archive."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory.addresses import check_domain
from ansible_collections.mail.ha.plugins.module_utils._directory.spelling import domain_name
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import parse_address
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import WARNING, enumerate_names, finding, show
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.variables import as_bool
from ansible_collections.mail.ha.plugins.plugin_utils._objectives import objectives

Finding = dict[str, Any]
Values = Mapping[str, Any]

NAME = 'mail_archive'
LEAST_SPOOL_MB = 1
# As in ha_mail/archive/removal.py.
_PERIOD = re.compile(r'[1-9][0-9]{0,4} *(d|days?|y|years?)', re.IGNORECASE)
_LOCATION = re.compile(r'(?:\w[\w.-]*@)?(\[[0-9a-fA-F:]+\]|\w[\w.-]*):(?!//|:)[\w./-]+|/[\w./-]+', re.ASCII)
_KEY = re.compile(r'(ssh|ecdsa|sk)-[\w@.-]+ [A-Za-z0-9+/=]{60,}( .*)?')
_USER_NAME = re.compile(r'\w[\w.@-]{0,63}', re.ASCII)


def check_archive(values: Values, backups: Iterable[str], protected: Mapping[str, Iterable[str]]) -> list[Finding]:
    """Check what a site says about its archive.

    :param values: the site's variables that are well formed by the spec
    :param backups: the backup hosts that are neither mail servers nor databases
    :param protected: ``{host: names and addresses}`` of the mail servers and databases
    """
    given = {key: value for key, value in (values.get(NAME) or {}).items() if value is not None}
    if not as_bool(given.get('enabled', False)):
        return []
    result = [*_check_host(given, sorted(backups), values, protected), *_check_retention(given.get('retention', {}))]
    result += _check_second_copy(given.get('second_copy', {}), protected)
    result += check_ssh_users(f'{NAME}.auditors', given.get('auditors', []), 'auditor')
    if ((values.get('mail_objectives') or {}).get('rpo') or {}).get('queue') in (None, objectives.RPO['queue']):
        result.append(
            finding(NAME, 'the site has no queue journal', 'one, which feeds it', 'set mail_objectives.rpo.queue to 0')
        )
    if int(given.get('spool_mb', LEAST_SPOOL_MB)) < LEAST_SPOOL_MB:
        result.append(finding(f'{NAME}.spool_mb', f"found {given['spool_mb']}", 'a size in MB', 'correct it'))
    if not re.fullmatch(r'/[\w./ -]+', str(given.get('path', '/srv'))):
        result.append(finding(f'{NAME}.path', f"found {show(given['path'])}", 'an absolute path', 'correct it'))
    address = str(given.get('forward', {}).get('address', 'a@b'))
    if not re.fullmatch(r'[\w.+=-]+@[\w.-]+', address, re.ASCII):
        result.append(finding(f'{NAME}.forward.address', f'found {show(address)}', 'a mail address', 'correct it'))
    return result


def _check_host(
    given: Values, backups: list[str], values: Values, protected: Mapping[str, Iterable[str]]
) -> Iterator[Finding]:
    host, expected = given.get('host'), 'a host of the group backups that is neither a mail server nor a database'
    if values.get('mail_sites'):
        if not host or not parse_address(given.get('address', '')):
            yield finding(NAME, 'host or address is missing', 'both, with two sites', 'set them in both inventories')
        elif host in protected:
            yield finding(f'{NAME}.host', f'found {show(host)}', expected, 'name another one')
    elif host and host not in backups:
        yield finding(f'{NAME}.host', f'found {show(host)}', expected, 'name another one')
    elif not backups:
        yield finding(NAME, 'no host can have the archive', expected, 'add one')
    # A default would move the archive when a host is added.
    elif not host and backups[1:]:
        yield finding(f'{NAME}.host', 'it is not set', f'one of {enumerate_names(backups)}', 'name the one that has it')


def _check_retention(retention: Values) -> Iterator[Finding]:
    seen = set()
    for domain, period in retention.items():
        place, name = f'{NAME}.retention ({domain})', domain_name(str(domain))
        if name != '*' and check_domain(name):
            yield finding(place, 'it is no domain', 'one, or "*" for all others', 'correct it')
        if name in seen:
            yield finding(place, 'the domain is there twice', 'one period for each', 'remove one')
        seen.add(name)
        if not _PERIOD.fullmatch(str(period).strip()):
            yield finding(place, f'found {show(period)}', 'days or years, as in 90d or 10y', 'write it so')


def _check_second_copy(copy: Values, protected: Mapping[str, Iterable[str]]) -> Iterator[Finding]:
    place = f'{NAME}.second_copy'
    if not copy:
        found = 'it is not set, so the archive is lost with its host'
        yield finding(place, found, 'a place elsewhere', 'see docs/archive.md', severity=WARNING)
        return
    location = _LOCATION.fullmatch(str(copy['location']))
    if not location:
        expected = 'USER@HOST:/PATH, or an absolute path'
        yield finding(f'{place}.location', f"found {show(copy['location'])}", expected, 'correct it')
    elif location[1] and any(location[1].strip('[]') in map(str, names) for names in protected.values()):
        yield finding(f'{place}.location', 'it is on a node of the cluster', 'a machine elsewhere', 'name another one')
    if copy.get('host_key') and not _KEY.fullmatch(str(copy['host_key']).strip()):
        yield finding(f'{place}.host_key', 'it is no SSH key', 'a line of a .pub file', "copy the host's")


def check_ssh_users(variable: str, users: Iterable[Values], kind: str) -> Iterator[Finding]:
    """Check the names and keys of people who get a forced command."""
    keys = set()
    for user in users:
        place, key = f"{variable} ({user['name']})", str(user['key']).strip()
        if not _USER_NAME.fullmatch(str(user['name'])):
            yield finding(place, 'the name is not valid', 'letters, digits and .@_-', 'write it without spaces')
        if not _KEY.fullmatch(key):
            yield finding(place, 'the key is no public SSH key', 'one', 'copy the line of the .pub file')
        elif key.split()[1] in keys:
            yield finding(place, f'another {kind} has this key', 'one for each, for the audit trail', 'replace it')
        keys.update(key.split()[1:2])
