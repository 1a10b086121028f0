#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: mail_account
short_description: Manage one mail account of the directory
version_added: 0.1.0
description:
  - Creates, changes or removes an account in the ha-mail directory.
  - A password is hashed again only if the present hash does not belong to it or is weaker than wanted.
  - Sessions stay open. After a password reset, the next run of C(mail.ha.accounts) closes them.
    If the inventory lists the account, put the new password there first, or that run may restore the old one.
options:
  address:
    description: Address of the account, which is also its login name. It is stored in lower case.
    type: str
    required: true
  password:
    description: The password in clear. A new account needs this or O(password_hash).
    type: str
  password_hash:
    description: The password as Dovecot stores it, C({SCHEME}hash).
    type: str
  quota:
    description:
      - Size of the mailbox, as in C(500MB) or C(1GB) (units are powers of 1024), or bytes; C(0) means no limit.
      - Default is C(1GB) for a new account; an existing one keeps its quota.
    type: str
  seat:
    description: The seat that serves the account. A new account gets the seat with the fewest accounts, an existing one keeps its own.
    type: str
  forward:
    description:
      - Addresses, here or elsewhere, to which the account's mail is sent on. An empty list ends that.
      - An existing account keeps them if they are not given.
    type: list
    elements: str
  keep:
    description: Whether mail that is sent on stays in the mailbox too. Default is true for a new account; an existing one keeps its state.
    type: bool
  send_as:
    description:
      - Further addresses that the account may send as. Its own address and the aliases that lead to it need no entry.
      - An existing account keeps them if they are not given.
    type: list
    elements: str
  renamed_from:
    description:
      - The address that the account had before. Mail, folders, filters and password stay.
      - Nothing is done where the account has its new address already.
    type: str
  keep_old_address:
    description: Whether the old address becomes an alias, with which its user can also go on logging in; true unless given.
    type: bool
  mailbox:
    description:
      - A removed mailbox that the account gets back; V(previous) is the last one that its address had. The one that it has is kept in its place.
      - A new account has an empty one unless this is given.
    type: str
  members:
    description: Other accounts that may open the mailbox over IMAP. An existing account keeps its list unless given.
    type: list
    elements: dict
    version_added: 1.4.0
    suboptions:
      address: {description: The member's account., type: str, required: true}
      rights: {description: What it may do in the mailbox., type: str, default: read, choices: [read, full]}
      send: {description: Whether it may send as the mailbox., type: bool, default: false}
  enabled:
    description: Whether the account receives mail and may log in. Default is true for a new account; an existing one keeps its state.
    type: bool
  state:
    description: Whether the account exists. Its mail is kept for O(keep_mailbox) days; who gets the address later has an empty mailbox.
    type: str
    default: present
    choices: [present, absent]
  replicated:
    description:
      - Whether the mail store is replicated. A new account can then get a removed mailbox only at that mailbox's seat.
    type: bool
    default: false
    version_added: 0.14.0
  keep_mailbox:
    description: Days for which the mailbox of a removed account is kept. It can be given back until then.
    type: int
    default: 30
  scheme:
    description:
      - Dovecot password scheme for passwords given in clear.
      - A present hash of a weaker scheme is replaced, one of a stronger scheme is kept.
    type: str
    default: ARGON2ID
    choices: [ARGON2ID, ARGON2I, BLF-CRYPT, SHA512-CRYPT, SHA256-CRYPT, PBKDF2, SSHA512, SSHA256]
  cost:
    description:
      - Cost of that scheme. Each value has a default.
      - A present hash with a lower cost is replaced.
    type: dict
    default: {}
    suboptions:
      memory:
        description: Argon2 only. Memory in KiB; 7168 unless given.
        type: int
      time:
        description: Argon2 only. Passes over the memory; 5 unless given.
        type: int
      parallelism:
        description: Argon2 only. Lanes; 1 unless given.
        type: int
      rounds:
        description: Rounds of the other schemes (BLF-CRYPT takes the logarithm, 8 unless given; the others 50000).
        type: int
  update_password:
    description: Whether an existing account gets the given password or hash (C(always)), or only a new one (C(on_create)).
    type: str
    default: always
    choices: [always, on_create]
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
- name: Create an account
  mail.ha.mail_account:
    connection: {hosts: [mail1.example.net, mail2.example.net], password: "{{ directory_writer_password }}"}
    address: anna@example.org
    password: "{{ anna_password }}"
    quota: 5GB

- name: Disable an account and keep its password and quota
  mail.ha.mail_account:
    connection: {hosts: [mail1.example.net, mail2.example.net], password: "{{ directory_writer_password }}"}
    address: ben@example.org
    enabled: false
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
      description: One of C(created), C(updated), C(renamed), C(removed).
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
  description: How many objects were created, updated (or renamed) and removed.
  returned: always
  type: dict
  sample: {created: 1, updated: 0, removed: 0}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, connection, sharing


def main():
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'connection': connection.ARGUMENT,
            'address': {'type': 'str', 'required': True},
            'password': {'type': 'str', 'no_log': True},
            'password_hash': {'type': 'str', 'no_log': True},
            'quota': {'type': 'str'},
            'seat': {'type': 'str'},
            'forward': {'type': 'list', 'elements': 'str'},
            'keep': {'type': 'bool'},
            'send_as': {'type': 'list', 'elements': 'str'},
            'members': sharing.MEMBERS_ARGUMENT,
            'renamed_from': {'type': 'str'},
            'keep_old_address': {'type': 'bool'},
            'mailbox': {'type': 'str'},
            'enabled': {'type': 'bool'},
            'state': {'type': 'str', 'default': 'present', 'choices': ['present', 'absent']},
            'replicated': {'type': 'bool', 'default': False},
            'keep_mailbox': {'type': 'int', 'default': 30},
            **connection.PASSWORD_ARGUMENTS,
        },
        mutually_exclusive=[('password', 'password_hash')],
        supports_check_mode=True,
    )
    entry = {key: module.params[key] for key in addresses.ACCOUNT_KEYS}
    connection.run(module, {'accounts': [entry]}, keep_mailbox=module.params['keep_mailbox'],
                   replicated=module.params['replicated'], **connection.password_settings(module.params))


if __name__ == '__main__':
    main()
