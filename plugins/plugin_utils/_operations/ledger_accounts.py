# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which mailboxes the loss ledger and check-service.yml can send to, and why they cannot to others. Pure functions.

``accounts`` and ``domains`` are the lists ``mail_accounts`` and ``mail_domains`` of an inventory.
"""

from __future__ import annotations

import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

Entries = t.Sequence[t.Mapping[str, t.Any]]

# Its own password would have to be told to the ledger, and a small quota would end it.
_SETTINGS_OF_ITS_OWN = ('quota', 'password', 'password_hash')


def usable(accounts: Entries, domains: Entries) -> list[str]:
    """The addresses that take mail, with a password that was made here and room for what is sent."""
    closed = _closed(accounts, domains)
    return [
        account['address']
        for account in accounts
        if account['address'] not in closed and all(account.get(key) is None for key in _SETTINGS_OF_ITS_OWN)
    ]


def for_probe(accounts: Entries, domains: Entries) -> list[str]:
    """The addresses that can send and read one test message, best first.

    A quota does no harm, because the message is deleted. A hash gives no login, and a forward would pass the message on.
    """
    closed = _closed(accounts, domains)
    preferred = set(usable(accounts, domains))
    suitable = [
        account['address']
        for account in accounts
        if account['address'] not in closed and account.get('password_hash') is None and not account.get('forward')
    ]
    return sorted(suitable, key=lambda address: address not in preferred)


def refusals(
    chosen: object, accounts: Entries, domains: Entries, without_password: t.Sequence[str], directory: str
) -> list[str]:
    """Why the ledger cannot start with these mailboxes, a sentence for each reason; the empty list means that it can.

    :param chosen: the addresses, as somebody gave them or as :func:`usable` did
    :param without_password: those of them for which no password is kept
    :param directory: where passwords are kept
    """
    if isinstance(chosen, str) or not isinstance(chosen, t.Sequence):
        return [
            f"""ledger_accounts: found {chosen!r}, expected a list of addresses; give it as -e '{{"ledger_accounts": ["anna@example.org"]}}'."""
        ]
    if not chosen:
        return [
            """There is no account to send to: give a list, -e '{"ledger_accounts": ["..."]}', or let mail_accounts have one without quota and """
            'password that is there and enabled.'
        ]
    closed = {address: reason for address, reason in _closed(accounts, domains).items() if address in chosen}
    missing = [address for address in without_password if address not in closed]
    told = [f'{address} takes no mail, {reason}; name other accounts.' for address, reason in closed.items()]
    if missing:
        told.append(
            f"No password is kept for {', '.join(missing)} in {directory}; run mail.ha.accounts first, or name other accounts."
        )
    return told


def _closed(accounts: Entries, domains: Entries) -> dict[str, str]:
    """``{address: reason}`` of the accounts that take no mail."""
    off = {domain['name']: reason for domain in domains if (reason := _reason(domain))}
    found = {}
    for account in accounts:
        name = account['address'].rpartition('@')[2]
        if reason := _reason(account):
            found[account['address']] = f'for mail_accounts has it with {reason}'
        elif name in off:
            found[account['address']] = f'for mail_domains has {name} with {off[name]}'
    return found


def _reason(entry: t.Mapping[str, t.Any]) -> str:
    """The setting of an account or a domain that closes it, or ''."""
    if entry.get('state') == 'absent':
        return 'state: absent'
    enabled = entry.get('enabled')
    return 'enabled: false' if enabled is not None and not boolean(enabled, strict=False) else ''
