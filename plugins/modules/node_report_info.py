#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: node_report_info
short_description: Run all health checks of a node
version_added: 0.2.0
description:
  - Runs the checks of several C(_info) modules at the same time, in one task, and returns the result of each.
  - A check that fails is part of the report; the module itself does not fail.
options:
  round:
    description: Name of the round. It is returned, so that an old report is recognised.
    type: str
    required: true
  checks:
    description: Names of the checks, as P(mail.ha.with_checks#filter) returns them for this node.
    type: list
    elements: str
    required: true
  questions:
    description:
      - Options of the module of each check. Entries for other checks are ignored.
      - Check V(maintenance) has no options, and check V(node) uses O(commands).
    type: dict
    required: true
  deadline:
    description:
      - Time limit of a check in seconds. After that it counts as failed.
      - Each of O(commands) gets two thirds of it, and at least 15 seconds.
    type: float
    default: 25
  placement:
    description: Whether to return the placement of the seats that this node has stored.
    type: bool
    default: false
    version_added: 0.14.0
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Changes nothing.
    support: none
  platform:
    description: Nodes with the roles of this repository.
    support: full
    platforms: posix
extends_documentation_fragment:
  - mail.ha.commands
  - ansible.builtin.action_common_attributes
seealso:
  - module: mail.ha.cluster_health_info
'''

EXAMPLES = r'''
- name: Check a loadbalancer
  mail.ha.node_report_info:
    round: "2027-01-01T03:00:00"
    checks: [node, maintenance, haproxy]
    commands:
      - {name: clock, argv: [chronyc, -c, -n, tracking]}
    questions:
      maintenance: {}
      haproxy: {}
  register: report
'''

RETURN = r'''
round:
  description: O(round).
  returned: success
  type: str
  sample: "2027-01-01T03:00:00"
checks:
  description: Result of the module of each check, or RV(ignore:failed) and RV(ignore:msg).
  returned: success
  type: dict
  sample: {"maintenance": {"old": {"state": "ready", "vrrp_weight": 0}}}
placement:
  description: What M(mail.ha.seat_placement_info) returns; empty without O(placement).
  returned: success
  type: dict
  sample: {}
problems:
  description: What the checks found wrong or why they could not run, each message after the name of its check.
  returned: success
  type: list
  elements: str
  sample: ["etcd: it gave no answer within 25 s."]
  version_added: 1.4.0
'''

import queue
import threading
import time

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.mail.ha.plugins.module_utils._health import checks as package
from ansible_collections.mail.ha.plugins.module_utils._store import seat_placement
# Ansible sends to a node what is imported by name, so every check is.
from ansible_collections.mail.ha.plugins.module_utils._health.checks import (  # pylint: disable=unused-import
    CheckError, certificates, dovecot, etcd, haproxy, mail_store, maintenance, node, patroni, postfix_queue, vrrp)
from ansible_collections.mail.ha.plugins.module_utils._health.maintenance import STATES
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckOptions, CheckResult, NodeReport

CHECKS = {name: check for name, check in vars(package).items() if hasattr(check, 'answer')}
AT_ONCE = 2  # checks: most start programs, and a small node has few processors to spare


def ask(check, options: CheckOptions | None) -> CheckResult:
    """What one check says (dict), its failure included.

    :param check: a value of CHECKS.
    :param options: for it (dict), or None where nobody gave any.
    """
    try:
        if options is None:
            raise CheckError('found no options for it in questions, expected those of its module.')
        found = ArgumentSpecValidator(check.ARGUMENTS, **getattr(check, 'RULES', {})).validate(options)
        if found.error_messages:
            raise CheckError('; '.join(found.error_messages))
        return check.answer(found.validated_parameters)
    except CheckError as error:
        return {'failed': True, 'msg': str(error)}
    except Exception as error:  # pylint: disable=broad-except # whatever went wrong, the other checks are to be asked
        return {'failed': True, 'msg': '%s: %s' % (type(error).__name__, error)}


def ask_all(options: dict[str, CheckOptions | None], deadline: float, checks) -> dict[str, CheckResult]:
    """What all checks say, asked side by side -> {name: result}.

    :param options: by the name of the check.
    :param deadline: seconds for all together (float).
    :param checks: CHECKS or stand-ins.
    """
    waiting, found = queue.SimpleQueue(), {}
    for name in options:
        waiting.put(name)

    def work():
        try:
            while True:
                name = waiting.get_nowait()
                found[name] = ask(checks[name], options[name])
        except queue.Empty:
            pass

    # Daemons: one that hangs does not keep the report from being sent.
    threads = [threading.Thread(target=work, daemon=True) for dummy in range(AT_ONCE)]
    end = time.monotonic() + deadline
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(max(0, end - time.monotonic()))
    late = {'failed': True, 'msg': 'it gave no answer within %g s.' % deadline}
    return {name: found.get(name, late) for name in options}


def list_problems(results: dict[str, CheckResult]) -> list[str]:
    """The messages of all failed checks. Maintenance is no problem, but an invalid state is."""
    problems = [
        f'{name}: {message}'
        for name, result in results.items()
        for message in ([result['msg']] if result.get('failed') else result.get('problems', []))
    ]
    state = results.get('maintenance', {}).get('old', {}).get('state', 'ready')
    if state not in STATES:
        problems.append(f'maintenance: found the state {state}, expected ready, drain or maint. Run mail.ha.maintenance.')
    return problems


def main():
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            'round': {'type': 'str', 'required': True},
            'checks': {'type': 'list', 'elements': 'str', 'required': True},
            'commands': node.ARGUMENTS['commands'],
            'questions': {'type': 'dict', 'required': True},
            'deadline': {'type': 'float', 'default': 25},
            'placement': {'type': 'bool', 'default': False},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    unknown = [name for name in wanted['checks'] if name not in CHECKS]
    if unknown:
        module.fail_json(msg='checks: found %s, expected only %s; correct the name.' % (', '.join(unknown), ', '.join(CHECKS)))
    # The commands share the CPU with all other checks, below the daemons' priority. A busy node is not a broken one.
    timeout = max(node.ARGUMENTS['timeout']['default'], wanted['deadline'] * 2 / 3)
    options = dict(wanted['questions'], node={'commands': wanted['commands'], 'timeout': timeout})
    report = NodeReport(
        round=wanted['round'],
        checks=ask_all({check: options.get(check) for check in wanted['checks']}, wanted['deadline'], CHECKS),
        placement=seat_placement.read() if wanted['placement'] else {},
    )
    module.exit_json(changed=False, problems=list_problems(report['checks']), **report)


if __name__ == '__main__':
    main()
