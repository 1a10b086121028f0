#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep everybody out of some mailboxes while their accounts change."""

from __future__ import annotations

DOCUMENTATION = r"""
module: mail_pause
short_description: Keep everybody out of some mailboxes for a moment
version_added: 0.13.0
description:
  - While an account is paused, logins are told to try again and deliveries are put off (451). Mail for it is accepted, and users can send.
  - Sessions that are open stay so; C(/usr/local/lib/ha-mail/end-sessions) on every mailserver ends them.
  - A pause ends by itself after O(seconds).
options:
  name:
    description: Name of the pause. Whoever changes a paused account has to know it (O(mail.ha.mail_directory#module:pause)).
    type: str
    required: true
  accounts:
    description: Addresses of the accounts; all of them are paused, or none. Only with O(state=present).
    type: list
    elements: str
    default: []
  seconds:
    description: Length of the pause in seconds, from now on.
    type: int
    default: 120
  state:
    description: Whether there is a pause of that name. V(absent) ends it for all its accounts.
    type: str
    default: present
    choices: [present, absent]
attributes:
  check_mode:
    details: Reports whom it would pause, and changes nothing.
  diff_mode:
    details: RV(accounts) says it all.
extends_documentation_fragment:
  - mail.ha.connection
  - mail.ha.attributes
author: ha-mail (@ha-mail)
"""

EXAMPLES = r"""
- name: Keep everybody out of Anna's mailbox
  mail.ha.mail_pause:
    connection: {hosts: [mail1.example.net, mail2.example.net], password: "{{ directory_writer_password }}"}
    name: repair of 3 May
    accounts: [anna@example.org]

- name: Let her in again
  mail.ha.mail_pause:
    connection: {hosts: [mail1.example.net, mail2.example.net], password: "{{ directory_writer_password }}"}
    name: repair of 3 May
    state: absent
"""

RETURN = r"""
name:
  description: Name of the pause.
  returned: always
  type: str
  sample: repair of 3 May
accounts:
  description: Addresses of the accounts that are paused now, or of those that were until now.
  returned: always
  type: list
  elements: str
  sample: [anna@example.org]
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._directory import connection, pausing


def pause(params: dict, check_mode: bool) -> list[str]:
    """Begin or end a pause; the accounts that it is about.

    :raises DirectoryError: one of them cannot be paused, or no database takes it
    """

    def change(cursor: Any) -> set[str]:
        if params['state'] == 'absent':
            return pausing.end(cursor, params['name'])
        done = pausing.begin(cursor, params['name'], params['accounts'], params['seconds'])
        missing = sorted(set(params['accounts']) - done)
        if missing:
            raise connection.DirectoryError('; '.join(pausing.why_not(cursor, missing)))
        return done

    return sorted(connection.write(params['connection'], check_mode, change, wait=params['state'] == 'present'))


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'connection': connection.ARGUMENT,
            'name': {'type': 'str', 'required': True},
            'accounts': {'type': 'list', 'elements': 'str', 'default': []},
            'seconds': {'type': 'int', 'default': pausing.LENGTH},
            'state': {'type': 'str', 'default': 'present', 'choices': ['present', 'absent']},
        },
        supports_check_mode=True,
    )
    accounts = connection.result_of(module, lambda: pause(module.params, module.check_mode))
    # A pause leaves nothing behind, so none of it is a change of the cluster.
    module.exit_json(changed=False, name=module.params['name'], accounts=accounts)


if __name__ == '__main__':
    main()
