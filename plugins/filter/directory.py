# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters over the inventory's lists of domains, accounts and aliases."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, spelling
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import accounts as inventory_accounts


def directory_errors(wanted, seats=None):
    """See the file directory_errors.yml beside this one."""
    return addresses.check_directory(*(spelling.canonical(wanted[kind]) for kind in ('domains', 'accounts', 'aliases')), seats)


def needs_password(accounts):
    """See the file needs_password.yml beside this one."""
    return [account['address'] for account in accounts
            if account.get('password') is None and account.get('password_hash') is None and account.get('state') != 'absent']


def with_passwords(accounts, passwords, placeholder=None, exempt=()):
    """See the file with_passwords.yml beside this one."""
    needy = set(needs_password(accounts)) - set(exempt)
    return [{**account, 'password': passwords.get(account['address'], placeholder)} if account['address'] in needy else account
            for account in accounts]


def password_files(accounts, present, make=True, exempt=()):
    """See the file password_files.yml beside this one."""
    old = {account['address']: account.get('renamed_from') for account in accounts}
    files = {address: old[address] if old[address] in present and address not in present else address for address in needs_password(accounts)}
    exempt = set(exempt)
    return {address: name for address, name in files.items() if (make or name in present) and address not in exempt}


def passwords_only_for(accounts, addresses):
    """See the file passwords_only_for.yml beside this one."""
    wanted = set(addresses)
    return [account if account['address'] in wanted else {key: value for key, value in account.items() if not key.startswith('password')}
            for account in accounts]


class FilterModule:
    """Filters of this file."""

    def filters(self):
        """Name to function."""
        return {'directory_errors': directory_errors, 'needs_password': needs_password, 'with_passwords': with_passwords,
                'password_files': password_files, 'passwords_only_for': passwords_only_for,
                'usual_postmaster': inventory_accounts.usual_postmaster}
