# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What an upgrade would do to a node: packages, services that still run what was replaced, reasons to start the machine anew. Pure functions.

Shapes::

    package  {name, old: version or None, new: version, security: bool}
"""

from __future__ import annotations

import fnmatch
import re
import typing as t

# A line of "apt-get --simulate": Inst NAME [OLD] (NEW ORIGIN, ORIGIN [ARCHITECTURE])
INSTALLED = re.compile(r'^Inst (?P<name>\S+)(?: \[(?P<old>[^]]*)\])? \((?P<new>\S+) (?P<origins>[^)]*)\)', re.MULTILINE)
KEPT_BACK = re.compile(r'^The following packages have been kept back:\n((?: .*\n?)+)', re.MULTILINE)
SECURITY = re.compile(r'-security\b', re.IGNORECASE)
# Programs and libraries; what else is deleted while it is in use is memory that processes share.
PROGRAMS = re.compile(r' /(?:usr|lib|lib64|bin|sbin|opt)/.* \(deleted\)$', re.MULTILINE)
UNIT = re.compile(r'/([^/]+\.service)(?:/|$)')
KERNEL = re.compile(r'^vmlinuz-(.+)$')
# Processes that serve one login, such as ours: they keep what they began with, and end with it.
SESSIONS = ('sshd-session',)
# Everything hangs on it, and Debian restarts it with the machine only.
NEVER_RESTARTED = ('dbus.service', 'dbus-broker.service')
# The ssh connection of the upgrade may depend on these.
NETWORK_UNITS = (
    'networking',
    'ifup@*',
    'dhcpcd*',
    'systemd-networkd',
    'NetworkManager',
    'ovs*',
    'openvpn*',
    'wg-quick@*',
    'strongswan*',
    'tailscaled',
)


def packages(text: str, security: bool = False) -> tuple[list[dict[str, t.Any]], list[str]]:
    """What would be installed, and what apt keeps back.

    :param text: output of ``apt-get --simulate upgrade --with-new-pkgs`` in English
    :param security: only what comes from an archive of security updates
    :returns: ([package], [name])
    """
    found = [
        {
            'name': match['name'],
            'old': match['old'],
            'new': match['new'],
            'security': bool(SECURITY.search(match['origins'])),
        }
        for match in INSTALLED.finditer(text)
    ]
    kept = KEPT_BACK.search(text)
    return [package for package in found if package['security'] or not security], kept.group(1).split() if kept else []


def runs_replaced(maps: str) -> bool:
    """Whether a process runs a program or library whose file is another one by now.

    :param maps: text of /proc/PID/maps (proc(5))
    """
    return PROGRAMS.search(maps) is not None


def unit(cgroup: str) -> str | None:
    """The service that a process belongs to; None for sessions of people and for systemd.

    :param cgroup: text of /proc/PID/cgroup
    """
    found = [match.group(1) for match in UNIT.finditer(cgroup.replace('\n', '/\n'))]
    return found[0] if found and not found[0].startswith('user@') else None


def needs_reboot(service: str) -> bool:
    """Whether a service that runs replaced files must get the new ones by a reboot, and not by a restart."""
    name = service.removesuffix('.service')
    return service in NEVER_RESTARTED or any(fnmatch.fnmatchcase(name, pattern) for pattern in NETWORK_UNITS)


def _order(version: str) -> list[tuple[int, int | str]]:
    """Numbers count as numbers: 6.12.9 comes before 6.12.48."""
    return [(1, int(part)) if part.isdigit() else (0, part) for part in re.findall(r'\d+|[^\d.+~-]+', version)]


def reboot_reasons(running: str, boot: list[str], required: str | None, services: t.Iterable[str]) -> list[str]:
    """Why the machine should be started anew, one sentence each.

    :param running: release of the kernel
    :param boot: names of files in /boot; empty in a container, which has the kernel of its host
    :param required: what packages wrote to /run/reboot-required.pkgs, or None
    :param services: those that run what was replaced
    """
    kernels = [match.group(1) for match in map(KERNEL.match, boot) if match]
    newest = max(kernels, key=_order, default=running)
    told = []
    # A kernel that is not in /boot came from elsewhere, and nothing there says whether it is older.
    if running in kernels and newest != running:
        told.append(f'kernel {running} runs, and {newest} is installed.')
    if required is not None:
        told.append('packages ask for it (%s).' % (', '.join(sorted(set(required.split()))) or 'they do not say which'))
    told += [f'{name} runs files that were replaced.' for name in services if needs_reboot(name)]
    return told
