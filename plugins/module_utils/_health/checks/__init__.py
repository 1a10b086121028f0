# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The health checks, one file each. ../model.py has the types, and the path from a result to the verdict.

If the exit code or output of a command is enough, write no check: add it to ``commands`` in ``__ROLE_registers``
(playbooks/group_vars/all/wiring/ROLE.yml). Otherwise:

1. Add NAME.py here (haproxy.py is a short example), with
   - ``ARGUMENTS``, the argument_spec of its options, and optionally ``RULES``, other keywords of AnsibleModule;
   - ``answer(options: CheckOptions) -> CheckResult``, which may raise CheckError. Any message in the result's
     ``problems`` makes the cluster degraded. Checks run in threads: start programs with asking.run;
   - ``ANSWER``, a key that the result has only if the check could run;
   - ``line(results: dict[str, CheckResult]) -> str``, its line of evidence, from the results by host;
   - ``PLACE``, a number that orders the checks.
2. Import it in modules/node_report_info.py, because Ansible sends a node only what is imported by name.
3. Add ``checks: {NAME: {OPTIONS}}`` to ``__ROLE_registers``.
"""

from __future__ import annotations

import functools
import importlib
import pkgutil


class CheckError(Exception):
    """There is no answer; the text says why, and what to do."""


@functools.cache
def known():
    """{name: check} of all files here, in the order of the page. For the control node, and loaded when it is asked for: few playbooks need it."""
    found = {entry.name: importlib.import_module('%s.%s' % (__name__, entry.name)) for entry in pkgutil.iter_modules(__path__)}
    return dict(sorted(found.items(), key=lambda item: item[1].PLACE))


def end(module, check):
    """End ``module`` (AnsibleModule) with what ``check`` finds, or fail with why it has no answer."""
    try:
        found = check.answer(module.params)
    except CheckError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, **found)


def counted(words):
    """['a', 'b', 'a'] -> 'a 2, b 1'."""
    return ', '.join('%s %d' % (word, words.count(word)) for word in dict.fromkeys(words))
