# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the users' logins on an old server."""

from __future__ import annotations

DOCUMENTATION = r'''
name: import_logins
short_description: Read the users' passwords on an old server from a CSV or xlsx file
version_added: 1.2.0
author: ha-mail (@ha-mail)
description:
  - The file has the columns C(address) and C(password), and C(old login) if that differs from the usual one.
  - A CSV file may be encrypted with C(ansible-vault).
notes:
  - Internal. This lookup serves the playbooks of this collection.
options:
  _terms:
    description: The file on the control node.
    type: list
    elements: str
    required: true
'''

EXAMPLES = r'''
- name: Count the logins
  ansible.builtin.debug:
    msg: "{{ lookup('mail.ha.import_logins', 'passwords.csv') | length }}"
'''

RETURN = r'''
_raw:
  description: For each address, its C(password) and its C(login).
  type: list
  elements: dict
'''

import os
import pathlib
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ansible_collections.mail.ha.plugins.plugin_utils._account_import import formats


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[str], variables: Any = None, **_options: Any) -> list[dict[str, dict[str, str]]]:
        """:raises AnsibleError: with all errors of the file"""
        path = os.path.abspath(os.path.expanduser(terms[0]))
        if not os.path.isfile(path):
            raise AnsibleError(f'passwords: found no file {path}, expected one on the control node.')
        plain, result = self._loader.get_real_file(path), formats.Result()
        try:
            formats.read(os.path.basename(path), pathlib.Path(plain).read_bytes(), formats.Options(logins=True), result)
        finally:
            self._loader.cleanup_tmp_file(plain)
        logins = {one['address']: {key: one.get(key, '') for key in ('login', 'password')} for one in result.accounts}
        if result.errors or not any(any(one.values()) for one in logins.values()):
            raise AnsibleError('\n'.join(result.errors) or f'{path}: expected the columns address and password.')
        return [logins]
