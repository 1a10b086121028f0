#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare or record the checksums of a node's configuration."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: node_configuration
short_description: Compare or record the checksums of a node's configuration
version_added: 1.0.0
description:
  - A node records one checksum for each role that C(site.yml) has applied to it, and one for the plays of C(site.yml).
  - A role's checksum covers its files, the plugins and node programs that it uses, and the values of its inputs.
  - A missing or unreadable record, or that of a release before 1.0.0, makes everything outdated.
notes:
  - Internal. It needs the variables of this collection's playbooks and, on a mail server, the stored placement.
options:
  state:
    description:
      - V(query) compares all roles and changes nothing. The others concern the roles that the tags of the run select.
      - V(started) deletes checksums that differ, so that a failed run leaves these roles outdated for any inventory.
      - V(finished) records the checksums.
    type: str
    choices: [query, started, finished]
    default: query
  checksums:
    description: Checksums by role. The action plugin calculates them.
    type: dict
  complete:
    description: Whether O(checksums) has all roles of the node, so that others are dropped. The action plugin sets it.
    type: bool
  path:
    description: The record. Nothing is recorded before a role has created its directory.
    type: path
    default: /etc/ha-mail/configuration
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  platform:
    platforms: posix
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
'''

EXAMPLES = r'''
- name: Find out whether site.yml has anything to apply
  mail.ha.node_configuration:
  register: configuration
'''

RETURN = r'''
outdated:
  description: The roles whose checksum differed before this task, and C(site.yml) for the plays.
  returned: success
  type: list
  elements: str
  sample: [postfix]
'''

import pathlib

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._operations import node_record


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        supports_check_mode=True,
        argument_spec={
            'state': {'type': 'str', 'choices': ['query', 'started', 'finished'], 'default': 'query'},
            'checksums': {'type': 'dict'},
            'complete': {'type': 'bool'},
            'path': {'type': 'path', 'default': '/etc/ha-mail/configuration'},
        },
    )
    path = pathlib.Path(module.params['path'])
    try:
        before = node_record.read(path)
    except (OSError, ValueError):
        before = {}
    wanted = {**({} if module.params['complete'] else before), **module.params['checksums']}
    outdated = sorted(name for name in {*before, *wanted} if before.get(name) != wanted.get(name))
    current = {name: checksum for name, checksum in before.items() if name not in outdated}
    after = {'query': before, 'started': current, 'finished': wanted}[module.params['state']]
    if after == before or not (module.check_mode or path.parent.is_dir()):
        module.exit_json(changed=False, outdated=outdated)
    if not module.check_mode:
        try:
            node_record.write(path, after, 0o600)
        except OSError as error:
            module.fail_json(
                msg=f'Cannot write {path} ({error.strerror}), expected root and a writable disk with '
                'free space. Fix that and run the playbook again.'
            )
    module.exit_json(changed=True, outdated=outdated, diff={'before': before, 'after': after})


if __name__ == '__main__':
    main()
