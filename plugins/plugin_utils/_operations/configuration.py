# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checksums of what site.yml does to one node: one for each of its roles, and one for the plays around them.

A role's checksum covers its source files and the values of its inputs. Values rather than the files that set them, so
it does not matter how the inventory is written or read, nor what else is in it.
"""

from __future__ import annotations

import dataclasses
import hashlib
import hmac
import json
import pathlib
from collections.abc import Callable, Collection
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._operations import release
from ansible_collections.mail.ha.plugins.plugin_utils._operations import configuration_index

PLAYS = 'site.yml'
# These differ between administrators, and count for nothing.
_CONTROL_NODE_PATHS = frozenset({'backup_control_node', 'certificates_authority_dir'})
# Inputs for which upgrade.yml drains no node. Every other input counts, so a new one cannot be missed.
IGNORED_INPUTS = frozenset(
    {
        *_CONTROL_NODE_PATHS,
        # upgrade.yml renews certificates while the node stays in service.
        'certificates_renew_days',
        # A new domain must not drain a node.
        'dns_check_site',
        # Options of one run.
        'directory_removed_mailbox_days',
        'directory_timeout',
        'etcd_health_timeout',
        'host_firewall_rollback_after',
        'mail_store_compare_patience',
        'mail_store_compare_read',
        'mail_store_health_timeout',
        'mail_store_renew_anyway',
        'mail_store_renew_copy',
        'postgresql_health_max_lag',
        'postgresql_health_timeout',
        'prober_directory',
        'prober_directory_nodes',
        'prober_directory_password',
        'prober_history_hosts',
    }
)


@dataclasses.dataclass(frozen=True)
class Node:
    """What Ansible knows about a node."""

    groups: Collection[str]
    # The values of those of the named variables that the inventory, the wiring or -e sets.
    values: Callable[[Collection[str]], dict[str, Any]]
    # Whether a `when` condition is true.
    holds: Callable[[str], bool]
    # The decrypted content of a file on the control node; empty if there is none.
    read: Callable[[str], bytes]
    # The checksum of such a file when the run first read it. A renewal job may replace it after its role has run.
    first_checksum: Callable[[str], str] | None = None


@dataclasses.dataclass(frozen=True)
class Wanted:
    """What a run with certain tags should leave on a node."""

    # Of each selected role, on or off, and of PLAYS if the tags leave out no role.
    checksums: dict[str, str]
    # Of each selected role that is on, in the order of the run. These cover IGNORED_INPUTS too.
    inputs: dict[str, str]
    # The roles that a tag names.
    forced: list[str]
    # The roles of site.yml that the node does not have.
    off: list[str]


def wanted(
    index: dict[str, Any], node: Node, tags: Collection[str] = ('all',), skip_tags: Collection[str] = ()
) -> Wanted:
    """Combine the sources, as configuration_index describes them, with the variables of a node."""
    plays = [play for play in index['plays'] if _configures(play, node.groups)]
    entries = [entry for play in plays for entry in play['roles']]
    enabled = {entry['name'] for entry in entries if node.holds(entry['when'])}
    selected = [entry for entry in entries if _selected(entry['tags'], tags, skip_tags)]
    authority = node.values(['certificates_authority_dir'])['certificates_authority_dir']
    # No node has the CA's key, so a checksum cannot be used to guess a password among the inputs.
    key = node.read(f'{authority}/ca.key').strip()

    def checksum(*parts: Any) -> str:
        return hmac.digest(key, json.dumps(parts, sort_keys=True).encode(), 'sha256').hex()

    result = Wanted(
        checksums={PLAYS: checksum([play['checksum'] for play in plays])} if selected == entries else {},
        inputs={},
        forced=[entry['name'] for entry in selected if not set(entry['tags']).isdisjoint(tags)],
        off=sorted(index['roles'].keys() - enabled),
    )
    for name in (entry['name'] for entry in selected):
        if name not in enabled:
            result.checksums[name] = checksum()
            continue
        role = index['roles'][name]
        values = _inputs(role, node, authority)
        result.inputs[name] = checksum(role['checksum'], values)
        lasting = {option: value for option, value in values.items() if option not in IGNORED_INPUTS}
        result.checksums[name] = checksum(role['checksum'], lasting)
    return result


def shared(node: Node) -> dict[str, str]:
    """The checksum of each setting whose change must reach all nodes together (wiring/rollout.yml)."""
    settings = {'format': release.FORMAT, **node.values(['__rollout_shared']).get('__rollout_shared', {})}
    return {
        name: hashlib.sha256(json.dumps(value, sort_keys=True, default=str).encode()).hexdigest()[:16]
        for name, value in settings.items()
    }


def checksums(
    root: pathlib.Path, node: Node, tags: Collection[str] = ('all',), skip_tags: Collection[str] = ()
) -> dict[str, str]:
    """The checksum of each role that a run with these tags applies, and that of PLAYS if it leaves out none."""
    return wanted(configuration_index.build(root), node, tags, skip_tags).checksums


def _configures(play: dict[str, Any], groups: Collection[str]) -> bool:
    """Plays that include localhost only check, lock or report."""
    patterns = play.get('hosts', '').split(':')
    return (
        'localhost' not in patterns
        and any(group in patterns for group in ('all', *groups))
        and not any(f'!{group}' in patterns for group in groups)
    )


def _selected(own: Collection[str], tags: Collection[str], skip_tags: Collection[str]) -> bool:
    names = {'all', 'tagged', *own}
    return not names.isdisjoint(tags) and names.isdisjoint(skip_tags)


def _inputs(role: dict[str, Any], node: Node, authority: str) -> Any:
    values = {**role['defaults'], **node.values({*role['options'], 'ansible_managed'} - _CONTROL_NODE_PATHS)}
    if 'certificates_service_wanted' in values:
        values['ca.crt'] = node.read(f'{authority}/ca.crt').hex()
        if values['certificates_service_wanted']:
            checksum_of = node.first_checksum or (lambda path: node.read(path).hex())
            for name in ('certificates_service_file', 'certificates_service_key_file'):
                values[name] = values[name] and checksum_of(values[name])
        else:
            values = {name: value for name, value in values.items() if not name.startswith('certificates_service_')}
    # AWX passes variables as JSON, which turns all keys into strings.
    return json.loads(json.dumps(values, default=str))
