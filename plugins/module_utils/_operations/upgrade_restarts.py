# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads which installed updates are not in effect on this node. node_upgrades.py has the rules."""

from __future__ import annotations

import contextlib
import os
import pathlib

from ansible_collections.mail.ha.plugins.module_utils._operations import node_upgrades


def read_text(path: pathlib.Path) -> str:
    """Empty if the file cannot be read, as after its process has ended."""
    with contextlib.suppress(OSError):
        return path.read_text(encoding='utf-8', errors='replace')
    return ''


def outdated(proc: pathlib.Path) -> list[str]:
    """The services with a process that runs a replaced program or library."""
    found: set[str] = set()
    for place in proc.iterdir():
        if not place.name.isdigit() or read_text(place / 'comm').strip() in node_upgrades.SESSIONS:
            continue
        if node_upgrades.runs_replaced(read_text(place / 'maps')):
            found.add(node_upgrades.unit(read_text(place / 'cgroup')) or '')
    return sorted(found - {''})


def due(root: pathlib.Path) -> dict[str, list[str]]:
    """``restart``: the services to restart. ``reboot``: the reasons for a reboot, one sentence each."""
    services = outdated(root / 'proc')
    required = read_text(root / 'run/reboot-required.pkgs') if (root / 'run/reboot-required').exists() else None
    boot = os.listdir(root / 'boot') if (root / 'boot').is_dir() else []
    return {
        'restart': [name for name in services if not node_upgrades.needs_reboot(name)],
        'reboot': node_upgrades.reboot_reasons(os.uname().release, boot, required, services),
    }
