# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The order of hosts, where it sets VRRP priorities and GlusterFS bricks. Everywhere else hosts are sorted by name.

Sorting these too would change a running site, so they keep the inventory's order. AWX has none, and there they are
sorted. Both agree if the inventory is sorted, or if mail_host_order states the order.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import WARNING, enumerate_names, finding

VARIABLE = 'mail_host_order'
Groups = Mapping[str, Sequence[str]]


def ordered(hosts: Sequence[str], stated: Sequence[str] | None, *, in_awx: bool) -> list[str]:
    """The hosts of a group: those that mail_host_order lists, then the others by name."""
    if not stated and not in_awx:
        return list(hosts)
    return [host for host in dict.fromkeys([*(stated or []), *sorted(hosts)]) if host in hosts]


def check_host_order(groups: Groups, values: Mapping[str, Any], replicated: bool) -> list[dict[str, Any]]:
    """An error for a misspelt name, and a warning if AWX would take another order than the command line."""
    stated = {group: hosts for group, hosts in (values.get(VARIABLE) or {}).items() if hosts}
    findings = [
        finding(
            f'{VARIABLE}.{group}',
            f'found {enumerate_names(unknown)}',
            f'hosts of the group {group}',
            'correct the name, or delete it if the host has left the group',
        )
        for group, hosts in stated.items()
        if (unknown := [host for host in hosts if host not in groups.get(group, [])])
    ]
    # The mail servers of a replicated store keep their placement themselves.
    unsorted = {
        group: hosts
        for group in (['loadbalancers'] if replicated else ['loadbalancers', 'mailservers'])
        if group not in stated and (hosts := list(groups.get(group, []))) != sorted(hosts)
    }
    if unsorted:
        findings.append(
            finding(
                VARIABLE,
                f'the {enumerate_names(unsorted)} are not sorted by name',
                'a stated order, because AWX would sort them and so change their VRRP priorities',
                f'keep the present order by setting {VARIABLE}: {json.dumps({**stated, **unsorted})} in group_vars/all',
                severity=WARNING,
            )
        )
    return findings
