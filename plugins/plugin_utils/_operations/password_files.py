# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tells a deliberate password reset from an incomplete or outdated copy of the generated passwords.

The file ``.applied`` beside them has, for each file, digests of the passwords that this copy has seen in the
directory, and the fingerprint of the directory's last hash. Without that evidence no existing password is replaced.
"""

from __future__ import annotations

import collections
import dataclasses
import hashlib
import json
import os
import pathlib
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.mail.ha.plugins.plugin_utils import secret_files

RECORD = '.applied'
PASSWORD_LENGTH = 24
SHOWN_ADDRESSES = 20
_REMEDY = (
    'Get the current files from the administrator who last ran mail.ha.accounts, or from a backup. To give an account '
    'a new password instead, run mail.ha.accounts with -e reset_password=ADDRESS.'
)
MISSING = 'Found no password file in {folder} for {names}, expected one, because the account exists. ' + _REMEDY
OUTDATED = 'Found an outdated password file in {folder} for {names}, expected the password last set. ' + _REMEDY
UNLISTED = (
    'reset_password: found {names}, expected accounts of mail_accounts without password and password_hash. '
    'List the account, or change its password there.'
)
FROM_LDAP = 'reset_password: found {names}, expected no account from LDAP. Change its password in LDAP.'
NOT_KEPT = (
    'Found a password reset for {names}, expected none while mail_secrets_make is false, as in AWX: the new password '
    'would be lost. Run mail.ha.accounts from the command line, or give the account a password in the inventory.'
)

# Returns the result of password_sources.compare for each entry.
Compare = Callable[[list[dict[str, Any]]], list[Any]]


@dataclasses.dataclass
class Plan:
    """What a run does to the password files."""

    new: list[str] = dataclasses.field(default_factory=list)
    exempt: list[str] = dataclasses.field(default_factory=list)
    # {address: the name of the file that the new one replaces}
    resets: dict[str, str] = dataclasses.field(default_factory=dict)
    # {message: addresses}
    refused: dict[str, list[str]] = dataclasses.field(default_factory=lambda: collections.defaultdict(list))

    def refusal(self, folder: pathlib.Path) -> str:
        """Why the run must stop; empty if it may continue."""
        lines = []
        for message, names in self.refused.items():
            more = f' and {len(names) - SHOWN_ADDRESSES} more' if len(names) > SHOWN_ADDRESSES else ''
            lines.append(message.format(folder=folder, names=', '.join(names[:SHOWN_ADDRESSES]) + more))
        return '\n'.join([*lines, 'Nothing was changed.']) if lines else ''


def _digest(password: str) -> str:
    return hashlib.sha256(password.encode()).hexdigest()[:16]


class PasswordFiles:
    """The folder ``accounts`` of the secrets."""

    def __init__(self, folder: pathlib.Path, *, encrypted: bool) -> None:
        self._folder, self._encrypted = folder, encrypted
        try:
            self._saved: dict[str, Any] = dict(json.loads(self._read(RECORD) or '{}'))
        except (ValueError, TypeError):
            raise AnsibleError(
                f"'{folder / RECORD}' is damaged, expected JSON; delete it, and mail.ha.accounts writes it again."
            ) from None
        self._record = dict(self._saved)

    def plan(self, accounts: list[dict[str, Any]], requested: set[str], compare: Compare) -> Plan:
        """Decide about each account; writes nothing.

        :param accounts: ``[{address, renamed_from}]`` of those without a password in the inventory
        :param requested: the addresses for which the administrator asks for a reset
        """
        plan, unverified = Plan(), []
        if unlisted := requested - {entry['address'] for entry in accounts}:
            plan.refused[UNLISTED] = sorted(unlisted)
        for entry, stored in zip(accounts, compare(accounts), strict=True):
            address = entry['address']
            # Until a rename is done, the file and the record may have either name.
            names = [address] if stored and not stored['awaits_rename'] else [address, entry.get('renamed_from')]
            name = next((one for one in names if one and (self._folder / one).exists()), address)
            seen = next((self._saved[one] for one in names if one in self._saved), None)
            password = None if address in requested else self._read(name)
            if not stored:
                plan.new += [] if (self._folder / name).exists() else [address]
            elif address in requested and stored['is_from_ldap']:
                plan.refused[FROM_LDAP].append(address)
            elif address in requested or (password is None and seen and stored['is_resettable']):
                plan.resets[address] = name
            elif password is None:
                (plan.exempt if stored['is_external'] else plan.refused[MISSING]).append(address)
            elif not seen or (seen['hash'], seen['passwords'][-1]) != (stored['fingerprint'], _digest(password)):
                unverified.append(({**entry, 'password': password}, name, seen['passwords'] if seen else []))
        if outdated := self._verify(unverified, compare):
            plan.refused[OUTDATED] = outdated
        return plan

    def _verify(self, unverified: list[tuple[dict[str, Any], str, list[str]]], compare: Compare) -> list[str]:
        """Record the files that match, and return the outdated ones. Slow, so only for what has changed."""
        outdated = []
        for (entry, name, history), stored in zip(unverified, compare([one[0] for one in unverified]), strict=True):
            digest = _digest(entry['password'])
            if stored and stored['matches']:
                earlier = [one for one in history if one != digest]
                self._record[name] = {'hash': stored['fingerprint'], 'passwords': [*earlier, digest]}
            elif not history or digest in history:
                outdated.append(entry['address'])
        return outdated

    def save_record(self, removed: Iterable[str]) -> None:
        """Store what :meth:`plan` has verified."""
        for address in removed:
            self._record.pop(address, None)
        if self._record != self._saved:
            # The digest of a weak password needs the same protection as the password.
            is_vaulted = any(secret_files.is_encrypted_file(str(self._folder / name)) for name in self._record)
            self._replace(RECORD, json.dumps(self._record, sort_keys=True), encrypted=self._encrypted or is_vaulted)

    def generate(self, resets: Mapping[str, str]) -> None:
        """Write the new passwords of :attr:`Plan.resets`."""
        for name in resets.values():
            encrypted = self._encrypted or secret_files.is_encrypted_file(str(self._folder / name))
            self._replace(name, secret_files.new_password(PASSWORD_LENGTH), encrypted=encrypted)

    def _read(self, name: str) -> str | None:
        path = self._folder / name
        return secret_files.read(str(path)) if os.path.lexists(path) else None

    def _replace(self, name: str, text: str, *, encrypted: bool) -> None:
        temporary = self._folder / f'.new-{os.urandom(8).hex()}'
        secret_files.store(str(temporary), text, encrypted=encrypted)
        temporary.replace(self._folder / name)
