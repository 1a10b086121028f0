#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read or record which directory a node's mail stores belong to."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: mail_store_identity
short_description: Read or record which directory a node's mail stores belong to
version_added: 1.3.0
description:
  - A store names its directory in the file C(.directory). The node has a copy, by which its daemons notice another
    disk or another directory.
options:
  paths:
    description: The store, and during a migration its target.
    type: list
    elements: path
    required: true
  brick:
    description: A GlusterFS brick, which is read if the store shows no mailbox, because it may not be mounted yet.
    type: path
  list_homes:
    description: Also list the mailboxes of marked stores.
    type: bool
    default: false
  identity:
    description: Record this identity, which M(mail.ha.mail_directory_identity) has accepted for these stores.
    type: str
  record:
    description: The node's copy.
    type: path
    default: /etc/ha-mail/directory-id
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
- name: Read which directory the mail store belongs to
  mail.ha.mail_store_identity:
    paths: [/srv/mail]
'''

RETURN = r'''
stores:
  description: The stores that have mailboxes, before this task.
  returned: success
  type: list
  elements: dict
  sample: [{path: /srv/mail, identity: unmarked, homes: [example.org/anna], is_next: false}]
settled:
  description: Whether every store had mailboxes, and the same identity as the node's copy.
  returned: success
  type: bool
  sample: true
'''

import pathlib

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._directory.identity import UNMARKED
from ansible_collections.mail.ha.plugins.module_utils._store import directory_mark


def mark(paths: list[pathlib.Path], identity: str, check_mode: bool) -> dict[str, str]:
    """Write the files that differ, and return what they had."""
    before = {}
    for path in paths:
        if check_mode and not path.parent.exists():
            before[str(path)] = UNMARKED
            continue
        with directory_mark.access_to(path.parent):
            if (found := directory_mark.read(path)) != identity:
                before[str(path)] = found
                if not check_mode:
                    directory_mark.write(path, identity)
    return before


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        supports_check_mode=True,
        argument_spec={
            'paths': {'type': 'list', 'elements': 'path', 'required': True},
            'brick': {'type': 'path'},
            'list_homes': {'type': 'bool', 'default': False},
            'identity': {'type': 'str'},
            'record': {'type': 'path', 'default': '/etc/ha-mail/directory-id'},
        },
    )
    params, before = module.params, {}
    roots, record = [pathlib.Path(path) for path in params['paths']], pathlib.Path(params['record'])
    try:
        found = [directory_mark.inspect(root, params['list_homes']) for root in roots]
        if params['brick'] and not found[0]:
            found[0] = directory_mark.inspect(pathlib.Path(params['brick']), params['list_homes'])
        recorded = directory_mark.read(record)
        if params['identity']:
            files = [*(root / directory_mark.MARK for root in roots), record]
            before = mark(files, params['identity'], module.check_mode)
    except OSError as error:
        module.fail_json(msg=f'{error}; expected a mounted, writable mail store. Fix that and run the playbook again.')
    module.exit_json(
        changed=bool(before),
        stores=[{**store, 'is_next': number > 0} for number, store in enumerate(found) if store],
        settled=recorded != UNMARKED and all(store and store['identity'] == recorded for store in found),
        diff={'before': before, 'after': dict.fromkeys(before, params['identity'])},
    )


if __name__ == '__main__':
    main()
