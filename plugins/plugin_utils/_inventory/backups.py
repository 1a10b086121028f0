# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for mail_backups: tiers that keep something, places that do not burn together with what they protect, keys that are keys."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import finding, show

NAME = 'mail_backups'
# sftp:user@host:/path, rest:https://user:password@host:8000/, s3:https://host/bucket
_HOST = re.compile(r'(?:sftp:(?://)?|://)(?:[^@/]*@)?(\[[0-9a-fA-F:]+\]|[^:/]+)')
_KEY = re.compile(r'age1[0-9a-z]{50,}|ssh-(ed25519|rsa) [A-Za-z0-9+/=]{60,}( .*)?')


def check_backups(given: Mapping[str, Any] | None, protected: Mapping[str, Iterable[str]]) -> list[dict[str, Any]]:
    """Check what a site says about its backups.

    :param given: mail_backups, well formed by the spec
    :param protected: ``{host: names and addresses}`` of those that hold what is backed up
    """
    given, result = given or {}, []
    keep = given.get('keep')
    for tier, number in (keep or {}).items():
        if int(number) < 0:
            result.append(finding(f'{NAME}.keep.{tier}', f'found {number}', 'a number of backups', 'correct it'))
    if keep is not None and not any(int(number) > 0 for number in keep.values()):
        result.append(
            finding(f'{NAME}.keep', 'no backup is kept', 'one or more of a kind', 'write daily: 30, for instance')
        )
    if int(given.get('directory_days', 1)) < 1:
        result.append(
            finding(f'{NAME}.directory_days', f"found {given['directory_days']}", 'one day or more', 'correct it')
        )
    if not re.fullmatch(r'([0-9a-f]{12})?', str(given.get('key_kept') or '')):
        result.append(
            finding(
                f'{NAME}.key_kept',
                f"found {show(given['key_kept'])}",
                'the first 12 digits of a checksum',
                'mail.ha.show_backups says how to get it',
            )
        )
    known: set[str] = set()
    for place in given.get('places') or []:
        found = _HOST.search(str(place['repository']))
        host = found[1].strip('[]').lower() if found else ''
        burns = next(
            (name for name, names in protected.items() if host and host in {str(one).lower() for one in names}), None
        )
        if burns:
            result.append(
                finding(
                    f"{NAME}.places ({place['name']})",
                    f'it is on {burns}, which holds what is backed up',
                    'a machine elsewhere',
                    'name another one',
                )
            )
        if place['name'] in known:
            result.append(
                finding(
                    f"{NAME}.places ({place['name']})",
                    'it is there twice',
                    'a name for each remote repository',
                    'rename one of them',
                )
            )
        known.add(place['name'])
    for key in given.get('recipients') or []:
        if not _KEY.fullmatch(str(key).strip()):
            result.append(
                finding(
                    f'{NAME}.recipients',
                    f'found {show(str(key)[:24])}',
                    'a whole public key that begins with age1, ssh-ed25519 or ssh-rsa',
                    'copy the line of the .pub file',
                )
            )
    return result
