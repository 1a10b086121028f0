# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The options of node_report_info, for the module and its action."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.mail.ha.plugins.module_utils._health.checks import CheckError, node
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckOptions

ARGUMENTS = {
    'round': {'type': 'str', 'required': True},
    'checks': {'type': 'list', 'elements': 'str', 'required': True},
    'commands': node.ARGUMENTS['commands'],
    'questions': {'type': 'dict', 'required': True},
    'deadline': {'type': 'float', 'default': 25},
    'placement': {'type': 'bool', 'default': False},
}


def by_check(arguments: Mapping[str, Any]) -> dict[str, CheckOptions | None]:
    """The options of each requested check; None where the task gives none."""
    # The commands share the CPU with all other checks, below the daemons' priority. A busy node is not a broken one.
    timeout = max(node.ARGUMENTS['timeout']['default'], arguments['deadline'] * 2 / 3)
    options = dict(arguments['questions'], node={'commands': arguments['commands'], 'timeout': timeout})
    return {name: options.get(name) for name in arguments['checks']}


def validate(check: Any, options: CheckOptions | None) -> CheckOptions:
    """The options of a check with their defaults. Raises CheckError."""
    if options is None:
        raise CheckError('found no options for it in questions, expected those of its module.')
    result = ArgumentSpecValidator(check.ARGUMENTS, **getattr(check, 'RULES', {})).validate(options)
    if result.error_messages:
        raise CheckError('; '.join(result.error_messages))
    return dict(result.validated_parameters)
