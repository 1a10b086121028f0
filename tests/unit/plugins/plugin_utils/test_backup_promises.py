# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What backups promise is what they can keep."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._objectives.backup_promises import check_objective, promises, text

SITE = {'times': 'hourly', 'keep': {'daily': 30, 'yearly': 0}, 'directory_days': 14, 'places': []}
AWAY = [{'name': 'offsite', 'repository': 'sftp:backup@203.0.113.99:/srv'}]


@pytest.mark.parametrize(
    'asked, given, hosts, words',
    [
        (7200, {'places': AWAY}, ['ops1'], ''),
        ('7200', {'places': AWAY, 'times': 'Hourly'}, ['ops1'], ''),
        (200000, {'places': AWAY, 'times': 'daily'}, ['ops1'], ''),
        (None, None, [], ''),
        ('returns_with_site', None, [], ''),
        (
            3600,
            {'places': AWAY},
            ['ops1'],
            '3600 s asked, but a backup is made hourly, and the last one may have been under way, expected 7200 s or more',
        ),
        (7200, {'places': AWAY, 'times': 'daily'}, ['ops1'], 'expected 172800 s or more'),
        (7200, None, ['ops1'], 'all backups are at this site'),
        (7200, {'places': AWAY}, [], 'no host makes backups'),
        (7200, {'places': AWAY, 'times': '*-*-* 00/4:00'}, ['ops1'], "the times '*-*-* 00/4:00' do not show"),
    ],
)
def test_an_objective_that_backups_cannot_keep_is_refused(asked, given, hosts, words):
    found = check_objective(asked, given, hosts)
    assert words in found[0]['message'] if words else found == []


def test_what_comes_back():
    said = {row['lost']: row['back'] for row in promises(dict(SITE, places=AWAY), ['ops1'])}
    assert said['what a user deletes'] == 'as it was in each of the last 30 days'
    assert said['the whole site'] == 'from offsite, without the last 2 h at the most'
    assert (
        'never: there is no copy elsewhere' in text(SITE, ['ops1'])[-1]
        and 'never: no host makes backups' in text(SITE, [])[-1]
    )
