# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for where things stand in an inventory: what nobody reads, and what stands in two places, of which one counts. Ansible says nothing of either."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import (
    WARNING,
    enumerate_names,
    finding,
    nearest,
)
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.topology import SERVICE_GROUPS


def check_unread(unread: Iterable[dict[str, str]], names: Mapping[str, Collection[str]]) -> list[dict[str, Any]]:
    """Find files of variables that nobody reads.

    :param unread: of each its ``file``, ``kind`` (``group`` or ``host``), the ``name`` of that, and what is read ``instead``, or ''
    :param names: those that the inventory has, by kind
    """
    result = []
    for item in unread:
        kind, name = item['kind'], item['name']
        if item['instead']:
            result.append(
                finding(
                    item['file'],
                    f"it is ignored, because there is {item['instead']} too",
                    f'one place for the {kind} {name}',
                    f"move what it says to {item['instead']}, and remove it",
                    severity=WARNING,
                )
            )
        elif name not in SERVICE_GROUPS:  # a site without monitors may keep their file
            close = nearest(name, names[kind])
            remedy = (
                f'rename it to {close}, or remove it'
                if close
                else 'rename it, remove it, or move it to group_vars/all if it is for all hosts'
            )
            result.append(
                finding(
                    item['file'],
                    f"it is ignored, because the inventory has no {kind} '{name}'",
                    close or f'the name of a {kind}',
                    remedy,
                    severity=WARNING,
                )
            )
    return result


def check_twice(twice: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    """Find variables that have different values in two places for the same group or host.

    :param twice: of each the ``variable``, and its ``places`` as ``file:line``, the one that counts last
    """
    return [
        finding(
            item['variable'],
            f"{enumerate_names(item['places'][:-1])} and {item['places'][-1]} set it, and only the last one counts",
            'one place',
            'put all of it there, and remove the rest',
            severity=WARNING,
        )
        for item in twice
    ]


def check_copies(described: Mapping[str, Collection[str]]) -> list[dict[str, Any]]:
    """Find files of hosts that are copies of each other.

    :param described: the hosts that each file of one inventory gives variables, in the order in which they are read
    """
    result = []
    files = list(described)
    for number, file in enumerate(files):
        for other in files[:number]:
            both = [host for host in described[other] if host in described[file]]
            if both:
                result.append(
                    finding(
                        file,
                        f'it describes {enumerate_names(both)}, and so does {other}; Ansible reads both',
                        'each host in one file',
                        'keep copies outside of the inventory',
                        severity=WARNING,
                    )
                )
    return result


def exposed_secrets(directory: str, name: str) -> dict:
    """Ansible reads every file of an inventory directory as an inventory: the word in a password file becomes a host."""
    return finding(
        'mail_secrets_dir',
        f"'{name}' is in '{directory}', where Ansible reads all files as inventories and takes passwords for hosts",
        'a directory that Ansible does not read as an inventory',
        f'add ^{name}$ to ignore_patterns in the section [inventory] of ansible.cfg, or name the hosts file with -i',
    )
