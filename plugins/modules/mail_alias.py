#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: mail_alias
short_description: Manage one mail alias of the directory
version_added: 0.1.0
description:
  - Creates, changes or removes an alias in the ha-mail directory.
  - Refuses an alias with the address of an account, a loop, and a destination that does not exist in the service's own domains.
options:
  address:
    description: The alias. It is stored in lower case.
    type: str
    required: true
  destinations:
    description: Addresses that get its mail, here or elsewhere. An existing alias keeps them if they are not given.
    type: list
    elements: str
  writers:
    description: Addresses and domains that may write to it, and V(members); V([]) for everyone. Kept unless given.
    type: list
    elements: str
    version_added: 1.4.0
  members_send_as:
    description: Whether the accounts that get its mail may send as it. True for a new alias; kept unless given.
    type: bool
    version_added: 1.4.0
  enabled:
    description:
      - Whether the alias takes mail; a disabled one refuses it. Default is true for a new alias; an existing one keeps its state.
    type: bool
  state:
    description: Whether the alias exists.
    type: str
    default: present
    choices: [present, absent]
attributes:
  check_mode:
    details: Reports what would change, and changes nothing.
  diff_mode:
    details: Shows each object before and after. A password appears as C((changed)) only, a hash never.
    support: full
extends_documentation_fragment:
  - mail.ha.connection
  - mail.ha.attributes
author: ha-mail (@ha-mail)
"""

EXAMPLES = r"""
- name: Deliver mail for info to two people
  mail.ha.mail_alias:
    connection: {hosts: [mail1.example.net, mail2.example.net], password: "{{ directory_writer_password }}"}
    address: info@example.org
    destinations: [anna@example.org, ben@example.org]
"""

RETURN = r"""
changes:
  description: What was changed, or would be in check mode. A new password appears as C((changed)).
  returned: always
  type: list
  elements: dict
  contains:
    kind:
      description: Kind of the object.
      type: str
      sample: account
    name:
      description: Name or address of the object.
      type: str
      sample: anna@example.org
    action:
      description: One of C(created), C(updated), C(removed).
      type: str
      sample: created
    before:
      description: The object as it was, or null.
      type: dict
      sample: null
    after:
      description: The object as it is now, or null. Quotas are in bytes.
      type: dict
      sample: {enabled: true, quota_bytes: 1073741824, seat: seat01, password: (changed)}
counts:
  description: How many objects were created, updated and removed.
  returned: always
  type: dict
  sample: {created: 1, updated: 0, removed: 0}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, connection


def main():
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'connection': connection.ARGUMENT,
            'address': {'type': 'str', 'required': True},
            'destinations': {'type': 'list', 'elements': 'str'},
            'writers': {'type': 'list', 'elements': 'str'},
            'members_send_as': {'type': 'bool'},
            'enabled': {'type': 'bool'},
            'state': {'type': 'str', 'default': 'present', 'choices': ['present', 'absent']},
        },
        supports_check_mode=True,
    )
    entry = {key: module.params[key] for key in addresses.ALIAS_KEYS}
    connection.run(module, {'aliases': [entry]})


if __name__ == '__main__':
    main()
