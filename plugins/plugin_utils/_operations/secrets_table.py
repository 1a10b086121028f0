# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every secret of a site. mail.ha.rotate_secrets works from this table, and docs/secrets.md shows it."""

from __future__ import annotations

import dataclasses

# Nothing has changed yet; the nodes accept the next secret too; they use it; they refuse the old one.
PLANNED, PREPARED, SWITCHED, RETIRED, DONE = 'planned', 'prepared', 'switched', 'retired', 'done'
_AT_ONCE, _ANNOUNCED, _OVERLAPPING = (SWITCHED,), (PREPARED, SWITCHED), (PREPARED, SWITCHED, RETIRED)


@dataclasses.dataclass(frozen=True)
class Secret:
    """A row of the table."""

    name: str
    protects: str
    # The nodes that have it. The control node has them all, but for keys that are generated on a node.
    nodes: str
    # What happens during a rotation, and what stops working meanwhile.
    replacement: str
    # Those between PLANNED and DONE. mail.ha.site applies each.
    phases: tuple[str, ...] = _AT_ONCE
    # With which a site may set it instead, and a group whose hosts have that variable.
    variable: str = ''
    group: str = 'databases'
    # In mail_secrets_dir, if it is not the name.
    file: str = ''

    @property
    def path(self) -> str:
        """The file or folder in mail_secrets_dir."""
        return self.file or self.name


def _postgresql(user: str, protects: str, nodes: str) -> Secret:
    replacement = 'changed on the leader just before the nodes get it; its sessions are ended'
    return Secret(f'postgresql_{user}', protects, nodes, replacement, variable=f'postgresql_{user}_password')


def _valkey(user: str, protects: str, nodes: str) -> Secret:
    replacement = 'Valkey accepts two passwords meanwhile'
    return Secret(f'valkey_{user}', protects, nodes, replacement, _OVERLAPPING, f'valkey_{user}_password')


SECRETS = (
    Secret(
        'ca',
        'all TLS between nodes, and a service certificate of the internal CA',
        'none; each has its own keys',
        'the nodes trust two roots meanwhile, and generate new keys. **Waits** for mail clients that trust the CA',
        _OVERLAPPING,
    ),
    Secret(
        'directory_reader',
        'reading accounts and password hashes',
        'mail servers, backup hosts',
        'lookups use a second login meanwhile',
        _OVERLAPPING,
        'directory_reader_password',
    ),
    Secret(
        'directory_writer',
        'changing accounts',
        'databases, backup hosts, mail servers',
        'at once; `ha-mail`, the password page and the LDAP sync fail for some minutes',
        variable='directory_writer_password',
    ),
    _postgresql('superuser', 'all of PostgreSQL', 'databases'),
    _postgresql('replication', 'copies of the database', 'databases, backup hosts'),
    _postgresql('rewind', 'the rejoin of a former leader', 'databases'),
    Secret('patroni_api', 'switchovers', 'databases', 'at once', variable='postgresql_patroni_api_password'),
    Secret(
        'dovecot_backup',
        'reading and changing all mail with doveadm',
        'mail servers, backup hosts',
        'at once; a backup that runs meanwhile fails',
        variable='dovecot_backup_password',
    ),
    Secret(
        'login_guard',
        'the reports of failed logins',
        'mail servers',
        'at once',
        variable='dovecot_guard_secret',
        group='mailservers',
    ),
    Secret(
        'webmail',
        "webmail's sessions and contacts",
        'mail servers',
        'at once; webmail fails for some minutes, and its users log in again',
        variable='webmail_secret',
        group='mailservers',
    ),
    _valkey('admin', 'all of Valkey', 'mail servers, databases'),
    _valkey('client', 'spam training and sending limits', 'mail servers'),
    _valkey('backup', 'backups of the spam training', 'backup hosts'),
    Secret('monitoring', 'the status page and silences', 'monitors', 'at once', variable='monitoring_password'),
    Secret('prober', 'the probe accounts', 'monitors', 'at once; probes pause', variable='prober_password'),
    Secret(
        'overlay',
        'WireGuard',
        'each has its own key, derived from it',
        'on all nodes in one task; they are partitioned until the last has it',
        variable='overlay_secret',
    ),
    Secret(
        'acme_account',
        'ordering public certificates',
        'load balancers, mail servers',
        'a new account; the old one is deactivated at the CA',
        variable='acme_account_key',
        file='acme/account.key',
    ),
    Secret(
        'service_key',
        'TLS with mail clients and other mail servers, with ACME',
        'mail servers',
        'the current and the next key are replaced. **Waits** twice for TLSA records, if you have any',
        _ANNOUNCED,
        file='acme/service-*.key',
    ),
    Secret(
        'web_keys',
        'HTTPS for MTA-STS and autoconfig',
        'load balancers, which generate them',
        'new keys and certificates',
        file='acme/account.key',
    ),
    Secret(
        'dkim',
        'DKIM signatures and ARC seals',
        'mail servers',
        'first the other selectors, then the first one. **Waits** for their records each time',
        _ANNOUNCED,
        'rspamd_dkim_keys',
        'mailservers',
    ),
    Secret(
        'srs',
        'the return addresses of forwards',
        'mail servers',
        '**Waits** seven days for bounces to old addresses',
        _OVERLAPPING,
        'postsrsd_secrets',
        'mailservers',
    ),
    Secret(
        'backup_archive',
        'the backup repositories',
        'backup hosts',
        'each repository gets the new password, and then loses the old one. **Waits** for your off-site copy',
        _ANNOUNCED,
        'backup_archive_key',
    ),
    Secret(
        'archive',
        "the archive's signatures, and its login at the second copy",
        'the archive host',
        'a new key signs; the old public key still verifies. **Waits** twice for `authorized_keys` at the second copy',
        _ANNOUNCED,
        'archive_secret',
    ),
)
BY_NAME = {secret.name: secret for secret in SECRETS}


def markdown() -> list[str]:
    """The lines of the table in the manual."""
    rows = [
        (f'`{secret.name}`' + (f' (`{secret.file}`)' if secret.file and secret.name != 'web_keys' else ''), secret)
        for secret in SECRETS
    ]
    return [
        '| secret (file) | protects | on which nodes | rotation |',
        '|---|---|---|---|',
        *(f'| {name} | {secret.protects} | {secret.nodes} | {secret.replacement} |' for name, secret in rows),
    ]
