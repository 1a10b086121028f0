#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: mail_directory
short_description: Manage many domains, accounts and aliases of the directory at once
version_added: 0.1.0
description:
  - Creates, changes and removes all listed domains, accounts and aliases in one transaction, so either all changes are made or none.
  - >-
    Each entry is a complete description, as in an inventory: settings that it leaves out get their defaults. Only the seat and the password of
    an existing account are kept, and imported settings until an entry names them.
  - Objects that are not listed are left alone.
options:
  domains:
    description: Domains.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: The domain.
        type: str
        required: true
      catch_all:
        description: Address that receives the mail of all unknown addresses; none unless given.
        type: str
      alias_of:
        description: Another domain, whose accounts and aliases also get their mail under this one; none unless given.
        type: str
        version_added: 1.4.0
      enabled:
        description: Whether mail is accepted and logins are allowed; true unless given.
        type: bool
      state:
        description: Whether the domain exists.
        type: str
        default: present
        choices: [present, absent]
  accounts:
    description: Accounts.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: Address and login name.
        type: str
        required: true
      password:
        description: The password in clear.
        type: str
      password_hash:
        description: The password as Dovecot stores it.
        type: str
      password_sources:
        description:
          - Internal, for restores. The hashes that the administrator and an import gave last.
          - With it, O(accounts[].password_hash) is written as it is.
        type: dict
        version_added: 1.2.0
      quota:
        description: Size of the mailbox; C(1GB) unless given, C(0) for no limit.
        type: str
      seat:
        description: The seat; chosen for a new account, kept for an existing one.
        type: str
      forward:
        description: Addresses, here or elsewhere, to which its mail is sent on; none unless given.
        type: list
        elements: str
      keep:
        description: Whether mail that is sent on stays in the mailbox too; true unless given.
        type: bool
      send_as:
        description: Further addresses that the account may send as, besides its own and the aliases that lead to it; none unless given.
        type: list
        elements: str
      members:
        description: Other accounts that may open the mailbox over IMAP; none unless given.
        type: list
        elements: dict
        version_added: 1.4.0
        suboptions:
          address: {description: The member's account., type: str, required: true}
          rights: {description: What it may do in the mailbox., type: str, default: read, choices: [read, full]}
          send: {description: Whether it may send as the mailbox., type: bool, default: false}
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
      enabled:
        description: Whether the account receives mail and may log in; true unless given.
        type: bool
      state:
        description: Whether the account exists.
        type: str
        default: present
        choices: [present, absent]
  aliases:
    description: Aliases.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: The alias.
        type: str
        required: true
      destinations:
        description: Addresses to which its mail goes.
        type: list
        elements: str
      writers:
        description: Addresses and domains that may write to it, and V(members); everyone unless given.
        type: list
        elements: str
        version_added: 1.4.0
      members_send_as:
        description: Whether the accounts that get its mail may send as it; true unless given.
        type: bool
        version_added: 1.4.0
      enabled:
        description: Whether the alias takes mail; true unless given.
        type: bool
      state:
        description: Whether the alias exists.
        type: str
        default: present
        choices: [present, absent]
  pause:
    description:
      - Name of a pause (M(mail.ha.mail_pause)). Changes that disturb accounts (RV(disturbed)) are made only while these are paused under it.
      - With an empty text nothing is changed if there are such changes.
      - Without this option all is changed at once, and sessions are left alone.
    type: str
  replicated:
    description:
      - Whether the mail store is replicated. A new account can then get a removed mailbox only at that mailbox's seat.
    type: bool
    default: false
    version_added: 0.14.0
  partial:
    description:
      - Whether settings that an entry leaves out are kept, as in M(mail.ha.mail_account). Imported settings then stay
        marked as imported, even if an entry names them.
    type: bool
    default: false
    version_added: 1.3.0
  probes:
    description:
      - Internal, for role prober. Marks the accounts as probe accounts, which backups and restores leave out, and
        which are deleted with their seat. Fails if a user has one of the addresses.
    type: bool
    default: false
    version_added: 1.1.0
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
- name: Set all accounts of a site
  mail.ha.mail_directory:
    connection: {hosts: [mail1.example.net, mail2.example.net], password: "{{ directory_writer_password }}"}
    domains:
      - {name: example.org, catch_all: office@example.org}
    accounts:
      - {address: office@example.org, password: "{{ office_password }}"}
      - {address: former@example.org, state: absent}
    aliases:
      - {address: info@example.org, destinations: [office@example.org]}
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
disturbed:
  description: Accounts that nobody may use while the changes are made, because they are served elsewhere or by another name afterwards, or not at all.
  returned: always
  type: list
  elements: dict
  contains:
    address:
      description: Address before the change.
      type: str
      sample: anna@example.org
    mailbox:
      description: Its mailbox before the change, below the root of the mail store.
      type: str
      sample: example.org/anna
    new_mailbox:
      description: Its mailbox after the change.
      returned: if it gets another mailbox
      type: str
      sample: example.org/anna+2
    storage_seat:
      description: The seat whose holders store its mailbox after the change.
      returned: if it gets another seat or mailbox, and is disabled afterwards
      type: str
      sample: seat02
    new_address:
      description: Address after the change.
      type: str
      sample: anna@example.org
    seat:
      description: The seat that serves it afterwards, or null if nobody may log in.
      type: str
      sample: seat02
waiting:
  description: Names of the objects whose changes wait for a pause. They are not in RV(changes).
  returned: always
  type: list
  elements: str
  sample: []
counts:
  description: How many objects were created, updated (or renamed) and removed.
  returned: always
  type: dict
  sample: {created: 3, updated: 0, removed: 1}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, connection, directory, sharing, spelling


def main():
    """Run the module."""
    state = {'type': 'str', 'default': 'present', 'choices': ['present', 'absent']}
    module = AnsibleModule(
        argument_spec={
            'connection': connection.ARGUMENT,
            'domains': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {
                'name': {'type': 'str', 'required': True},
                'catch_all': {'type': 'str'},
                'alias_of': {'type': 'str'},
                'enabled': {'type': 'bool'},
                'state': state,
            }},
            'accounts': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {
                'address': {'type': 'str', 'required': True},
                'password': {'type': 'str', 'no_log': True},
                'password_hash': {'type': 'str', 'no_log': True},
                'password_sources': {'type': 'dict', 'no_log': True},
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
                'state': state,
            }},
            'aliases': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {
                'address': {'type': 'str', 'required': True},
                'destinations': {'type': 'list', 'elements': 'str'},
                'writers': {'type': 'list', 'elements': 'str'},
                'members_send_as': {'type': 'bool'},
                'enabled': {'type': 'bool'},
                'state': state,
            }},
            'pause': {'type': 'str'},
            'replicated': {'type': 'bool', 'default': False},
            'partial': {'type': 'bool', 'default': False},
            'probes': {'type': 'bool', 'default': False},
            'keep_mailbox': {'type': 'int', 'default': 30},
            **connection.PASSWORD_ARGUMENTS,
        },
        supports_check_mode=True,
    )
    wanted = {kind: spelling.canonical(module.params[kind]) for kind in directory.KINDS}
    repeated = addresses.check_repeated(wanted)
    if repeated:
        module.fail_json(msg='. '.join(repeated))
    if module.params['probes']:
        wanted = directory.as_probes(wanted)
    elif not module.params['partial']:
        wanted = directory.with_defaults(wanted)
    connection.run(module, wanted, pause=module.params['pause'], keep_mailbox=module.params['keep_mailbox'],
                   replicated=module.params['replicated'], **connection.password_settings(module.params))


if __name__ == '__main__':
    main()
