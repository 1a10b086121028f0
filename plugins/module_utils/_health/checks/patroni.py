# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Patroni as one member sees it."""

from __future__ import annotations

import json
import ssl
import time
from urllib.error import HTTPError
from urllib.request import HTTPSHandler, ProxyHandler, build_opener

from ansible_collections.mail.ha.plugins.module_utils._health import patroni

PLACE, ANSWER = 80, 'members'
ARGUMENTS = {
    'url': {'type': 'str', 'required': True},
    'members': {'type': 'list', 'elements': 'str', 'required': True},
    'max_lag_bytes': {'type': 'int', 'default': 1048576},
    'max_lag_seconds': {'type': 'float', 'default': 60},
    'max_dcs_age': {'type': 'float', 'default': 20},
    'ca_file': {'type': 'path', 'default': '/etc/ha-mail/tls/ca.crt'},
    'timeout': {'type': 'float', 'default': 5},
}

AGAIN = 1  # seconds until a replica that seems to be behind is asked again


def fetch(url, ca_file, timeout):
    """The JSON object at ``url``. Patroni answers 503 when PostgreSQL does not run, with the same kind of body."""
    # Not Ansible's open_url: node-monitor runs this check without Ansible.
    context = ssl.create_default_context(cafile=ca_file) if url.startswith('https:') else None
    try:
        with build_opener(ProxyHandler({}), HTTPSHandler(context=context)).open(url, timeout=timeout) as response:
            answer = response.read()
    except HTTPError as error:
        answer = error.read()
    return json.loads(answer)


def examine(parameters, ask, now, pause=time.sleep):
    """The answer. ``ask(path)`` returns what Patroni says there (dict) or raises OSError or ValueError; ``now`` is the time."""
    try:
        cluster, answer = ask('/cluster'), ask('/patroni')
        this = patroni.node(answer, now)
        if (this['replay_delay'] or 0) > parameters['max_lag_seconds']:
            pause(AGAIN)
            this = patroni.node(ask('/patroni'), now + AGAIN, answer)
        found = patroni.report(cluster, this)
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        return {'problems': ['Patroni gave no useful answer at %s: %s. Look at "systemctl status patroni" on this node.'
                             % (parameters['url'], error or type(error).__name__)]}
    found['problems'] = patroni.verdict(found, parameters['members'], parameters['max_lag_bytes'], parameters['max_dcs_age'],
                                        parameters['max_lag_seconds'])
    return found


def answer(parameters):
    """The answer of this node."""
    url = parameters['url'].rstrip('/')
    return examine(parameters, lambda path: fetch(url + path, parameters['ca_file'], parameters['timeout']), time.time())


def line(found):
    """Its line on the page."""
    leaders = list(dict.fromkeys(result['leader'] or 'none' for result in found.values()))
    members = {member['name']: member for result in found.values() for member in result['members']}
    lags = [member['lag'] for member in members.values() if member['lag'] is not None]
    delays = [result['this']['replay_delay'] for result in found.values() if result['this']['replay_delay'] is not None]
    standby_leader = next((member for member in members.values() if member['role'] == 'standby_leader'), None)
    if standby_leader:
        return 'standby leader %s, which %s the other site; %d of %d members running, at most %d bytes behind it' % (
            ' or '.join(leaders), 'streams from' if standby_leader['state'] == 'streaming' else 'DOES NOT STREAM from',
            sum(member['state'] in patroni.WORKING for member in members.values()), len(members), max(lags, default=0))
    return 'leader %s; %d of %d members running, synchronous %s, at most %d bytes and %.0f s behind' % (
        ' or '.join(leaders), sum(member['state'] in ('running', 'streaming') for member in members.values()), len(members),
        ', '.join(sorted(name for name, member in members.items() if member['synchronous'])) or 'none', max(lags, default=0), max(delays, default=0))
