#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""List and acknowledge the sessions that still have to be closed."""

from __future__ import annotations

DOCUMENTATION = r"""
module: mail_revocations
short_description: List and acknowledge the sessions that still have to be closed
version_added: 1.3.0
description:
  - A password reset, and disabling, removing or renaming an account, leave a revocation in the directory. It stays
    until every mail server has closed the account's sessions.
notes:
  - Internal. Use the playbook C(mail.ha.accounts).
options:
  nodes:
    description: All mail servers, of both sites.
    type: list
    elements: str
    required: true
  ids:
    description: The revocations to acknowledge.
    type: list
    elements: str
    default: []
  done_on:
    description: The mail servers that have carried them out.
    type: list
    elements: str
    default: []
attributes:
  check_mode:
    details: Reports what would change, and changes nothing.
extends_documentation_fragment:
  - mail.ha.connection
  - mail.ha.attributes
author: ha-mail (@ha-mail)
"""

EXAMPLES = r"""
- name: List the pending revocations
  mail.ha.mail_revocations:
    connection: {hosts: [mail1.example.net], password: "{{ directory_writer_password }}"}
    nodes: [mail1, mail2, mail3]
"""

RETURN = r"""
pending:
  description: The remaining revocations, each with the nodes that still have to act.
  returned: success
  type: list
  elements: dict
  sample:
    - {id: 0b1f6c1e-5a0c-4f55-9d0e-6f3f1c2a7b90, address: anna@example.org, mailbox: example.org/anna, nodes: [mail3]}
position:
  description: A WAL position at which a replica has all their account changes.
  returned: if a revocation is pending
  type: str
  sample: 0/3000148
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._directory import connection, revocations


def _run(module: AnsibleModule) -> dict[str, Any]:
    ids, done_on, nodes = (module.params[key] for key in ('ids', 'done_on', 'nodes'))
    with connection.connected(module.params['connection']) as link, link.cursor() as cursor:
        if not revocations.is_supported(cursor):
            return {'changed': False, 'pending': []}
        changed = bool(ids) and revocations.acknowledge(cursor, ids, done_on, nodes)
        if changed and not module.check_mode:
            connection.commit(link)
        pending = revocations.pending(cursor, nodes)
        return {'changed': changed, 'pending': pending, 'position': connection.position(cursor)}


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'connection': connection.ARGUMENT,
            'nodes': {'type': 'list', 'elements': 'str', 'required': True},
            'ids': {'type': 'list', 'elements': 'str', 'default': []},
            'done_on': {'type': 'list', 'elements': 'str', 'default': []},
        },
        supports_check_mode=True,
    )
    module.exit_json(**connection.result_of(module, lambda: _run(module)))


if __name__ == '__main__':
    main()
