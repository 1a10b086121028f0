# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What follows from a few addresses of a small site, for its inventory."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError
from jinja2 import pass_context
from jinja2.runtime import Context

from ansible_collections.mail.ha.plugins.filter.host_order import ordered_hosts
from ansible_collections.mail.ha.plugins.plugin_utils._topology import topology


def told(function: Callable[..., Any]) -> Callable[..., Any]:
    """The same function; what it refuses is said by Ansible as it is."""

    def filtered(*arguments: Any, **options: Any) -> Any:
        try:
            return function(*arguments, **options)
        except ValueError as error:
            raise AnsibleFilterError(str(error)) from error

    return filtered


@pass_context
def vips_at(context: Context, addresses: list[str], loadbalancers: list[str]) -> Any:
    """See vips_at.yml. Inventories pass the group itself, whose order AWX does not keep."""
    groups = context.get('groups', {})
    if loadbalancers == groups.get('loadbalancers'):
        loadbalancers = ordered_hosts(context, groups, 'loadbalancers')
    return told(topology.vips_at)(addresses, loadbalancers)


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Name to function."""
        return {'seats_from': told(topology.seats_from), 'vips_at': vips_at}
