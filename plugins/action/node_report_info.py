# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the health checks that are installed on a node if they are this release's, and otherwise send the module.

Packing and compiling the module takes more CPU time than all checks of a load balancer.
"""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action.normal import ActionModule as NormalAction

from ansible_collections.mail.ha.plugins.module_utils._health import report, report_options
from ansible_collections.mail.ha.plugins.module_utils._health.checks import CheckError, known
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain

INSTALLED = '/usr/local/lib/ha-mail/current'
# The script comes on standard input, because it contains passwords.
COMMAND = '/usr/bin/python3 -IB -'
# Ansible imports this file before it forks, so the checks are compiled once and not for each node.
CHECKS = known()


def make_script(arguments: dict[str, Any], directory: str) -> bytes | None:
    """The script that prints the report. None for invalid arguments, which the module explains."""
    validation = ArgumentSpecValidator(report_options.ARGUMENTS).validate(arguments)
    arguments = validation.validated_parameters
    # Only the node can expand ~ and $NAME in a path.
    if validation.error_messages or re.search('[~$]', json.dumps(arguments['questions'])):
        return None
    try:
        checks = {
            name: report_options.validate(CHECKS[name], options)
            for name, options in report_options.by_check(arguments).items()
        }
    except (CheckError, KeyError, AttributeError):
        return None
    source = Path(report.__file__)
    root = source.parents[1]
    paths = [*root.glob('_health/**/[!.]*.py'), *root.glob('_store/[!.]*.py')]
    values = {str(value) for command in arguments['commands'] for value in (command['environment'] or {}).values()}
    request = {
        **{name: arguments[name] for name in ('round', 'deadline', 'placement')},
        'checks': checks,
        'directory': directory,
        'digests': {path.relative_to(root).as_posix(): report.digest(path) for path in paths},
        'secrets': sorted(values - {''}, key=len, reverse=True),
    }
    return source.read_bytes() + f'print_installed_report({json.dumps(request)!r})\n'.encode()


class ActionModule(NormalAction):
    """See the documentation of the module."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return the node's report."""
        return self._run_installed_checks() or dict(super().run(tmp, task_vars))

    def _run_installed_checks(self) -> dict[str, Any] | None:
        if self._task.async_val or any(self._task.environment or ()) or not self._connection.is_pipelining_enabled():
            return None
        script = make_script(plain(self._task.args), INSTALLED)
        if script is None:
            return None
        result = self._low_level_execute_command(COMMAND, in_data=script)
        found = re.search(f'{report.MARKER}(.*)', result['stdout'])
        return {'changed': False, **json.loads(found[1])} if found and result['rc'] == 0 else None
