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
  - V(started) also compares the node with what M(mail.ha.deploy) has recorded, and returns the roles to apply.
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
  force:
    description: With V(started), returns all selected roles for applying. A tag of the run does that for its roles.
    type: bool
    default: false
    version_added: 1.4.0
  applied:
    description: With V(finished), the roles that the run has applied. The next run may skip them.
    type: list
    elements: str
    default: []
    version_added: 1.4.0
  inputs:
    description: With V(finished), RV(inputs) of the same run. A role whose inputs have changed since is applied again.
    type: dict
    default: {}
    version_added: 1.4.0
  roles:
    description: The roles that are on, off and forced, and the settings that all nodes must share. The action plugin sets it.
    type: dict
    version_added: 1.4.0
  records:
    description: The directory with the records of M(mail.ha.deploy).
    type: path
    default: /var/lib/ha-mail-deploy
    version_added: 1.4.0
  path:
    description: The record. Nothing is recorded before a role has created its directory.
    type: path
    default: /etc/ha-mail/configuration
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
enabled:
  description: The selected roles that the node has, in the order of C(site.yml).
  returned: with O(state=started)
  type: list
  elements: str
  sample: [base, postgresql, postfix]
apply:
  description: Those of RV(enabled) that have to be applied, each with one reason.
  returned: with O(state=started)
  type: dict
  sample: {postfix: /etc/postfix/main.cf differs in content}
reconfigured:
  description:
    - Those of RV(apply) whose settings or code are new, each with the changed settings that all nodes must share.
    - Null instead of that list if no earlier run of the role is recorded.
  returned: with O(state=started)
  type: dict
  sample: {postfix: [], dovecot: [ports]}
inputs:
  description: The checksum of each role's inputs. Empty for a new node, whose run may still create its secrets.
  returned: with O(state=started)
  type: dict
  sample: {postfix: 9f2c}
reconcile:
  description: Those of RV(enabled) that have tasks for a run that skips them.
  returned: with O(state=started)
  type: list
  elements: str
  sample: [postgresql]
remove:
  description: The roles that are off, and may still be installed.
  returned: with O(state=started)
  type: list
  elements: str
  sample: [clamav]
new:
  description: Whether the node has never been configured.
  returned: with O(state=started)
  type: bool
  sample: false
packages:
  description: The packages of RV(enabled).
  returned: for a new node
  type: list
  elements: str
  sample: [patroni, postfix]
before_packages:
  description: Those of RV(enabled) that have tasks which must precede their packages.
  returned: for a new node
  type: list
  elements: str
  sample: [postgresql]
'''

import pathlib
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._deploy import commands, drift, programs, record
from ansible_collections.mail.ha.plugins.module_utils._operations import node_record


def start(params: dict[str, Any], outdated: list[str], new: bool, writable: bool) -> dict[str, Any]:
    """Decide which roles to apply and to remove."""
    roles, directory = params['roles'], pathlib.Path(params['records'])
    known = {
        **dict.fromkeys(outdated, 'the node is new' if new else 'its settings or its code have changed'),
        **dict.fromkeys(roles['inputs'] if params['force'] else roles['forced'], 'forced'),
    }
    reasons = drift.find(directory, roles['inputs'], known)
    reconfigured = drift.reconfigured(directory, roles['inputs'], roles['shared']) if reasons else {}
    for role in reasons if writable else ():
        drift.begin(directory, role)
    for role in roles['inputs'].keys() - reasons.keys() if writable else ():
        drift.note_shared(directory, role, roles['shared'])
    # Releases before 1.4.0 kept no records.
    unknown = not new and (params['force'] or not params['complete'] or 'site.yml' in outdated)
    remove = [
        role
        for role in roles['off']
        if unknown or (not new and role in outdated) or (directory / f'{role}.json').exists()
    ]
    # Tags may postpone a removal. Its record makes a later run do it.
    for role in remove if writable and 'site.yml' in outdated else ():
        directory.mkdir(0o700, exist_ok=True)
        (directory / f'{role}.json').touch(0o600)
    inputs = {} if new else roles['inputs']
    return {'apply': reasons, 'reconfigured': reconfigured, 'remove': remove, 'new': new, 'inputs': inputs}


def finish(params: dict[str, Any]) -> None:
    """Let the next run skip what this one has done."""
    roles, directory = params['roles'], pathlib.Path(params['records'])
    for role in roles['inputs'].keys() & params['applied']:
        # A secret may have been replaced after its role has run.
        drift.complete(directory, role, params['inputs'].get(role, roles['inputs'][role]), roles['shared'])
    for role in roles['off'] if roles['untagged_run'] else ():
        (directory / f'{role}.json').unlink(missing_ok=True)


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        supports_check_mode=True,
        argument_spec={
            'state': {'type': 'str', 'choices': ['query', 'started', 'finished'], 'default': 'query'},
            'checksums': {'type': 'dict'},
            'complete': {'type': 'bool'},
            'force': {'type': 'bool', 'default': False},
            'applied': {'type': 'list', 'elements': 'str', 'default': []},
            'inputs': {'type': 'dict', 'default': {}},
            'roles': {'type': 'dict'},
            'records': {'type': 'path', 'default': str(record.DIRECTORY)},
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
    writable = not module.check_mode and path.parent.is_dir()
    result: dict[str, Any] = {'changed': after != before and (writable or module.check_mode), 'outdated': outdated}
    try:
        if module.params['state'] == 'started':
            result.update(start(module.params, outdated, not (before or programs.ROOT.exists()), writable))
        elif module.params['state'] == 'finished' and writable:
            finish(module.params)
        if result['changed']:
            result['diff'] = {'before': before, 'after': after}
            if writable:
                node_record.write(path, after, 0o600)
    except commands.DeployError as error:
        module.fail_json(msg=str(error))
    except OSError as error:
        module.fail_json(
            msg=f'Cannot write {path} or {module.params["records"]} ({error}), expected root and a writable disk with '
            'free space. Fix that and run the playbook again.'
        )
    module.exit_json(**result)


if __name__ == '__main__':
    main()
