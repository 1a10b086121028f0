#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: mail_account_import
short_description: Import accounts and aliases from the files of another mail system
version_added: 1.2.0
description:
  - Reads CSV and xlsx lists, Dovecot passwd files, Postfix virtual maps, and tables of PostfixAdmin and mailcow, on the
    control node, and writes them to the directory in one transaction. If any row has an error, nothing is written.
  - Nothing is removed. A password that was changed since the last import stays, unless the file has a new one.
  - A new password closes no session. Reset a stolen one with C(mail.ha.accounts).
options:
  files:
    description: Files on the control node, with at most 500,000 rows together, and 200 MB each.
    type: list
    elements: path
  inventory:
    description:
      - The lists C(domains), C(accounts) and C(aliases) of the inventory.
      - Only addresses of these domains are imported, and what the inventory has is skipped.
    type: dict
  domain:
    description: Domain of the names that have none.
    type: str
  quota_unit:
    description: Unit of the quotas that have none, such as V(MB).
    type: str
  password_scheme:
    description: Dovecot's name for the scheme of the passwords that name none; V(PLAIN) if they are no hashes.
    type: str
  entries:
    description: Internal. What the action plugin has read.
    type: str
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Reports what would change, and changes nothing.
  diff_mode:
    details: Shows each object before and after. A password appears as C((changed)) only.
    support: full
extends_documentation_fragment:
  - mail.ha.connection
  - mail.ha.attributes
'''

EXAMPLES = r'''
- name: Import the tables of PostfixAdmin
  mail.ha.mail_account_import:
    connection: {hosts: [mail1.example.net], password: "{{ directory_writer_password }}"}
    files: [mailbox.csv, alias.csv]
    inventory: {domains: [{name: example.org}], accounts: [], aliases: []}
'''

RETURN = r'''
added:
  description: Names of the new domains, accounts and aliases.
  returned: success
  type: list
  elements: str
  sample: [anna@example.org]
updated:
  description: For each changed object, the keys that differ.
  returned: success
  type: dict
  sample: {ben@example.org: [password, quota_bytes]}
skipped_entries:
  description: For each address that was left alone, the reason.
  returned: success
  type: dict
  sample: {postmaster@example.org: the inventory has it}
weak:
  description: For each weak scheme, and for C(locked), the accounts that have it in the files.
  returned: success
  type: dict
  sample: {MD5-CRYPT: [anna@example.org]}
in_clear:
  description: The accounts whose value in the files was taken as a password in clear.
  returned: success
  type: list
  elements: str
  sample: [anna@example.org, ben@example.org]
shared:
  description: Those of RV(in_clear) that have the same password as another, which may be a placeholder.
  returned: success
  type: list
  elements: str
  sample: [anna@example.org, ben@example.org]
errors:
  description: All errors, with file, row and column.
  returned: failure
  type: list
  elements: str
  sample: ["users.csv row 7, column quota: found no size, expected one such as 500 MB or 1.5 GB."]
text:
  description: The same for people.
  returned: success
  type: str
  sample: "Added: 1"
'''

import base64
import json
import zlib
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._directory import (
    account_import,
    connection,
    directory,
    directory_moves,
)


def _import(module: AnsibleModule) -> dict[str, Any]:
    given, options = (
        json.loads(zlib.decompress(base64.b64decode(module.params['entries']))),
        module.params['connection'],
    )
    names = [entry['address'] for entry in given['accounts'] + given['aliases']]
    if any('password' in entry for entry in given['accounts']):
        # Before the lock, because it takes 10 ms for each password.
        with connection.connected(options) as link, link.cursor() as cursor:
            state = connection.read_state(cursor, names)
        account_import.hash_passwords(given['accounts'], state)
    with connection.connected(options) as link, link.cursor() as cursor:
        cursor.execute("SET idle_in_transaction_session_timeout = '10min'; SELECT to_regclass('mail.imports')")
        if cursor.fetchone()[0] is None:
            raise connection.DirectoryError(
                'the directory has the schema of an older release; run mail.ha.upgrade first'
            )
        if not module.check_mode:
            cursor.execute('SELECT pg_advisory_xact_lock(%s)', (connection.WRITER_LOCK,))
        state = connection.read_state(cursor, names)
        changes, errors, skipped = account_import.plan(state, given)
        if errors or given['has_errors']:
            return {'errors': list(filter(None, errors))}
        if changes and not module.check_mode:
            connection.apply(cursor, changes)
            connection.commit(link)
    if disturbed := [entry['address'] for entry in directory_moves.disturbed(state, changes)]:
        module.warn(f'{", ".join(disturbed[:20])}: disabled, but sessions that are open stay open')
    described = list(map(directory.describe, changes))
    return {
        'changed': bool(changes),
        'added': [change['name'] for change in described if not change['before']],
        'updated': {
            change['name']: sorted(
                key for key in {*before, *change['after']} if before.get(key) != change['after'].get(key)
            )
            for change in described
            if (before := change['before'])
        },
        'skipped_entries': skipped,
        **({'diff': directory.diff_of(changes)} if given['with_diff'] else {}),
    }


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'connection': connection.ARGUMENT,
            'files': {'type': 'list', 'elements': 'path'},
            'inventory': {'type': 'dict'},
            'domain': {'type': 'str'},
            'quota_unit': {'type': 'str'},
            'password_scheme': {'type': 'str', 'no_log': False},
            'entries': {'type': 'str', 'no_log': True},
        },
        supports_check_mode=True,
    )
    module.exit_json(**connection.result_of(module, lambda: _import(module)))


if __name__ == '__main__':
    main()
