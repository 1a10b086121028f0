# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The standard health checks of each inventory group, for callers that register none (registers.py)."""

from __future__ import annotations

from collections.abc import Collection

from ansible_collections.mail.ha.plugins.module_utils._health.checks import known

CHECKS_BY_GROUP = {
    'loadbalancers': ('maintenance', 'vrrp', 'haproxy', 'certificates'),
    'mailservers': ('maintenance', 'vrrp', 'mail_store', 'postfix_queue', 'dovecot'),
    'databases': ('maintenance', 'patroni', 'etcd', 'certificates'),
}


def health_checks(groups: Collection[str]) -> list[str]:
    """Names of the checks that a node in ``groups`` must answer, in the order of the health report."""
    if 'firewalls' in groups:
        return ['firewall']
    expected = {'node'}.union(*(CHECKS_BY_GROUP.get(group, ()) for group in groups))
    return [check for check in known() if check in expected]
