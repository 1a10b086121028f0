# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What is wrong about backups is said before any is made."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.backups import check_backups

PROTECTED = {'mail1': ['mail1', 'mail1.nodes.example.org', '192.0.2.21', '2001:db8::21']}
KEY = 'ssh-ed25519 ' + 'A' * 68


def place(repository, name='offsite'):
    return {'name': name, 'repository': repository}


@pytest.mark.parametrize(
    'given, words',
    [
        ({'keep': {'hourly': 0}}, 'mail_backups.keep: no backup is kept, expected one or more of a kind'),
        ({'keep': {'daily': -1, 'weekly': 2}}, 'mail_backups.keep.daily: found -1, expected a number of backups'),
        ({'key_kept': 'yes'}, "mail_backups.key_kept: found 'yes', expected the first 12 digits of a checksum"),
        ({'directory_days': 0}, 'mail_backups.directory_days: found 0, expected one day or more'),
        (
            {'places': [place('sftp:root@mail1:/srv')]},
            'it is on mail1, which holds what is backed up, expected a machine elsewhere',
        ),
        ({'places': [place('rest:https://u:p@192.0.2.21:8000/')]}, 'it is on mail1'),
        ({'places': [place('sftp://root@[2001:db8::21]:2222//srv')]}, 'it is on mail1'),
        ({'places': [place('sftp:MAIL1.nodes.example.org:/srv')]}, 'it is on mail1'),
        ({'places': [place('/mnt/a'), place('/mnt/b')]}, 'mail_backups.places (offsite): it is there twice'),
        ({'recipients': ['anna']}, "found 'anna', expected a whole public key"),
        ({'recipients': ['ssh-ed25519 AAAA']}, 'expected a whole public key'),
    ],
)
def test_what_is_wrong(given, words):
    [found] = check_backups(given, PROTECTED)
    assert words in found['message']


@pytest.mark.parametrize(
    'given',
    [
        None,
        {},
        {'keep': {'yearly': 1}},
        {'places': [place('sftp:backup@203.0.113.99:/srv/mail1'), place('s3:https://s3.example.org/mail1', 'cloud')]},
        {'recipients': [KEY, KEY + ' anna@desk', 'age1' + 'q' * 58]},
    ],
)
def test_what_is_right(given):
    assert check_backups(given, PROTECTED) == []
