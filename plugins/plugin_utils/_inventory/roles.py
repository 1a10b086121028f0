# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What roles assert about their variables, said before a host is touched; and numbers that mean another unit than people think.

Defaults stand here where two variables are compared and a site sets one of them. tests/unit/test_asserts.py holds all of this to the roles.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import parse_network
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import WARNING, finding, show

Finding = dict[str, Any]

# ``{variable: (least value, its unit)}``
LEAST = {
    'overlay_database_mbit': (0, 'Mbit/s'),
    'postfix_message_size_limit': (1048576, 'bytes, because ordinary mail is larger than less'),
    'postfix_directory_timeout': (2, 's'),
    'postfix_retry_first': (3, 's'),
    'mail_store_remedy_after': (6, 's'),
    'mail_store_reserve_mb': (8, 'MB'),
    'mail_store_min_free_percent': (0, '%'),
    'dovecot_deleted_limit_mb': (0, 'MB'),
    'dovecot_deleted_fallback_limit_mb': (1, 'MB'),
    'prober_interval': (1, 's'),
    'prober_seat_interval': (1, 's'),
    'prober_timeout': (1, 's'),
    'prober_round_trip_interval': (1, 's'),
    'prober_round_trip_timeout': (1, 's'),
    'dovecot_sieve_daily_addresses': (0, 'addresses'),
    'postfix_submission_recipient_limit': (0, 'recipients'),
    'postsrsd_generation': (1, '(the first secret)'),
    'rspamd_junk_score': (1, 'point'),
    'rspamd_reject_score': (0, 'points'),
    'rspamd_recipients_per_hour': (0, 'recipients'),
    'rspamd_recipients_per_day': (0, 'recipients'),
    'rspamd_scanners': (1, 'process'),
    'haproxy_web_maxconn': (1, 'connection'),
    'unbound_cache_megabytes': (1, 'MB'),
    'valkey_max_memory_mib': (16, 'MiB'),
    'valkey_down_after_ms': (1000, 'ms'),
    'drill_runs': (1, 'runs'),
    **dict.fromkeys(
        ('drill_settle', 'drill_hold', 'drill_heal', 'drill_margin', 'drill_deadline', 'drill_allowance'), (0, 's')
    ),
}
# ``{variable: (greatest value, its unit)}``
MOST = {'mail_store_min_free_percent': (99, '%')}
# ``(lesser, its default, greater, its default)``
ORDER = (
    ('postfix_retry_first', 5, 'postfix_retry_longest', 1800),
    ('mail_store_remedy_after', 60, 'mail_store_remedy_pause', 300),
)
# Sizes and times whose spec has no default to take the unit from. Without one each product thinks of another: bytes, pages of 8 kB, milliseconds.
MEASURES = {'base_journal_max_use': '500M', 'dovecot_quota_grace': '1M'}
_MEASURE = re.compile(r'\d+(?:\.\d+)?(?:ms|s|min|m|h|d|w|[kKMGT]i?B?)')
POSTFIX_TIMES = ('postfix_queue_lifetime', 'postfix_bounce_lifetime', 'postfix_delay_warning')
_POSTFIX_TIME = re.compile(r'[0-9]+[smhdw]')
_BARE = re.compile(r'\s*0*[1-9]\d*(?:\.\d+)?\s*')

# Engine of a shared mail store, and how many mailservers it needs; and the other strategy, with its copies.
ENGINE, USUAL_ENGINE, COPIES = 'mail_store_engine', 'glusterfs', 3
STRATEGY, REPLICATED, REPLICAS = 'mail_store_strategy', 'replicated', 2
# Where mailboxes lie on a shared store, and where they move to.
PLACE, USUAL_PLACE, NEXT = 'mail_store_path', '/srv/mail', 'mail_store_next_path'

RULES = 'host_firewall_extra_rules'
_RULE_NAME = re.compile(r'[A-Za-z0-9 ._-]{1,100}')
_PORT = re.compile(r'[0-9]{1,5}(-[0-9]{1,5})?')


def measure(variable: str, option: Mapping[str, Any]) -> str:
    """How a size or a time is written, as in 500M; '' for what is neither."""
    default = option.get('default')
    return default if isinstance(default, str) and _MEASURE.fullmatch(default) else MEASURES.get(variable, '')


def check_roles(
    role_values: Sequence[Mapping[str, Any]],
    options: Mapping[str, Mapping[str, Any]],
    groups: Mapping[str, Sequence[str]],
    two_sites: bool = False,
) -> list[Finding]:
    """Check what an inventory sets for roles.

    :param role_values: ``[{variable, host or '' for all, value}]``, each well formed by its spec
    :param options: ``{variable: option}`` of all roles. :param groups: ``{group: [host]}``
    :param two_sites: whether another site has a copy of each mailbox
    """
    result = []
    for host, values in _by_host(role_values):
        for variable, value in values.items():
            if variable in LEAST and float(value) < LEAST[variable][0]:
                result.append(
                    finding(
                        variable,
                        f'found {value}',
                        f'{LEAST[variable][0]} {LEAST[variable][1]}, or more',
                        'correct it',
                        host=host,
                    )
                )
            if variable in MOST and float(value) > MOST[variable][0]:
                result.append(
                    finding(
                        variable,
                        f'found {value}',
                        f'{MOST[variable][0]} {MOST[variable][1]}, or less',
                        'correct it',
                        host=host,
                    )
                )
            if variable in POSTFIX_TIMES and not _POSTFIX_TIME.fullmatch(str(value)):
                result.append(
                    finding(
                        variable,
                        f'found {show(value)}',
                        'a number with one of s, m, h, d and w, as in 4d',
                        'write it so',
                        host=host,
                    )
                )
            if (
                variable not in POSTFIX_TIMES
                and _BARE.fullmatch(str(value))
                and measure(variable, options.get(variable, {}))
            ):
                result.append(
                    finding(
                        variable,
                        f'found {value} without a unit',
                        f'one, as in {measure(variable, options[variable])}',
                        'write it so',
                        host=host,
                        severity=WARNING,
                    )
                )
            if variable == RULES:
                result += _check_rules(value, host)
        for lesser, usual_lesser, greater, usual_greater in ORDER:
            low, high = values.get(lesser, usual_lesser), values.get(greater, usual_greater)
            if float(low) > float(high):
                result.append(
                    finding(
                        lesser,
                        f'{low} s, and {greater} is {high} s',
                        'no more than that',
                        'correct one of the two',
                        host=host,
                    )
                )
    return result + _check_engine(role_values, groups.get('mailservers', []), two_sites)


def _by_host(role_values: Sequence[Mapping[str, Any]]) -> Iterator[tuple[str, dict[str, Any]]]:
    """``(host, {variable: value})``, where '' stands for all hosts; what all have is with each that has something of its own, for comparisons."""
    shared = {item['variable']: item['value'] for item in role_values if not item['host']}
    yield '', shared
    compared = {name for order in ORDER for name in (order[0], order[2])}
    for host in dict.fromkeys(item['host'] for item in role_values if item['host']):
        own = {item['variable']: item['value'] for item in role_values if item['host'] == host}
        yield (
            host,
            {
                **({name: value for name, value in shared.items() if name in compared} if compared & set(own) else {}),
                **own,
            },
        )


def replicated(role_values: Sequence[Mapping[str, Any]]) -> bool:
    """Whether each mailbox lies on two mailservers."""
    return any(item['variable'] == STRATEGY and item['value'] == REPLICATED for item in role_values)


def _check_engine(
    role_values: Sequence[Mapping[str, Any]], mailservers: Sequence[str], two_sites: bool
) -> list[Finding]:
    strategies = {item['value'] for item in role_values if item['variable'] == STRATEGY}
    for variable in (STRATEGY, NEXT):
        if any(item['host'] for item in role_values if item['variable'] == variable):
            return [
                finding(
                    variable,
                    'set for some hosts',
                    'once for all, because load balancers and checks have to know it too',
                    'move it to group_vars/all of the inventory',
                )
            ]
    said = {item['variable']: str(item['value']).rstrip('/') for item in role_values if not item['host']}
    if said.get(NEXT):
        place = said.get(PLACE, USUAL_PLACE)
        if REPLICATED in strategies:
            return [
                finding(
                    NEXT,
                    f'{said[NEXT]} where {STRATEGY} is {REPLICATED}',
                    'a strategy shared, from which the mailboxes move',
                    f'take {STRATEGY} out until migrate-store.yml has moved them all, or take out {NEXT} if it has',
                )
            ]
        if (
            not said[NEXT].startswith('/')
            or f'{said[NEXT]}/'.startswith(f'{place}/')
            or f'{place}/'.startswith(f'{said[NEXT]}/')
        ):
            return [
                finding(
                    NEXT,
                    f'found {said[NEXT]}',
                    f"a directory on the mailservers' own disks, outside of {place}",
                    'correct it, as in /srv/mailboxes',
                )
            ]
    if REPLICATED in strategies:
        return (
            [
                finding(
                    'group mailservers',
                    f'{len(mailservers)} where {STRATEGY} is {REPLICATED}',
                    f'{REPLICAS} or more, each mailbox is stored on two',
                    'add one',
                )
            ]
            if 0 < len(mailservers) < REPLICAS and not two_sites
            else []
        )
    engines = {item['value'] for item in role_values if item['variable'] == ENGINE} or {USUAL_ENGINE}
    if not mailservers or len(mailservers) >= COPIES or USUAL_ENGINE not in engines:
        return []
    return [
        finding(
            'group mailservers',
            f"{len(mailservers)} for the mail store's engine {USUAL_ENGINE}",
            f'{COPIES} or more, because it keeps {COPIES} copies, and of two neither knows whether the other one still writes',
            f"add one (a small one will do), or set {STRATEGY}: {REPLICATED}, or mount the site's own shared file system and set {ENGINE}: mounted",
        )
    ]


def _check_rules(rules: Sequence[Mapping[str, Any]], host: str) -> list[Finding]:
    """Rules of the host firewall that the site adds."""
    result = []
    for index, rule in enumerate(rules):

        def wrong(key: str, expected: str, place: str = f'{RULES}[{index}]', rule: Mapping[str, Any] = rule) -> Finding:
            return finding(f'{place}.{key}', f'found {show(rule.get(key))}', expected, 'correct it', host=host)

        if not _RULE_NAME.fullmatch(str(rule['name'])):
            result.append(wrong('name', 'letters, digits, spaces and ._-, at most 100'))
        ports = rule.get('ports') or []
        if bool(ports) == (rule.get('protocol') == 'vrrp') or not all(_PORT.fullmatch(str(port)) for port in ports):
            result.append(wrong('ports', 'numbers or ranges such as 49152-49251 for tcp and udp, and none for vrrp'))
        for key, version in (('sources4', 4), ('sources6', 6)):
            networks = [parse_network(source) for source in rule.get(key) or []]
            if any(network is None or network.version != version for network in networks):
                result.append(
                    wrong(
                        key,
                        f'IPv{version} addresses and networks, because the filter works before names can be looked up',
                    )
                )
    return result
