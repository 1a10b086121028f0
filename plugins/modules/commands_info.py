#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Several questions to one node, all at the same time."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: commands_info
short_description: Run several check commands at the same time
version_added: 0.2.0
description:
  - Runs commands that change nothing, all at the same time and each with a time limit, and reports which of them failed.
  - A failed command is listed in RV(problems); the module itself does not fail.
options:
  timeout:
    description: Time limit of each command in seconds.
    type: float
    default: 15
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Runs the commands in check mode too, because they must not change anything.
  platform:
    details: Any with timeout(1).
extends_documentation_fragment:
  - mail.ha.commands
  - mail.ha.attributes
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Ask for the clock and the firewall
  mail.ha.commands_info:
    commands:
      - name: clock
        argv: [chronyc, -c, -n, tracking]
        remedy: Look at "journalctl -u chrony".
      - name: firewall
        argv: [/usr/local/lib/ha-mail/host-firewall, status]
        expected: active
  register: node
  failed_when: node.problems | length > 0
'''

RETURN = r'''
problems:
  description: One sentence for each command that failed; empty if none did.
  returned: always
  type: list
  elements: str
  sample: ["firewall: found \"pending\", expected \"active\"."]
results:
  description: The commands in the given order, with their result and the first 500 characters of their output.
  returned: always
  type: list
  elements: dict
  sample: [{"name": "firewall", "ok": true, "output": "active"}]
'''

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.mail.ha.plugins.module_utils._health.checks import end, node


def main():
    """Entry point."""
    module = AnsibleModule(argument_spec=node.ARGUMENTS, supports_check_mode=True)
    end(module, node)


if __name__ == '__main__':
    main()
