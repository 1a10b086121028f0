#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check or record which release configured a node."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: node_release
short_description: Check or record which release configured a node
version_added: 1.0.0
description:
  - A node records the version of the release that last configured it, and the number of that release's data format.
  - A release may follow any other whose format is not higher. A node without a record is new, or older than 1.0.0.
options:
  record:
    description:
      - V(false) only reads, and reports an obstacle in RV(refusal).
      - V(true) writes the record, and fails instead if the present one has a higher format or cannot be read.
    type: bool
    default: false
  version:
    description: Version of this release. The action plugin fills in that of the collection.
    type: str
  path:
    description: The record. It is outside C(/etc/ha-mail), whose absence marks a new machine.
    type: path
    default: /etc/ha-mail-release
  secrets:
    description:
      - V(report) compares the secrets that the node uses with those of the run, and creates none. It needs the
        variables of the collection's playbooks.
      - V(require) also fails, before anything is recorded, if one is missing or different.
    type: str
    choices: [ignore, report, require]
    default: ignore
  fingerprints:
    description: Internal. With it the action plugin asks for fingerprints of the node's secrets.
    type: dict
    suboptions:
      key:
        description: HMAC key for this call.
        type: str
        required: true
      groups:
        description: The node's groups.
        type: list
        elements: str
        required: true
      root:
        description: Root of the node's file system.
        type: path
        required: true
author:
  - ha-mail (@ha-mail)
attributes:
  diff_mode:
    support: full
  platform:
    support: N/A
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Record this release before the first change
  mail.ha.node_release:
    record: true
'''

RETURN = r'''
found:
  description: The record before this task. Empty if there was none, or if it could not be read.
  returned: success
  type: dict
  sample: {version: 1.0.0, format: 3}
refusal:
  description: Why this release must not change the cluster, with the remedy. Empty if it may.
  returned: success
  type: str
  sample: ''
secrets:
  description: For each secret in use, V(same), V(replaced), V(missing), V(different), V(outdated) or V(unreadable).
  returned: unless O(secrets=ignore)
  type: dict
  sample: {ca/ca.key: same, backup_archive: missing}
'''

import pathlib

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._operations import installed_secrets, node_record, release


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        supports_check_mode=True,
        argument_spec={
            'record': {'type': 'bool', 'default': False},
            'version': {'type': 'str'},
            'path': {'type': 'path', 'default': '/etc/ha-mail-release'},
            'secrets': {'choices': ['ignore', 'report', 'require'], 'default': 'ignore', 'no_log': False},
            'fingerprints': {
                'type': 'dict',
                'options': {
                    'key': {'type': 'str', 'required': True, 'no_log': True},
                    'groups': {'type': 'list', 'elements': 'str', 'required': True},
                    'root': {'type': 'path', 'required': True},
                },
            },
        },
    )
    path, version = pathlib.Path(module.params['path']), module.params['version']
    found, refusal = release.inspect(path, version)
    if request := module.params['fingerprints']:
        fingerprints = installed_secrets.read(pathlib.Path(request['root']), request['groups'], request['key'])
        module.exit_json(changed=False, found=found, refusal=refusal, fingerprints=fingerprints)
    wanted = {'version': version, 'format': release.FORMAT}
    if not module.params['record'] or found == wanted:
        module.exit_json(changed=False, found=found, refusal=refusal)
    if refusal:
        module.fail_json(msg=f'This node was not changed: {refusal}')
    if not module.check_mode:
        try:
            node_record.write(path, wanted, 0o644)
        except OSError as error:
            module.fail_json(
                msg=f'Cannot write {path} ({error.strerror}), expected root and a writable disk with '
                'free space. Fix that and run the playbook again.'
            )
    module.exit_json(changed=True, found=found, refusal='', diff={'before': found, 'after': wanted})


if __name__ == '__main__':
    main()
