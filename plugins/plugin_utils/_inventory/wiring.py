# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the variables of the playbooks are derived from, as their own templates say."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

import jinja2

# Of Ansible and Jinja; hosts are reached by their groups.
_NO_SETTINGS = {
    'ansible_config_file',
    'ansible_inventory_sources',
    'dict',
    'group_names',
    'groups',
    'hostvars',
    'inventory_hostname',
    'lookup',
    'omit',
    'playbook_dir',
    'query',
}


def inputs(name: str, variables: Mapping[str, object], ends: Collection[str]) -> list[str]:
    """What to change so that a variable changes: settings first, then the groups of the site, or else the name of the host.

    :param variables: ``{variable: value with its templates}`` of the playbooks
    :param ends: those of them that a site may set, so that it does not matter what they are made from
    :returns: among them variables of the playbooks that are made from nothing, such as a list of ports
    """
    leaves: dict[str, None] = {}
    seen, todo = set(), [name]
    while todo:
        current = todo.pop(0)
        for used in _names(variables[current]):
            made = used in variables and used not in ends
            if not made or (not used.startswith('__') and not any(_names(variables[used]))):
                leaves[used] = None
            elif used not in seen:
                seen.add(used)
                todo.append(used)
    result = [leaf for leaf in leaves if leaf not in _NO_SETTINGS]
    if leaves.keys() & {'groups', 'group_names'}:
        return [*result, 'the groups of the inventory']
    return result + (['the name of the host'] if 'inventory_hostname' in leaves else [])


def _names(value: object) -> Iterator[str]:
    """Variables that the templates in a value use."""
    if isinstance(value, str):
        for node in jinja2.Environment().parse(value).find_all(jinja2.nodes.Name):
            yield node.name
    elif isinstance(value, Mapping):
        for item in value.values():
            yield from _names(item)
    elif isinstance(value, (list, tuple)):
        for item in value:
            yield from _names(item)
