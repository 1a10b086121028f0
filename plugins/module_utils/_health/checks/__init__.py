# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a node can be asked, a module each: alone by the module of that name, all together by node_report_info.

A check is one file here, and the name of that file is its own. It has

- ``ARGUMENTS``, the argument_spec of its parameters, and perhaps ``RULES``, further keywords of AnsibleModule;
- ``answer(parameters)``, which returns what is found (dict) or raises CheckError. Answers come from threads side by side, so a check starts
  programs with asking.run and changes nothing of the process that it runs in;
- ``ANSWER``, the key that is found only where it could ask, so that nothing else counts as an answer;
- ``line(found)``, its line on the page, from {host: what was found there} of those that answered;
- ``PLACE``, a number: checks are asked and shown in the order of theirs.

A role registers it for its nodes (registers.py). Ansible sends a node only what a module imports by name, so node_report_info names it too.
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
