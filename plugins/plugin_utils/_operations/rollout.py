# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which roles go to one node first, in which order, and what that node must pass (docs/applying-changes.md). Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

# These write only files of their own node, and work beside nodes that still have the previous ones.
STAGED_ROLES = ('host_firewall', 'dovecot', 'clamav', 'rspamd', 'postsrsd', 'mta_sts', 'postfix', 'haproxy')
KINDS = ('mailservers', 'loadbalancers', 'databases')
# The default of rspamd_junk_score: a rise by so much would put clean mail into Junk.
JUNK_SCORE = 7
_MESSAGE = 'message'
# In no trusted network, so that rspamd scores the message (RFC 5737).
_OUTSIDE_ADDRESS = '203.0.113.254'


def plan(configurations: Mapping[str, Mapping[str, Any]], obstacle: str = '') -> dict[str, Any]:
    """`staged` roles, and the other roles to apply in `parallel`, grouped by the reason.

    :param configurations: by node, the result of node_configuration. :param obstacle: why no role can be staged
    """
    if any(found['new'] for found in configurations.values()):
        obstacle = 'a node is new'
    result: dict[str, Any] = {'staged': [], 'parallel': {}}
    for role in dict.fromkeys(role for found in configurations.values() for role in found['apply']):
        changes = [found['reconfigured'][role] for found in configurations.values() if role in found['reconfigured']]
        shared = sorted({name for names in changes for name in names or []})
        reasons = {
            obstacle: True,
            'no new settings': not changes,
            'cluster members change together, or the role carries no mail': role not in STAGED_ROLES,
            'no earlier run is recorded': None in changes,
            f'all nodes must agree on: {", ".join(shared)}': bool(shared),
        }
        if reason := next((reason for reason, applies in reasons.items() if reason and applies), ''):
            result['parallel'].setdefault(reason, []).append(role)
        else:
            result['staged'].append(role)
    return result


def waves(nodes: Sequence[str], eligible: Sequence[str], groups: Mapping[str, Sequence[str]]) -> list[list[str]]:
    """The first eligible node of each kind, one after the other, and then all others."""
    first: list[str] = []
    for members in (groups.get(kind, []) for kind in KINDS):
        if not any(node in members for node in first):
            first += [node for node in eligible if node in members][:1]
    return [wave for wave in (*([node] for node in first), [node for node in nodes if node not in first]) if wave]


def probes(
    node: Mapping[str, Any], role: str, held_seats: Sequence[str], only: Collection[str] | None = None
) -> list[dict[str, Any]]:
    """The calls of mail_path_check for a node, as [{source, probes}]. An empty role means all that carries mail.

    :param node: `__rollout_node` of wiring/rollout.yml, and `reachable`, the names of the nodes that answer
    :param only: the names of the probes to run; by default all
    """
    calls: dict[str, list[dict[str, Any]]] = {}
    groups = {kind: [name for name in node['members'][kind] if name in node['reachable']] for kind in KINDS}
    name = node['name']
    if 'mailservers' in node['groups'] and role != 'haproxy' and groups['loadbalancers']:
        # Dovecot accepts a PROXY header only from a load balancer.
        source = name if name in groups['loadbalancers'] else groups['loadbalancers'][0]
        route = {'address': node['addresses'][name], 'client': node['addresses'][source]}
        calls[source] = list(_mail_probes(node, route, 'proxied_port', held_seats, role in ('clamav', 'rspamd')))
    is_balancer_only = 'mailservers' not in node['groups']
    if 'loadbalancers' in node['groups'] and (role in ('', 'haproxy') or is_balancer_only) and node['vips']:
        route = {'address': node['vips'][0], 'local': True}
        for probe in _mail_probes(node, route, 'port', [], False):
            # Its client is 127.0.0.1, from which our own domain would count as forged.
            named = {**probe, 'name': f'{probe["name"]} of HAProxy', 'foreign': probe['protocol'] == 'smtp'}
            calls.setdefault(name, []).append(named)
    for kind in KINDS if role == 'host_firewall' else ():
        for source in [other for other in groups[kind] if other != name][:1]:
            found = calls.setdefault(source, [])
            found += [probe for probe in _port_probes(node, kind, source) if probe not in found]
    if only is not None:
        calls = {source: [probe for probe in found if probe['name'] in only] for source, found in calls.items()}
    return [{'source': source, 'probes': found} for source, found in calls.items() if found]


def _mail_probes(
    node: Mapping[str, Any], route: Mapping[str, Any], port: str, held_seats: Sequence[str], is_filter: bool
) -> Iterator[dict[str, Any]]:
    """One probe for each service. Messages go to a seat of the node and to one of another node in turn."""
    seats = [*held_seats[:1], *[seat for seat in node['seats'] if seat not in held_seats][:1]]
    keys = {'protocol': 'protocol', 'tls': 'tls', 'port': port, 'public_port': 'port'}
    endpoints = {
        service['name']: {**route, **{key: service[source] for key, source in keys.items()}}
        for service in node['services']
    }
    imap = next((endpoint for endpoint in endpoints.values() if endpoint['protocol'] == 'imap'), None)
    sent = 0
    for name, endpoint in endpoints.items():
        if endpoint['protocol'] not in ('smtp', 'submission'):
            yield {**endpoint, 'name': f'login to {name}', 'account': f'{seats[0]}@{node["domain"]}'}
        elif imap:
            probe = {**endpoint, 'imap': imap, 'account': f'{seats[sent % len(seats)]}@{node["domain"]}'}
            sent += 1
            yield {**probe, 'name': f'{_MESSAGE} through {name}'}
            if is_filter and endpoint['protocol'] == 'smtp':
                outside = {'client': _OUTSIDE_ADDRESS, 'foreign': True}
                yield {**probe, **outside, 'name': f'{_MESSAGE} from outside through {name}'}


def _port_probes(node: Mapping[str, Any], kind: str, source: str) -> Iterator[dict[str, Any]]:
    ports = {
        int(port)
        for flow in node['flows']
        if flow.get('protocol', 'tcp') == 'tcp' and {kind, 'any'} & set(flow['from'])
        if {'all', *node['groups']} & set(flow['to'])
        for port in flow['ports']
        if str(port).isdecimal()
    }
    for port in sorted(ports):
        address = node['addresses'][node['name']]
        yield {'name': f'port {port} from {source}', 'protocol': 'tcp', 'address': address, 'port': port}


def verdict(results: Sequence[Mapping[str, Any]], before: Mapping[str, Any] | None = None) -> dict[str, Any]:
    """Judge the calls of mail_path_check, each with its `item` from :func:`probes`.

    :param before: the verdict before a change. What passed then must pass now; by default everything must
    :returns: the names that `passed`, whether the node `works` at all, `failures` as text, spam `scores`, and `seconds`
    """
    expected, scores = before and before['passed'], {}
    errors = dict.fromkeys(expected or [], 'no node could run it')
    for result in results:
        names = [probe['name'] for probe in result['item']['probes']]
        errors.update(result.get('errors') or dict.fromkeys(names, f'{result["item"]["source"]} could not run it'))
        scores.update(result.get('scores', {}))
    for name, old in (before or {}).get('scores', {}).items():
        if scores.get(name, old) - old >= JUNK_SCORE:
            errors[name] = f'its spam score has risen from {old:g} to {scores[name]:g}'
    passed = [name for name, error in errors.items() if not error]
    messages = [name for name in errors if name.startswith(_MESSAGE)]
    by_error: dict[str, list[str]] = {}
    for name, error in errors.items():
        if error and (expected is None or name in expected):
            by_error.setdefault(error, []).append(name)
    return {
        'passed': passed,
        'works': any(name in passed for name in messages or errors),
        'failures': [f'{", ".join(names)}: {error}' for error, names in by_error.items()],
        'scores': scores,
        'seconds': max((result.get('seconds', 0) for result in results), default=0),
    }
