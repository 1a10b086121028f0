# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Secrets that are made once and kept in files on the control node."""

from __future__ import annotations

DOCUMENTATION = r"""
name: secret
author: ha-mail (@ha-mail)
version_added: 0.12.0
short_description: A secret that is made once and kept in a file on the control node
description:
  - Reads a secret from a file, which may be encrypted with ansible-vault. Creates the file if there is none.
  - It does not know whether a missing secret is in use. The playbooks check that first, with M(mail.ha.node_release).
  - In check mode nothing is written. A missing secret is replaced by a placeholder, which for a password is the same on all hosts.
  - The same applies to the collection's read-only playbooks, except C(mail.ha.show_dns).
  - A secret is one line of text, or a key or certificate in PEM form.
  - A new password consists of ASCII letters and digits. A new file has mode 0600, and directories that are made for it have mode 0700.
  - Several hosts and several runs may ask at once and get the same secret.
  - A file that is empty, damaged, or encrypted while its vault password is missing fails the task. The secret is never part of a message.
  - Files made by P(ansible.builtin.password#lookup) are read as well.
options:
  _terms:
    description: Paths of the files.
    type: list
    elements: path
    required: true
  length:
    description: Number of characters of a new password.
    type: int
    default: 32
  make:
    description: Whether a secret is made where there is none. Otherwise that is an error.
    type: bool
    default: true
    vars: [{name: mail_secrets_make}]
  optional:
    description: Whether a file that does not exist is left out of the result, instead of being made.
    type: bool
    default: false
    version_added: 1.4.0
  kind:
    description: What a new secret is, a password, an ECDSA P-256 key or an RSA 2048 key. Keys are in PEM form.
    type: str
    choices: [password, private_key, rsa_key]
    default: password
  encrypted:
    description:
      - Whether a new file is encrypted with the vault password of the run. Without a vault password that is an error.
      - Of several vault passwords the first is used, or the one that E(ANSIBLE_VAULT_ENCRYPT_IDENTITY) names.
    type: bool
    default: false
    vars: [{name: mail_secrets_encrypted}]
"""

EXAMPLES = r"""
- name: Show where a password comes from, not the password
  vars:
    directory_reader_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/directory_reader') }}"
  ansible.builtin.debug:
    msg: It has {{ directory_reader_password | length }} characters.
"""

RETURN = r"""
_raw:
  description: The secrets, one for each path.
  type: list
  elements: str
"""

import os

from ansible import context
from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ansible_collections.mail.ha.plugins.callback.screen import REPORTS
from ansible_collections.mail.ha.plugins.plugin_utils import secret_files
from ansible_collections.mail.ha.plugins.plugin_utils._startup import installation

KEY_GENERATORS = {'private_key': secret_files.new_private_key, 'rsa_key': secret_files.new_rsa_key}


def _only_reports() -> bool:
    """Whether all playbooks of the run only read. show-dns must save the keys that its records announce."""
    playbooks = context.CLIARGS['args'] if 'listtasks' in context.CLIARGS else []
    names = [installation.playbook_name(playbook) if installation.is_ours(playbook) else '' for playbook in playbooks]
    return bool(names) and all(name.startswith(REPORTS) and name != 'show-dns' for name in names)


class LookupModule(LookupBase):
    """The lookup; see DOCUMENTATION."""

    def run(self, terms: list[str], variables: dict | None = None, **kwargs: object) -> list[str]:
        """One secret for each path."""
        self.set_options(var_options=variables, direct=kwargs)
        check_mode = bool((variables or {}).get('ansible_check_mode'))
        paths = [self._loader.path_dwim(term) for term in terms]
        return [
            self._secret(path, check_mode) for path in paths if os.path.lexists(path) or not self.get_option('optional')
        ]

    def _secret(self, path: str, check_mode: bool) -> str:
        if os.path.lexists(path):
            return secret_files.read(path)
        if not self.get_option('make'):
            raise AnsibleError(
                f"There is no '{path}', expected a secret that an earlier run has made; "
                'run that playbook first (mail.ha.accounts for passwords of accounts), or restore the file from a backup.'
            )
        encrypted, length = self.get_option('encrypted'), self.get_option('length')
        new_key = KEY_GENERATORS.get(self.get_option('kind'))
        if check_mode or _only_reports():
            if encrypted:
                secret_files.encryption_password()  # fails where the real run would
            return new_key() if new_key else secret_files.placeholder(path, length)
        secret = new_key() if new_key else secret_files.new_password(length)
        try:
            secret_files.store(path, secret, encrypted=encrypted)
        except OSError as error:
            raise AnsibleError(
                f"'{path}' cannot be made: {error.strerror}, expected a directory to write to; "
                'correct mail_secrets_dir or its rights.'
            ) from None
        return secret_files.read(path)
