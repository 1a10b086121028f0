# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The plan of an upgrade, from what the nodes said."""

from __future__ import annotations

import base64
import datetime
import hashlib
import os
import pathlib
import typing as t

from ansible.errors import AnsibleFilterError

from ansible_collections.mail.ha.plugins.plugin_utils._operations import upgrade_plan
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain

# What does not decide how a node looks, or differs between machines that run the same playbooks.
IGNORED = ('secrets', '__pycache__', '.pyc', '.md')


def planned(
    nodes: t.Any, hostvars: t.Any, registers: t.Mapping[str, str], verdict: t.Any, words: t.Any
) -> dict[str, t.Any]:
    """See the file upgrade_plan.yml beside this one."""
    nodes, words, found = plain(nodes), plain(words), {}
    for host in nodes:
        its = {name: plain(hostvars[host][register]) for name, register in registers.items()}
        applied = base64.b64decode(its['configuration'].get('content') or '').decode().strip()
        outdated = applied != words['checksum'] if 'checksum' in words else bool(its['configuration']['outdated'])
        found[host] = {**its['upgrades'], 'outdated': outdated, 'begun': its['begun']['stat']['exists']}
    turns = upgrade_plan.plan(
        found,
        {host: node['groups'] for host, node in nodes.items()},
        plain(verdict),
        reboot=words['reboot'],
        only=words['only'],
        most=words['most'],
    )
    return {'turns': turns, 'text': upgrade_plan.screen(turns, found)}


def seconds_left(window: t.Any, now: datetime.datetime) -> int:
    """See the file upgrade_seconds_left.yml beside this one."""
    try:
        return upgrade_plan.seconds_left(str(window), now)
    except ValueError as error:
        raise AnsibleFilterError(str(error)) from error


def checksum(places: t.Any) -> str:
    """See the file configuration_checksum.yml beside this one."""
    whole = hashlib.sha256()
    for place in plain(places):
        top = pathlib.Path(place)
        for folder, folders, names in os.walk(top if top.is_dir() else top.parent):
            folders[:] = sorted(name for name in folders if name not in IGNORED and not name.startswith('.'))
            for name in sorted(names):
                path = pathlib.Path(folder) / name
                if path.suffix not in IGNORED and path.is_file():
                    whole.update(
                        f'{path.relative_to(top if top.is_dir() else top.parent)}\0{hashlib.sha256(path.read_bytes()).hexdigest()}\n'.encode()
                    )
    return whole.hexdigest()


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Name to function."""
        return {'configuration_checksum': checksum, 'upgrade_plan': planned, 'upgrade_seconds_left': seconds_left}
