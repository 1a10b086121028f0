# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What roles add to the health of the cluster, to the gate, and to the comparison of nodes that should be alike. Pure functions.

Each role says it in one variable, ``__ROLE_registers``, a list of entries::

    groups    [loadbalancers, mailservers]     the nodes that it is about; the group ``nodes`` is all of them
    enabled   false                            leaves the entry out, for a role that the site has not turned on
    checks    {vrrp: {arp: true}}              what these nodes answer: files in checks/, with their options
    commands  [{name, argv, expected, remedy, environment}]     what must end well there, as the check ``node`` takes it
    drift     {subjects: [keepalived], packages: [keepalived*]}     what must be the same on them, as twin_state_info takes it
    scrape    [{job, url}]                     native metrics, which node-monitor passes on to the monitors
    alerts    [postfix]                        rule files in roles/monitoring/templates/rules

``registers`` is ``{name of the variable: its entries}``. Ansible works a template out when somebody looks at it, and many of these hold on the
nodes of their groups alone: all functions but :func:`registered` look at names only.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping
from typing import Any, cast

from ansible_collections.mail.ha.plugins.module_utils._health import twin_state
from ansible_collections.mail.ha.plugins.module_utils._health.checks import known as known_checks
from ansible_collections.mail.ha.plugins.module_utils._health.checks import node
from ansible_collections.mail.ha.plugins.module_utils._health.model import Node
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import enumerate_names, finding, nearest, show
from ansible_collections.mail.ha.plugins.plugin_utils._topology.topology import OF_THE_CLUSTER

EVERY_NODE = 'nodes'
GROUPS = (EVERY_NODE, *OF_THE_CLUSTER)
NOTHING: dict[str, Any] = {'checks': {}, 'commands': [], 'drift': {}, 'scrape': [], 'alerts': []}
COMMAND = node.ARGUMENTS['commands']['options']
DRIFT: dict[str, Any] = {name: option for name, option in twin_state.ARGUMENTS.items() if name != 'seal_key'}
# Options of twin_state_info that one subject alone reads: whoever gives one asks for its subject.
SUBJECTS = {'packages': 'packages', 'sysctl_files': 'sysctl', 'map_keys': 'maps', 'endpoints': 'certificates'}

Registers = Mapping[str, Iterable[Mapping[str, Any]]]


def _unknown(place: str, kind: str, names: Iterable[str], known: Iterable[str]) -> list[str]:
    """A sentence about each of ``names`` that is not ``known``."""
    told = []
    for name in names:
        if name not in known:
            close = nearest(name, known, 0.5)
            told.append(
                finding(
                    place,
                    f"found the {kind} '{name}'",
                    f'only {enumerate_names(known, 20)}',
                    f"rename it to '{close}', or remove it" if close else 'remove it',
                )['message']
            )
    return told


def _of_entry(variable: str, entry: Mapping[str, Any], options: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """A sentence about each name in one entry that nobody knows, or that is missing. ``options`` are those of each check."""
    if not isinstance(entry, Mapping) or not entry.get('groups'):
        return [
            finding(variable, f'found {show(entry)}', 'an entry with groups', 'say which nodes it is about')['message']
        ]
    checks: Mapping[str, Any] = entry.get('checks', {})
    drift: Mapping[str, Any] = entry.get('drift', {})
    told = _unknown(variable, 'key', entry, ('groups', 'enabled', *NOTHING))
    told += _unknown(variable, 'group', entry['groups'], GROUPS)
    told += _unknown(variable, 'check', checks, options)
    for check, known in options.items():
        told += _unknown(f'{variable}, {check}', 'option', checks.get(check, ()), known)
    for command in entry.get('commands', []):
        told += _unknown(f'{variable}, commands', 'key', command, COMMAND)
        told += [
            finding(f'{variable}, commands', f"found a command without '{name}'", 'name and argv', 'add it')['message']
            for name in ('name', 'argv')
            if name not in command
        ]
    told += _unknown(f'{variable}, drift', 'option', drift, DRIFT)
    return told + _unknown(f'{variable}, drift', 'subject', drift.get('subjects', []), DRIFT['subjects']['choices'])


def problems(registers: Registers) -> list[str]:
    """A sentence about each name that nobody knows, that is missing, or that is given twice where there can be one."""
    # Every node is asked the check ``node``, with the commands; a firewall is asked ``firewall``, over another connection, and nothing else.
    options = {name: check.ARGUMENTS for name, check in known_checks().items() if name not in ('node', 'firewall')}
    told: list[str] = []
    given: dict[tuple[str, str], str] = {}
    for variable, entries in registers.items():
        for entry in entries:
            wrong = _of_entry(variable, entry, options)
            told += wrong
            for part, found in {} if wrong else {**entry.get('checks', {}), 'drift': entry.get('drift', {})}.items():
                for option in found:
                    # Lists are put together.
                    if (
                        options.get(part, DRIFT)[option]['type'] != 'list'
                        and given.setdefault((part, option), variable) != variable
                    ):
                        told.append(
                            finding(
                                f'{variable}, {part}',
                                f"found the option '{option}'",
                                f'it in {given[part, option]} alone',
                                'leave it out of one of them',
                            )['message']
                        )
    return told


def _enabled_entries(registers: Registers) -> list[Mapping[str, Any]]:
    return [entry for entries in registers.values() for entry in entries if entry.get('enabled', True)]


def _together(first: Any, second: Any) -> Any:
    """Lists one after the other, mappings key by key."""
    if isinstance(first, list):
        return [*first, *second]
    if isinstance(first, dict):
        return {
            **first,
            **{key: _together(first[key], value) if key in first else value for key, value in second.items()},
        }
    return second


def registered(registers: Registers, kind: str, groups: Iterable[str]) -> Any:
    """What all roles together register for a node.

    :param kind: a key of NOTHING.
    :param groups: those of the node, EVERY_NODE among them.
    """
    found = functools.reduce(
        _together,
        (
            entry[kind]
            for entries in registers.values()
            for entry in entries
            # "enabled" comes last, because reading it evaluates a template.
            if kind in entry and not set(groups).isdisjoint(entry['groups']) and entry.get('enabled', True)
        ),
        NOTHING[kind],
    )
    if kind == 'drift':
        return {
            **found,
            'subjects': found.get('subjects', [])
            + [subject for option, subject in SUBJECTS.items() if option in found],
        }
    return found


def with_checks(nodes: Mapping[str, Mapping[str, Any]], registers: Registers) -> dict[str, Node]:
    """``nodes`` as topology.cluster_nodes returns them, each with the names of its checks (``checks``) in the order of the page."""
    entries = _enabled_entries(registers)
    due = {
        group: {check for entry in entries if group in entry['groups'] for check in entry.get('checks', {})}
        for group in GROUPS
    }
    return {
        host: cast(
            Node,
            {
                **node,
                'checks': [
                    check
                    for check in known_checks()
                    if check == 'node' or any(check in due[group] for group in (EVERY_NODE, *node['groups']))
                ],
            },
        )
        for host, node in nodes.items()
    }


def scrape_jobs(registers: Registers, groups: Mapping[str, Iterable[str]]) -> dict[str, list[str]]:
    """``{job: [host]}``: the nodes that serve each job's metrics. ``groups`` are those of the inventory."""
    jobs: dict[str, set[str]] = {}
    for group in OF_THE_CLUSTER:
        for target in registered(registers, 'scrape', (EVERY_NODE, group)):
            jobs.setdefault(target['job'], set()).update(groups.get(group, []))
    return {job: sorted(hosts) for job, hosts in sorted(jobs.items()) if hosts}


def drift_groups(registers: Registers, groups: Mapping[str, Iterable[str]]) -> dict[str, list[str]]:
    """``{group: [host]}``: the nodes that are compared with each other. ``groups`` are those of the inventory."""
    compared = {group for entry in _enabled_entries(registers) if 'drift' in entry for group in entry['groups']}
    hosts = {group: list(groups.get(group, [])) for group in OF_THE_CLUSTER}
    hosts[EVERY_NODE] = list(dict.fromkeys(host for group in OF_THE_CLUSTER for host in hosts[group]))
    return {group: hosts[group] for group in GROUPS if group in compared and hosts[group]}
