# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters over plugin_utils/_inventory/host_order.py."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from jinja2 import pass_context
from jinja2.runtime import Context

from ansible_collections.mail.ha.plugins.plugin_utils._inventory import host_order
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


@pass_context
def ordered_hosts(context: Context, groups: host_order.Groups, group: str) -> list[str]:
    """See ordered_hosts.yml."""
    stated = plain(context.get(host_order.VARIABLE)) or {}
    return host_order.ordered(plain(groups.get(group, [])), stated.get(group), in_awx='awx_job_id' in context)


def host_order_problem(groups: host_order.Groups, stated: host_order.Groups, replicated: bool) -> str:
    """See host_order_problem.yml."""
    findings = host_order.check_host_order(plain(groups), {host_order.VARIABLE: plain(stated)}, replicated)
    return ' '.join(finding['message'] for finding in findings)


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Name to function."""
        return {'ordered_hosts': ordered_hosts, 'host_order_problem': host_order_problem}
