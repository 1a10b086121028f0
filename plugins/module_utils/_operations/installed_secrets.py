# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fingerprints of the secrets that a node uses.

They come from the daemons' configuration and not from a record, so they also exist on nodes of earlier releases and
are right after an interrupted run. A file that is absent or damaged yields nothing: its role repairs it.
"""

from __future__ import annotations

import contextlib
import hmac
import json
import pathlib
import re
import subprocess
from collections.abc import Callable, Collection, Iterator
from typing import Any, NamedTuple

PSQL_TIMEOUT_SECONDS = 5
DATABASE_ROLES = {
    'postgres': 'postgresql_superuser',
    'replicator': 'postgresql_replication',
    'rewind': 'postgresql_rewind',
    'mail_reader': 'directory_reader',
    'mail_writer': 'directory_writer',
}
_DAMAGED = (OSError, ValueError, LookupError, TypeError)


class Source(NamedTuple):
    """Where the nodes of a group keep a secret. On other nodes the file is a leftover."""

    name: str  # in mail_secrets_dir
    group: str
    path: str  # below /etc
    extract: Callable[[str], object] = str
    form: str = 'plain'  # or how the stored value is derived from the secret


def _match(pattern: str) -> Callable[[str], str]:
    return lambda text: re.findall(pattern, text, re.MULTILINE)[0]


def _field(key: str) -> Callable[[str], object]:
    return lambda text: json.loads(text)[key]


def _patroni(user: str) -> Callable[[str], object]:
    return lambda text: json.loads(_match(rf'username: {user}\n +password: (.+)')(text))


SOURCES = (
    Source('overlay', 'all', 'ha-mail/overlay/wireguard.conf', _match('^PrivateKey = (.+)'), 'wireguard'),
    Source('acme/account.key', 'loadbalancers', 'ha-mail/acme.json', _field('account_key')),
    Source('acme/account.key', 'mailservers', 'ha-mail/acme.json', _field('account_key')),
    Source('patroni_api', 'databases', 'patroni/config.yml', _patroni('patroni')),
    Source('postgresql_superuser', 'databases', 'patroni/config.yml', _patroni('postgres')),
    Source('postgresql_replication', 'databases', 'patroni/config.yml', _patroni('replicator')),
    Source('postgresql_rewind', 'databases', 'patroni/config.yml', _patroni('rewind')),
    Source('directory_reader', 'mailservers', 'dovecot/directory.conf', _match('^ +password = "(.+)"$')),
    Source('dovecot_backup', 'mailservers', 'dovecot/backup.conf', _match('^doveadm_password = "(.+)"$')),
    Source('login_guard', 'mailservers', 'ha-mail/login-guard.key'),
    Source('valkey_admin', 'mailservers', 'ha-mail/valkey.conf', _match(r'^user default on #(\w+)'), 'sha256'),
    Source('valkey_client', 'mailservers', 'ha-mail/valkey.conf', _match(r'^user rspamd on #(\w+)'), 'sha256'),
    Source('valkey_backup', 'mailservers', 'ha-mail/valkey.conf', _match(r'^user backup on #(\w+)'), 'sha256'),
    Source('webmail', 'mailservers', 'ha-mail/webmail/pg_service.conf', _match('^password=(.+)')),
    Source('monitoring', 'monitors', 'ha-mail/monitoring/password'),
    Source('prober', 'monitors', 'ha-mail/prober.json', _field('password')),
    Source('directory_writer', 'backups', 'ha-mail/backup/pg_service.conf', _match('=mail_writer\npassword=(.+)')),
    Source('backup_archive', 'backups', 'ha-mail/backup/archive.key'),
    Source('archive', 'backups', 'ha-mail/archive/settings.json', _field('secret')),
)


def fingerprint(key: str, value: object) -> str:
    """Keyed, so that a verbose log does not permit guessing a weak password."""
    return hmac.new(key.encode(), str(value).strip().encode(), 'sha256').hexdigest()


def read(root: pathlib.Path, groups: Collection[str], key: str) -> dict[str, Any]:
    """What the node has of each kind of secret.

    - ``single``: ``[{name, form, fingerprint}]``; a name may occur in several forms
    - ``ca``: the CA certificate in PEM form
    - ``dkim``: ``{selector: fingerprint}``
    - ``srs``: fingerprints of the current, the next and the previous secret
    - ``tlsa``: fingerprints of the TLSA digests of the current and the next service key
    """

    def text(path: str) -> str:
        try:
            return (root / 'etc' / path).read_text(encoding='utf-8')
        except _DAMAGED:
            return ''

    single = list(_verifiers(root)) if 'databases' in groups and text('patroni/config.yml') else []
    for source in SOURCES:
        with contextlib.suppress(*_DAMAGED):
            if source.group in ('all', *groups) and (value := str(source.extract(text(source.path))).strip()):
                single.append((source.name, source.form, value))
    found: dict[str, Any] = {
        'ca': text('ha-mail/tls/ca.crt'),
        'single': [
            {'name': name, 'form': form, 'fingerprint': fingerprint(key, value)} for name, form, value in single
        ],
    }
    if 'mailservers' in groups:
        with contextlib.suppress(*_DAMAGED):
            dkim = json.loads('{' + text('ha-mail/rspamd/secrets.conf') + '}')['ha_mail_keys']
            pairs = zip(dkim['selectors'], dkim['private'], strict=False)
            found['dkim'] = {selector: fingerprint(key, pem) for selector, pem in pairs}
        # Debian's package writes a secret of its own, which stays if a run is interrupted before the role's unit exists.
        if text('systemd/system/postsrsd.service'):
            found['srs'] = [fingerprint(key, line) for line in text('postsrsd.secret').splitlines() if line]
        if text('ha-mail/tls/acme.key'):
            found['tlsa'] = [fingerprint(key, digest) for digest in text('ha-mail/tls/acme.tlsa').split()]
    return found


def _verifiers(root: pathlib.Path) -> Iterator[tuple[str, str, str]]:
    """Name, form and StoredKey (RFC 5803) of the passwords that the local PostgreSQL accepts, if it answers."""
    for socket in (root / 'run/postgresql').glob('.s.PGSQL.*[0-9]'):
        with contextlib.suppress(OSError, subprocess.SubprocessError):
            target = f'host={socket.parent} port={socket.suffix[1:]} user=postgres dbname=postgres'
            rows = subprocess.run(
                ['psql', '-XAtwc', 'SELECT rolname, rolpassword FROM pg_authid', target],
                user=socket.stat().st_uid,
                cwd='/',
                capture_output=True,
                text=True,
                timeout=PSQL_TIMEOUT_SECONDS,
                check=True,
            ).stdout
            for role, form, stored_key in re.findall(r'(?m)^(\w+)\|(SCRAM-SHA-256\$\d+:[^$]+)\$([^:]+):', rows):
                if role in DATABASE_ROLES:
                    yield DATABASE_ROLES[role], form, stored_key
