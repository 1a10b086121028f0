# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""HAProxy's servers as this loadbalancer sees them."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.module_utils._health import haproxy
from ansible_collections.mail.ha.plugins.module_utils._health.checks import CheckError

PLACE, ANSWER = 40, 'servers'
ARGUMENTS = {'socket': {'type': 'path', 'default': haproxy.SOCKET}}


def examine(ask):
    """The answer. ``ask(command)`` is haproxy.ask over the socket, or a stand-in. Raises HaproxyError."""
    stat = ask('show stat')
    # Webmail has a check of its own. Its failure is no outage of mail, and must not keep a node from being drained.
    found = [server for server in haproxy.servers(stat, ask('show servers state'))
             if server['backend'] not in ('webmail', 'health_webmail')]
    return dict(haproxy.info(ask('show info')), services=haproxy.service_backends(found), servers=found,
                problems=haproxy.problems(found) + haproxy.crowded(stat))


def answer(parameters):
    """The answer of this node. Raises CheckError."""
    try:
        return examine(lambda command: haproxy.ask(command, parameters['socket']))
    except haproxy.HaproxyError as error:
        raise CheckError(str(error)) from error


def line(found):
    """Its line on the page."""
    servers = [server for result in found.values() for server in result['servers'] if server['backend'] in result['services']]
    return '%d of %d servers of %d services usable, %d sessions' % (
        sum(server['usable'] for server in servers), len(servers), len({server['backend'] for server in servers}),
        sum(server['sessions'] for server in servers))
