#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the directory with the mail stores, or restore the one that they belong to."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: mail_directory_identity
short_description: Compare the directory with the mail stores, or restore the one that they belong to
version_added: 1.3.0
description:
  - Runs on a database node, as the operating system user of the superuser.
  - Changes nothing without O(adopt) or O(dump), and never on a replica.
options:
  stores:
    description: By node, the stores that M(mail.ha.mail_store_identity) has returned; null if they could not be read.
    type: dict
    required: true
  holders:
    description: The nodes of each seat. Needed with O(adopt) and O(dump), as are the lists of all homes.
    type: dict
    default: {}
  adopt:
    description: Accept the stores with this identity, and register their mailboxes as removed ones that do not expire.
    type: str
    default: ''
  dump:
    description: An archive of pg_dump in Base64. It becomes the directory if that of the stores is lost.
    type: str
  socket_directory:
    description: Directory of PostgreSQL's UNIX socket.
    type: path
    default: /run/postgresql
  port:
    description: Port of PostgreSQL.
    type: int
    default: 5432
  timeout:
    description: Time limit of a query in seconds.
    type: int
    default: 60
author:
  - ha-mail (@ha-mail)
attributes:
  platform:
    support: N/A
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Compare the directory with a mail store
  mail.ha.mail_directory_identity:
    stores: {mail1: "{{ read.stores }}"}
  become: true
  become_user: postgres
'''

RETURN = r'''
identity:
  description: Of the directory before this task; empty if there was none.
  returned: success
  type: str
  sample: 20260228-100000-123456
leader:
  description: Whether this node is the leader.
  returned: success
  type: bool
  sample: true
lost:
  description: Whether the stores have mailboxes, and none of them belonged to this directory.
  returned: success
  type: bool
  sample: false
refusal:
  description: Why the directory must not be created, or used with these stores. Empty if it may.
  returned: success
  type: str
  sample: ''
retained:
  description: The mailboxes that were unknown to the directory, and are now registered as removed.
  returned: success
  type: list
  elements: str
  sample: [example.org/anna]
'''

import base64
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._directory import identity, reload


def run(params: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    """The module's result."""
    server = reload.Server(params['socket_directory'], params['port'], params['timeout'])
    leader, directory, stores = server.is_leader(), server.directory(), identity.stores_of(params['stores'])
    lost, refusal = identity.is_lost(directory, stores), identity.refusal(directory, stores, params['adopt'])
    unread = sorted(node for node, found in params['stores'].items() if found is None)
    if unread and not refusal and (lost or not directory.identity):
        refusal = (
            f'The mail store of {", ".join(unread)} could not be read, expected all before a new directory is set up: '
            'it may have the mailboxes of an earlier one. Start the node and mount its mail disk, or take it out of '
            'the inventory, and run mail.ha.site again.'
        )
    if in_doubt := unread and lost and directory.in_use:
        refusal = (
            f'The mail store of {", ".join(unread)} could not be read, and {stores[0]} does not belong to directory '
            f'{directory.identity}; expected all stores, to tell whether that disk or the directory is the wrong one. '
            'Start the node and mount its mail disk, or take it out of the inventory. If no store fits the directory, '
            'run "ansible-playbook mail.ha.restore -e what=directory".'
        )
    loads, retained = bool(leader and lost and params['dump'] and not in_doubt), []
    if loads and not check_mode:
        retained = server.load(base64.b64decode(params['dump']), stores, params['holders'])
    elif leader and directory.identity and not refusal:
        adopted = [store for store in stores if not directory.owns(store)]
        retained = [row['name'] for row in identity.unknown_homes(directory, adopted, params['holders'])]
        if retained and not check_mode:
            server.retain(adopted, params['holders'])
    return {
        'changed': loads or bool(retained),
        'identity': directory.identity,
        'leader': leader,
        'lost': lost,
        'refusal': '' if loads else refusal,
        'retained': retained,
    }


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        supports_check_mode=True,
        argument_spec={
            'stores': {'type': 'dict', 'required': True},
            'holders': {'type': 'dict', 'default': {}},
            'adopt': {'type': 'str', 'default': ''},
            'dump': {'type': 'str', 'no_log': True},
            'socket_directory': {'type': 'path', 'default': '/run/postgresql'},
            'port': {'type': 'int', 'default': 5432},
            'timeout': {'type': 'int', 'default': 60},
        },
    )
    try:
        module.exit_json(**run(module.params, module.check_mode))
    except reload.DatabaseError as error:
        module.fail_json(msg=f'{error}. Check "patronictl list" on a database node, and run the playbook again.')


if __name__ == '__main__':
    main()
