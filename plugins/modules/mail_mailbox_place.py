#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Say where mailboxes lie, while a site moves them from one mail store to another."""

from __future__ import annotations

DOCUMENTATION = r"""
module: mail_mailbox_place
short_description: Note that mailboxes have moved to another mail store
version_added: 0.14.0
description:
  - For C(playbooks/migrate-store.yml), which has copied the mailboxes before. Dovecot opens them at their new place from then on.
  - Accounts have to be paused (M(mail.ha.mail_pause)), so that nobody has their mailboxes open.
options:
  pause:
    description: Name of the pause.
    type: str
    required: true
  mailboxes:
    description: Names of the mailboxes below the root of the mail store. All of them are noted, or none.
    type: list
    elements: str
    required: true
  place:
    description: V(own) for the disks of two mailservers, V(shared) for the store that all of them share.
    type: str
    required: true
    choices: [own, shared]
attributes:
  check_mode:
    details: Reports what it would note, and changes nothing.
  diff_mode:
    details: RV(mailboxes) says it all.
extends_documentation_fragment:
  - mail.ha.connection
  - mail.ha.attributes
author: ha-mail (@ha-mail)
"""

EXAMPLES = r"""
- name: Open Anna's mailbox on the disks of two mailservers from now on
  mail.ha.mail_mailbox_place:
    connection: {hosts: [mail1.example.net, mail2.example.net], password: "{{ directory_writer_password }}"}
    pause: migrate-store.yml of 3 May
    mailboxes: [example.org/anna]
    place: own
"""

RETURN = r"""
mailboxes:
  description: The mailboxes that were noted.
  returned: always
  type: list
  elements: str
  sample: [example.org/anna]
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._directory import connection, pausing


def note(params: dict, check_mode: bool) -> list[str]:
    """Note where they lie; the mailboxes.

    :raises DirectoryError: somebody may have one of them open, or no database takes it
    """

    def change(cursor: Any) -> set[str]:
        done = pausing.place(cursor, params['pause'], params['mailboxes'], params['place'] == 'own')
        missing = sorted(set(params['mailboxes']) - done)
        if missing:
            raise connection.DirectoryError(
                f"{', '.join(missing)}: not paused, or not for long enough any more, so nothing was changed; run this again"
            )
        return done

    return sorted(connection.write(params['connection'], check_mode, change))


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'connection': connection.ARGUMENT,
            'pause': {'type': 'str', 'required': True},
            'mailboxes': {'type': 'list', 'elements': 'str', 'required': True},
            'place': {'type': 'str', 'required': True, 'choices': ['own', 'shared']},
        },
        supports_check_mode=True,
    )
    mailboxes = connection.result_of(module, lambda: note(module.params, module.check_mode))
    module.exit_json(changed=bool(mailboxes), mailboxes=mailboxes)


if __name__ == '__main__':
    main()
