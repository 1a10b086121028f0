# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for the senders that a site, or one of its domains, refuses or lets pass."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import spelling
from ansible_collections.mail.ha.plugins.module_utils._directory.addresses import check_destination, check_domain
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import finding, show

SENDERS = 'mail_senders'
_WANTED = 'an address, a domain, or .domain for its subdomains too'


def check_senders(place: str, senders: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Check one list.

    :param place: where it is, for people
    :param senders: ``[{sender, action, reason}]``, well formed by the spec
    """
    result = []
    first: dict[str, str] = {}
    for entry in senders:
        sender, action = spelling.address(str(entry['sender'])), str(entry['action'])
        here = f'{place} ({sender})'
        meant = (
            sender.removeprefix('*@').removeprefix('@').replace('*.', '.', 1)
            if sender.startswith(('*', '@'))
            else sender
        )
        problems = check_destination(meant) if '@' in meant else check_domain(meant.removeprefix('.'))
        if problems:
            result.append(finding(here, problems[0].partition(';')[0], _WANTED, 'correct it'))
        elif meant != sender:
            result.append(finding(here, f'found {show(sender)}', _WANTED, f'write {meant}'))
        elif sender in first:
            result.append(
                finding(
                    here,
                    'it is there twice' if first[sender] == action else 'it is refused and accepted',
                    'each sender once',
                    'remove one of the two',
                )
            )
        first.setdefault(sender, action)
    return result
