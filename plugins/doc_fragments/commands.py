# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The option of modules that run commands to check a node."""

from __future__ import annotations


class ModuleDocFragment:
    """See module_utils/_health/checks/node.py."""

    DOCUMENTATION = r"""
options:
  commands:
    description: The commands.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the check, for messages.
        type: str
        required: true
      argv:
        description: The command and its arguments; no shell is involved.
        type: list
        elements: str
        required: true
      expected:
        description: Required output, without spaces around it. If it is not given, exit code 0 is enough.
        type: str
      remedy:
        description: Sentence that says what to do if the check fails.
        type: str
        default: ''
      environment:
        description: Variables that are added to the environment. They are not shown, so secrets can be passed here.
        type: dict
        default: {}
"""
