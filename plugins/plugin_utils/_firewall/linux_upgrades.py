# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Debian's packages on a firewall, over the same shell as its policy. What there is to do is judged as on a node: node_upgrades.py."""

from __future__ import annotations

import contextlib
import re
import time
import typing as t

from ansible.module_utils.connection import ConnectionError as DeviceError

from ansible_collections.mail.ha.plugins.module_utils._operations import node_upgrades
from ansible_collections.mail.ha.plugins.plugin_utils._firewall.dialect import DialectError

Run = t.Callable[..., str]
# Seconds until lists and packages have come, or are set up.
INSTALL = 600
APT = 'sudo -n env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -qq -y -o DPkg::Lock::Timeout=300'
# What the way back of roles/upgrade/README.md reads.
BEFORE = '/etc/ha-mail/packages-before-upgrade'
# A line for each process that runs what was replaced: its name, and its control groups.
OUTDATED = (
    r'''for maps in $(sudo -n grep -lsE ' /(usr|lib|lib64|bin|sbin|opt)/.* \(deleted\)$' /proc/[0-9]*/maps); do '''
    r'''echo "$(cat "${maps%maps}comm" 2>/dev/null)" $(cat "${maps%maps}cgroup" 2>/dev/null); done'''
)
REQUIRED = 'if test -e /run/reboot-required; then echo asked; cat /run/reboot-required.pkgs 2>/dev/null; fi; true'


def found(run: Run, security: bool) -> dict[str, t.Any]:
    """``{packages, kept_back, restart, reboot}``, as node_upgrades_info says it of a node.

    :param run: a shell command -> what it prints; raises DialectError where it does not end well
    """
    packages, kept_back = node_upgrades.packages(
        run('LC_ALL=C apt-get --simulate upgrade --with-new-pkgs', deadline=120), security
    )
    processes = [line.split(' ', 1) for line in run(OUTDATED, deadline=60).splitlines() if ' ' in line]
    units = {
        node_upgrades.unit(groups.replace(' ', '\n'))
        for name, groups in processes
        if name not in node_upgrades.SESSIONS
    }
    services = sorted(unit for unit in units if unit)
    asked, _newline, names = run(REQUIRED).partition('\n')
    reasons = node_upgrades.reboot_reasons(
        run('uname -r').strip(), run('ls /boot').split(), names if asked else None, services
    )
    return {
        'packages': packages,
        'kept_back': kept_back,
        'restart': [name for name in services if not node_upgrades.needs_reboot(name)],
        'reboot': reasons,
    }


def refresh(run: Run) -> list[str]:
    """Refresh the package lists; return apt's warnings about those it could not fetch, for which it exits with 0."""
    output = run(f'{APT} update', deadline=INSTALL)
    return re.findall(r'Failed to fetch .*', output)


def install(run: Run, packages: list[dict[str, t.Any]]) -> None:
    """Upgrade these packages; configuration that somebody changed stays. The versions before are noted down."""
    before = ' '.join(f"{package['name']}={package['old']}" for package in packages if package['old'])
    run(
        f"sudo -n install -d -m 755 {BEFORE.rpartition('/')[0]} && printf '%s\\n' {before} | sudo -n tee {BEFORE} >/dev/null"
    )
    wanted = '--no-install-recommends install ' + ' '.join(package['name'] for package in packages)
    run(f'{APT} --download-only {wanted} >/dev/null', deadline=INSTALL)
    run(
        f'{APT} -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold {wanted} >/dev/null',
        deadline=INSTALL,
    )


def restart(run: Run, services: list[str]) -> None:
    """Restart what runs files that were replaced."""
    run(
        'sudo -n systemctl daemon-reload && sudo -n systemctl restart ' + ' '.join(f"'{name}'" for name in services),
        deadline=300,
    )


def began(run: Run) -> str:
    """When systemd began, which is another moment after each start of the machine."""
    return run('cat /proc/sys/kernel/random/boot_id; systemctl show --property=UserspaceTimestamp --value').replace(
        '\n', ' '
    )


def reboot(
    run: Run,
    session: t.Any,
    seconds: float,
    clock: t.Callable[[], float] = time.monotonic,
    sleep: t.Callable[[float], None] = time.sleep,
) -> None:
    """Start the machine anew, and wait until somebody can log in.

    :raises DialectError: nobody can after so many seconds
    """
    before, end = began(run), clock() + seconds
    with contextlib.suppress(DeviceError, DialectError):
        # The answer comes before the session ends, or never.
        run('sudo -n systemctl --no-block reboot', deadline=10)
    while True:
        with contextlib.suppress(DeviceError, DialectError):
            session.renew()
            if began(run) != before:
                return
        if clock() >= end:
            raise DialectError(
                f'it was told to start anew, and {seconds:.0f} s later nobody can log in, or it runs as before; look at its console.'
            )
        sleep(2)
