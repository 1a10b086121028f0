# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the control node's secrets with those that one node uses. Nothing here creates a secret."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import hashlib
import hmac
import pathlib
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.mail.ha.plugins.filter.overlay import wireguard_keys
from ansible_collections.mail.ha.plugins.filter.public_keys import tlsa_digest
from ansible_collections.mail.ha.plugins.module_utils._operations.installed_secrets import fingerprint
from ansible_collections.mail.ha.plugins.plugin_utils import secret_files
from ansible_collections.mail.ha.plugins.plugin_utils._operations.secret_verdict import (
    DIFFERENT,
    MISSING,
    OUTDATED,
    SAME,
    UNREADABLE,
)

# ansible-core requires the library, but ansible-test imports every plugin without it.
with contextlib.suppress(ImportError):
    from cryptography import x509
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

# File in mail_secrets_dir, and the variable that reads it unless the site sets that variable.
VARIABLES = {
    'acme/account.key': 'acme_account_key',
    'archive': 'archive_secret',
    'backup_archive': 'backup_archive_key',
    'directory_reader': 'directory_reader_password',
    'directory_writer': 'directory_writer_password',
    'dovecot_backup': 'dovecot_backup_password',
    'login_guard': 'dovecot_guard_secret',
    'monitoring': 'monitoring_password',
    'overlay': 'overlay_secret',
    'patroni_api': 'postgresql_patroni_api_password',
    'postgresql_replication': 'postgresql_replication_password',
    'postgresql_rewind': 'postgresql_rewind_password',
    'postgresql_superuser': 'postgresql_superuser_password',
    'prober': 'prober_password',
    'valkey_admin': 'valkey_admin_password',
    'valkey_backup': 'valkey_backup_password',
    'valkey_client': 'valkey_client_password',
    'webmail': 'webmail_secret',
}


def _read(path: pathlib.Path) -> str | None:
    try:
        return secret_files.read(str(path))
    except AnsibleError:
        return None


def _unusable(path: pathlib.Path) -> str:
    return UNREADABLE if path.exists() else MISSING


@dataclasses.dataclass
class Comparison:
    """``variable`` gives a variable of the node: empty if its feature is off, None if it cannot be evaluated."""

    node: str
    key: str
    variable: Callable[[str], Any]

    def states(self, installed: Mapping[str, Any]) -> dict[str, str]:
        """The state of each secret that the node has (``installed_secrets.read``) and the inventory still uses."""
        states = self._authority(installed['ca'])
        for entry in installed['single']:
            name = entry['name']
            # One form is enough: after ALTER ROLE the database has the new password, and Patroni still the old one.
            if states.get(name) != SAME and (secret := self.variable(VARIABLES[name])) != '':
                states[name] = self._state(name, secret, entry['fingerprint'], entry['form'])
        if installed.get('dkim'):
            states |= self._dkim(installed['dkim'])
        if installed.get('srs'):
            states |= self._srs(installed['srs'])
        if installed.get('tlsa') and self.variable('__acme_service'):
            number = self.variable('__acme_key_number')
            states |= self._numbered('acme/service-*.key', [number, number + 1], installed['tlsa'], 'tlsa')
        return states

    def _path(self, name: str, directory: str = 'mail_secrets_dir') -> pathlib.Path:
        return pathlib.Path(self.variable(directory), name).expanduser()

    def _state(self, name: str, secret: object, installed: str, form: str = 'plain') -> str:
        if secret is None:
            return _unusable(self._path(name))
        try:
            return SAME if fingerprint(self.key, self._derive(str(secret), form)) == installed else DIFFERENT
        except AnsibleError:
            return UNREADABLE

    def _derive(self, secret: str, form: str) -> str:
        if form.startswith('SCRAM-SHA-256$'):  # RFC 5802, section 3
            iterations, salt = form.partition('$')[2].split(':')
            salted = hashlib.pbkdf2_hmac('sha256', secret.encode(), base64.b64decode(salt), int(iterations))
            return base64.b64encode(hashlib.sha256(hmac.digest(salted, b'Client Key', 'sha256')).digest()).decode()
        if form == 'wireguard':
            return wireguard_keys(self.node, secret)['private']
        if form == 'sha256':
            return hashlib.sha256(secret.encode()).hexdigest()
        return tlsa_digest(secret) if form == 'tlsa' else secret

    def _authority(self, pem: str) -> dict[str, str]:
        """The first CA of a node signs. Until it has had the switch of a rotation, ours is its second."""
        try:
            certificates = x509.load_pem_x509_certificates(pem.encode())
        except ValueError:
            return {}
        is_switching = (self.variable('__rotation') or {}).get('ca') == 'switched'
        found = [self._states_against(trusted) for trusted in (certificates if is_switching else certificates[:1])]
        return next((states for states in found if states['ca/ca.key'] == SAME), found[0])

    def _states_against(self, trusted: x509.Certificate) -> dict[str, str]:
        key_file, certificate_file = (self._path(name, 'certificates_authority_dir') for name in ('ca.key', 'ca.crt'))
        try:
            key = load_pem_private_key((_read(key_file) or '').encode(), None)
            states = {'ca/ca.key': SAME if key.public_key() == trusted.public_key() else DIFFERENT}
        except (ValueError, TypeError):
            states = {'ca/ca.key': _unusable(key_file)}
        if not certificate_file.exists():  # which is how the CA is renewed
            return states
        try:
            ours = x509.load_pem_x509_certificate((_read(certificate_file) or '').encode())
        except ValueError:
            return states | {'ca/ca.crt': UNREADABLE}
        if (ours.public_key(), ours.subject) != (trusted.public_key(), trusted.subject):
            return states | {'ca/ca.crt': DIFFERENT}
        issued = 'not_valid_before_utc' if hasattr(ours, 'not_valid_before_utc') else 'not_valid_before'  # before 42
        return states | {'ca/ca.crt': OUTDATED if getattr(ours, issued) < getattr(trusted, issued) else SAME}

    def _dkim(self, installed: Mapping[str, str]) -> dict[str, str]:
        selectors, keys = self.variable('rspamd_dkim_selectors'), self.variable('rspamd_dkim_keys')
        if keys is None:  # a new selector has no file yet
            keys = [_read(self._path(f'dkim/{selector}')) for selector in selectors]
        return {
            f'dkim/{selector}': self._state(f'dkim/{selector}', key, installed[selector])
            for selector, key in zip(selectors, keys, strict=False)
            if selector in installed
        }

    def _srs(self, installed: Sequence[str]) -> dict[str, str]:
        numbers, given = self.variable('__postsrsd_generations'), self.variable('postsrsd_secrets')
        if given is None or given == [_read(self._path(f'srs/{number}')) for number in numbers]:
            return self._numbered('srs/*', numbers, installed, 'plain')
        # A site's own list is rotated by adding and removing entries.
        overlaps = any(fingerprint(self.key, secret) in installed for secret in given)
        return {'srs': SAME if overlaps else DIFFERENT} if given else {}

    def _numbered(self, pattern: str, wanted: Sequence[int], installed: Sequence[str], form: str) -> dict[str, str]:
        """Secrets that are rotated by raising a number. The node does not know its number, but any match reveals it."""
        prefix, suffix = pattern.split('*')
        directory = self._path('')
        texts = (
            str(path.relative_to(directory))[len(prefix) :].removesuffix(suffix) for path in directory.glob(pattern)
        )
        stored = {int(text): _read(directory / f'{prefix}{text}{suffix}') for text in texts if text.isdecimal()}

        def state(number: int, theirs: str) -> str:
            return self._state(f'{prefix}{number}{suffix}', stored.get(number), theirs, form)

        slots = list(zip(wanted, installed, strict=False))
        shifts = (number - slot for slot, theirs in slots for number in stored if state(number, theirs) == SAME)
        shift = min(shifts, key=abs, default=0)
        return {
            f'{prefix}{slot + shift}{suffix}': state(slot + shift, theirs)
            for slot, theirs in slots
            if slot + shift in wanted
        }
