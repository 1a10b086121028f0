#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The database node's part of the action mail_password_files. No password hash leaves the node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: mail_password_files
short_description: Compare the files of generated passwords with the directory
version_added: 1.3.0
description:
  - Fails, before it writes anything, if a missing or outdated file would reset the password of an existing account.
  - Otherwise generates the passwords of deliberate resets, and records in C(.applied) which files match the directory.
    That record tells a deleted or edited file from one that this copy of the secrets never received.
notes:
  - Internal. Use the playbook C(mail.ha.accounts).
options:
  path:
    description: The folder of the password files, on the control node.
    type: path
  accounts:
    description: The accounts that have no password in the inventory.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: The address.
        type: str
        required: true
      renamed_from:
        description: Its previous address.
        type: str
      password:
        description: Set by the action. The content of its file.
        type: str
  reset:
    description: Addresses that get a new password, whatever their files hold.
    type: list
    elements: str
    default: []
  removed:
    description: Addresses to drop from the record.
    type: list
    elements: str
    default: []
  encrypted:
    description: Whether new files are encrypted with ansible-vault.
    type: bool
    default: false
  record_only:
    description: Only update the record, after the directory was written.
    type: bool
    default: false
attributes:
  check_mode:
    details: Fails where a real run would, and writes nothing.
extends_documentation_fragment:
  - mail.ha.connection
  - mail.ha.attributes
author: ha-mail (@ha-mail)
"""

EXAMPLES = r"""
- name: Compare the password files with the directory
  mail.ha.mail_password_files:
    connection: {hosts: [mail1.example.net], password: "{{ directory_writer_password }}"}
    path: "{{ mail_secrets_dir }}/accounts"
    accounts: [{address: anna@example.org}]
"""

RETURN = r"""
generated:
  description: The accounts that get a newly generated password in this run.
  returned: success
  type: list
  elements: str
  sample: [anna@example.org]
exempt:
  description: The accounts that keep their password and need no file, because they come from an import or from LDAP.
  returned: success
  type: list
  elements: str
  sample: []
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._directory import connection, password_sources


def _run(module: AnsibleModule) -> list[dict[str, Any] | None]:
    entries = module.params['accounts']
    names = [entry[key] for entry in entries for key in ('address', 'renamed_from') if entry[key]]
    with connection.connected(module.params['connection']) as link, link.cursor() as cursor:
        accounts = connection.read_state(cursor, names)['accounts']
    return [password_sources.compare(entry, accounts) for entry in entries]


def main() -> None:
    """Run the module."""
    account = {
        'address': {'type': 'str', 'required': True},
        'renamed_from': {'type': 'str'},
        'password': {'type': 'str', 'no_log': True},
    }
    module = AnsibleModule(
        argument_spec={
            'connection': connection.ARGUMENT,
            'path': {'type': 'path'},
            'accounts': {'type': 'list', 'elements': 'dict', 'default': [], 'options': account},
            'reset': {'type': 'list', 'elements': 'str', 'default': []},
            'removed': {'type': 'list', 'elements': 'str', 'default': []},
            'encrypted': {'type': 'bool', 'default': False},
            'record_only': {'type': 'bool', 'default': False},
        },
        supports_check_mode=True,
    )
    module.exit_json(changed=False, accounts=connection.result_of(module, lambda: _run(module)))


if __name__ == '__main__':
    main()
