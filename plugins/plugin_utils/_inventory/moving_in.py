# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for mail_import, mail_password_page and mail_ldap."""

from __future__ import annotations

import json
import re
import ssl
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory.addresses import check_quota
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import parse_address
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import finding, show
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.variables import as_bool

Finding = dict[str, Any]
Values = Mapping[str, Any]
# {key: (whether its value is good, what is expected)}
Rules = dict[str, tuple[object, str]]

_NAME = re.compile(r'[a-z0-9][a-z0-9.-]*', re.IGNORECASE | re.ASCII)
_ATTRIBUTE = re.compile(r'[a-z][a-z0-9-]*', re.IGNORECASE | re.ASCII)
_PLACEHOLDER = re.compile(r'\{(address|local|domain)\}')
_TOKEN_URL = re.compile(
    r'https://[a-z0-9][a-z0-9.-]*(:[1-9][0-9]{0,3}|:[1-5][0-9]{4})?/[!-~]*', re.IGNORECASE | re.ASCII
)
_SECRET_KEYS = ('ca', 'service_account', 'token_url')
_USUAL_PORTS = (22, 25, 465, 587, 993, 995, 4190)


def _broken(name: str, given: Values, rules: Rules) -> Iterator[Finding]:
    for key, (is_good, expected) in rules.items():
        if key in given and not is_good:
            found = 'found another value' if 'password' in key or key in _SECRET_KEYS else f'found {show(given[key])}'
            yield finding(f'{name}.{key}', found, expected, 'correct it')


def _is_host(value: object) -> bool:
    return bool(_NAME.fullmatch(str(value)) or parse_address(str(value)))


def _within(given: Values, key: str, lowest: int, highest: int) -> tuple[bool, str]:
    return lowest <= int(given.get(key, lowest)) <= highest, f'a number from {lowest} to {highest}'


def _certificates(given: Values) -> tuple[bool, str]:
    expected = "certificates as PEM text, such as \"{{ lookup('file', 'ca.crt') }}\""
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=str(given.get('ca', '')))
    except (ValueError, TypeError, ssl.SSLError):
        return not given.get('ca'), expected
    return True, expected


def _template(given: Values, key: str, is_path: bool) -> tuple[bool, str]:
    text = str(given.get(key, ''))
    is_good = '{address}' in text or '{local}' in text
    is_good = is_good and not set('{}') & set(_PLACEHOLDER.sub('', text)) and (text.startswith('/') or not is_path)
    return (
        is_good,
        f"{'an absolute path' if is_path else 'a name'} with {{address}}, or with {{local}} and perhaps {{domain}}",
    )


def _is_service_account(value: object) -> bool:
    try:
        account = json.loads(value) if isinstance(value, str) else value
    except ValueError:
        return False
    return (
        isinstance(account, Mapping)
        and '@' in str(account.get('client_email'))
        and 'PRIVATE KEY-----\n' in str(account.get('private_key'))
        and bool(_TOKEN_URL.fullmatch(str(account.get('token_uri'))))
    )


def _check_oauth(source: Values) -> Iterator[Finding]:
    name, given = 'mail_import.oauth', {key: value for key, value in source['oauth'].items() if value}
    client = {'tenant', 'client_id', 'client_secret'} & given.keys()
    has_client = {'client_id', 'client_secret'} <= client and ('tenant' in given or 'token_url' in given)
    if bool(client) if 'service_account' in given else not has_client:
        yield finding(
            name,
            f"found {', '.join(sorted(given)) or 'no value'}",
            'either tenant, client_id and client_secret, or service_account',
            'correct it',
        )
    if source.get('master_user'):
        yield finding('mail_import', 'found both master_user and oauth', 'one of them', 'remove the other')
    yield from _broken(
        name,
        given,
        {
            'tenant': (_NAME.fullmatch(str(given.get('tenant'))), "the tenant's ID or domain name"),
            'token_url': (_TOKEN_URL.fullmatch(str(given.get('token_url'))), 'a URL such as https://HOST/PATH'),
            'service_account': (
                _is_service_account(given.get('service_account')),
                "the content of Google's key file, such as \"{{ lookup('file', 'key.json') }}\"",
            ),
        },
    )


def _check_import(given: Values, values: Values, backups: list[str]) -> Iterator[Finding]:
    name = 'mail_import'
    if bool(given.get('host')) == bool(given.get('path')):
        yield finding(
            name, f"found {'both' if given.get('host') else 'neither'} of host and path", 'one of them', 'correct it'
        )
    if bool(given.get('master_user')) != bool(given.get('master_password')):
        yield finding(name, 'found one of master_user and master_password', 'both or none', 'correct it')
    if given.get('oauth'):
        yield from _check_oauth(given)
    for key in ('oauth', 'pop3_port', 'sieve_port') if given.get('path') and not given.get('host') else ():
        if given.get(key):
            yield finding(f'{name}.{key}', 'found it with path', 'it only with host', 'remove it')
    if not backups:
        yield finding(
            name, 'the site has no backup host of its own', 'one, which does the work', 'add one to the group backups'
        )
    own = str(values.get('mail_service_name', '')).lower().rstrip('.')
    for key in ('host', 'relay'):
        if str(given.get(key, '?')).lower().rstrip('.') == own:
            yield finding(
                f'{name}.{key}',
                'found the name of this service, which will lead here',
                'one that stays with the old server',
                'use another name',
            )
    yield from _broken(
        name,
        given,
        {
            **{
                key: (_is_host(given.get(key)), 'a host name or an address, without a port')
                for key in ('host', 'relay')
            },
            **{key: _within(given, key, 1, 65535) for key in ('port', 'relay_port')},
            **{key: _template(given, key, key != 'login') for key in ('login', 'path', 'inbox_path', 'sieve_path')},
            **{key: _within(given, key, 0, 65535) for key in ('pop3_port', 'sieve_port')},
            'ca': _certificates(given),
            'workers': _within(given, 'workers', 1, 32),
            'backup_host': (
                given.get('backup_host') in backups,
                'a host of the group backups that is no mail server or database',
            ),
            'stage': (
                re.fullmatch(r'(/[\w. -]+){2,}/?', str(given.get('stage'))),
                'an absolute path of a directory of its own',
            ),
        },
    )


def taken_ports(values: Values) -> list[int]:
    """Those of the VIPs that a web page cannot have."""
    taken = [*_USUAL_PORTS, *(int(one['port']) for one in values.get('mail_further_services') or [] if 'port' in one)]
    return taken + ([80, 443] if as_bool(values.get('mail_internet', False)) else [])


def _check_page(given: Values, values: Values) -> Iterator[Finding]:
    port, taken = int(given.get('port', 8443)), taken_ports(values)
    yield from _broken(
        'mail_password_page',
        {'port': port, **given},
        {
            'port': (0 < port < 10000 and port not in taken, 'a port below 10000 that no other service has'),
            'minimum_length': _within(given, 'minimum_length', 8, 100),
        },
    )


def _is_filter(text: str) -> bool:
    depth = 0
    for place, letter in enumerate(text, 1):
        depth += (letter == '(') - (letter == ')')
        if depth <= 0 and place < len(text):
            return False
    return text.isprintable() and text.startswith('(') and depth == 0


def _check_ldap(given: Values) -> Iterator[Finding]:
    servers, an_expression = given.get('servers') or [], 'an LDAP filter in one pair of parentheses, on one line'
    optional = ('group_filter', 'shared_filter', 'contact_filter', 'ignore_filter')
    filters, forward = {key: str(given.get(key, '')).strip() for key in optional}, str(given.get('forward_attribute'))
    yield from _broken(
        'mail_ldap',
        given,
        {
            'servers': (
                servers and all(_NAME.fullmatch(str(one)) for one in servers) and len(set(servers)) == len(servers),
                'different host names, without ldaps:// and without a port',
            ),
            'port': _within(given, 'port', 1, 65535),
            'ca': _certificates(given),
            **{
                key: (str(given.get(key)).isprintable() and str(given.get(key)).strip(), 'a text on one line')
                for key in ('bind_dn', 'bind_password', 'base')
            },
            'account_filter': (_is_filter(str(given.get('account_filter')).strip()), an_expression),
            **{key: (not text or _is_filter(text), an_expression) for key, text in filters.items()},
            'forward_attribute': (not forward or _ATTRIBUTE.fullmatch(forward), 'the name of an attribute, or ""'),
            **{
                key: (_ATTRIBUTE.fullmatch(str(given.get(key))), 'the name of an attribute')
                for key in ('address_attribute', 'alias_attribute')
            },
            'quota': (not check_quota(given.get('quota')), 'a size such as 1GB, or 0'),
            'interval_minutes': _within(given, 'interval_minutes', 1, 1440),
            'disable_limit': _within(given, 'disable_limit', 0, 100_000),
        },
    )


def check_moving_in(values: Values, backups: Iterable[str]) -> list[Finding]:
    """:param values: the site's variables that are well formed by the spec
    :param backups: the backup hosts that are neither mail servers nor databases
    """
    source, page, ldap = (
        {key: value for key, value in (values.get(name) or {}).items() if value is not None}
        for name in ('mail_import', 'mail_password_page', 'mail_ldap')
    )
    return [
        *(_check_import(source, values, sorted(backups)) if source else ()),
        *(_check_page(page, values) if as_bool(page.get('enabled', False)) else ()),
        *_check_ldap(ldap),
    ]
