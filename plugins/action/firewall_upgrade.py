# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Upgrade the packages of a firewall that carries no traffic."""

from __future__ import annotations

import typing as t

from ansible_collections.mail.ha.plugins.action.firewall_failover import wait
from ansible_collections.mail.ha.plugins.plugin_utils._firewall import pair as firewall_pair
from ansible_collections.mail.ha.plugins.plugin_utils._firewall.action import FirewallAction, RefusedError
from ansible_collections.mail.ha.plugins.plugin_utils._firewall.dialect import Dialect
from ansible_collections.mail.ha.plugins.plugin_utils._operations import upgrade_plan


class ActionModule(FirewallAction):
    """See the documentation of the module."""

    OPTIONS = {  # noqa: RUF012 - the base class reads it, and nobody writes to it
        'security': {'type': 'bool', 'default': False},
        'reboot': {'type': 'str', 'choices': ['auto', 'always', 'never'], 'default': 'auto'},
        'deadline': {'type': 'int', 'default': 900},
    }

    def act(self, dialect: Dialect, wanted: dict[str, t.Any]) -> dict[str, t.Any]:
        """See FirewallAction."""

        def reboots(found: dict[str, t.Any]) -> bool:
            return wanted['reboot'] == 'always' or (wanted['reboot'] == 'auto' and bool(found['reboot']))

        found = dialect.upgrades(wanted['security'])
        todo = {'begun': False, 'configure': False, 'restart': bool(found['restart']), 'reboot': reboots(found)}
        answer = dict(
            found,
            changed=bool(found['packages'] or todo['restart'] or todo['reboot']),
            rebooted=False,
            work=upgrade_plan.work(todo, found),
            diff={
                'before': ''.join(f"{package['name']} {package['old'] or '(none)'}\n" for package in found['packages']),
                'after': ''.join(f"{package['name']} {package['new']}\n" for package in found['packages']),
            },
        )
        if self._task.check_mode or not answer['changed']:
            return answer
        role = dialect.facts()['role']
        if role == 'active':
            raise RefusedError(
                'found it the active member, which carries the traffic, expected the standby; make the other one active first.',
                **found,
            )
        if found['packages']:
            dialect.upgrade(found['packages'])
            found = dialect.upgrades(wanted['security'])
        answer['rebooted'] = reboots(found)
        if answer['rebooted']:
            dialect.reboot(wanted['deadline'])
        elif found['restart']:
            dialect.restart_services(found['restart'])
        after = wait(dialect, role, 120)
        problems = ['it does not answer any more.'] if after is None else firewall_pair.spare_problems(after)
        if problems:
            raise RefusedError(
                f"Its packages were upgraded, and two minutes later it could not take over: {' '.join(problems)} To go back to the old "
                'packages, see roles/upgrade/README.md.',
                **answer,
            )
        return answer
