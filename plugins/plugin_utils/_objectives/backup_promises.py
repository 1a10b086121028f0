# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a site's backups promise: for how long what was lost comes back, and how much goes with the whole site. Pure functions."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import finding

# Seconds between two backups, for the words of systemd.time(7) that say it by themselves.
BETWEEN = {'hourly': 3600, 'daily': 86400, 'weekly': 7 * 86400}
UNITS = {'hourly': 'hours', 'daily': 'days', 'weekly': 'weeks', 'monthly': 'months', 'yearly': 'years'}
OBJECTIVE = 'mail_objectives.rpo.site'


def lost_with_site(given: Mapping[str, t.Any], hosts: t.Collection[str]) -> int | None:
    """Seconds of changes that are gone when the site is; None where all is, or nobody can tell.

    :param given: mail_backups
    :param hosts: those that make backups
    """
    between = BETWEEN.get(str(given.get('times') or 'hourly').strip().lower())
    # The last one may have been under way.
    return 2 * between if hosts and given.get('places') and between else None


def check_objective(
    asked: t.Any, given: Mapping[str, t.Any] | None, hosts: t.Collection[str]
) -> list[dict[str, t.Any]]:
    """Check that the backups can keep what is asked of them.

    :param asked: mail_objectives.rpo.site, well formed
    """
    if asked is None or not str(asked).replace('.', '', 1).isdigit():
        return []
    given, seconds = given or {}, float(asked)
    if not hosts:
        found, remedy = 'no host makes backups', 'add a machine to the group backups that holds no mail'
    elif not given.get('places'):
        found, remedy = 'all backups are at this site', 'name a remote repository in mail_backups.places'
    elif (promised := lost_with_site(given, hosts)) is None:
        found, remedy = (
            f"the times '{given['times']}' do not show how often there is a backup",
            'write hourly or daily there',
        )
    elif promised > seconds:
        found = f'a backup is made {given.get("times") or "hourly"}, and the last one may have been under way'
        return [
            finding(
                OBJECTIVE,
                f'{seconds:g} s asked, but {found}',
                f'{promised} s or more',
                'ask for that much, or make backups more often',
            )
        ]
    else:
        return []
    return [finding(OBJECTIVE, f'{seconds:g} s asked, but {found}', "copies elsewhere, or 'returns_with_site'", remedy)]


def promises(given: Mapping[str, t.Any], hosts: t.Collection[str]) -> list[dict[str, str]]:
    """``[{lost, back}]``: what may get lost, and how it comes back.

    :param given: ``{times, keep, directory_days, places}`` of mail_backups, with the defaults filled in
    """
    if not hosts:
        return [{'lost': 'what a user deletes', 'back': 'never: no host makes backups'}]
    tiers = ', '.join(
        f"{given['keep'][tier]} {unit}" for tier, unit in UNITS.items() if int(given['keep'].get(tier) or 0)
    )
    seconds = lost_with_site(given, hosts)
    places = ', '.join(place['name'] for place in given['places'])
    return [
        {'lost': 'what a user deletes', 'back': f'as it was in each of the last {tiers}'},
        {'lost': 'accounts', 'back': f"as they were at any moment of the last {given['directory_days']} days"},
        {
            'lost': 'all mailservers',
            'back': f"as in the last backup ({given['times']}); mail.ha.show_backups says how long that takes",
        },
        {
            'lost': 'the whole site',
            'back': 'never: there is no copy elsewhere (mail_backups.places)'
            if not places
            else f'from {places}' + (f', without the last {seconds // 3600} h at the most' if seconds else ''),
        },
    ]


def text(given: Mapping[str, t.Any], hosts: t.Collection[str]) -> list[str]:
    """The same for a terminal."""
    rows = promises(given, hosts)
    width = max(len(row['lost']) for row in rows)
    return ['', 'What comes back from backups:'] + [f"  {row['lost'].ljust(width)}  {row['back']}" for row in rows]
