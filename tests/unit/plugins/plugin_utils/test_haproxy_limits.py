# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""How the sessions of a balancer are shared out."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._objectives.haproxy_limits import LimitError, limits

SERVICES = [
    {'name': 'smtp', 'check': 'postfix'},
    {'name': 'submission', 'check': 'submission'},
    {'name': 'imaps', 'check': 'dovecot'},
    {'name': 'sieve', 'check': 'dovecot', 'protocol': 'sieve'},
]


@pytest.mark.parametrize('sessions', [100, 333, 8000, 100_000])
def test_all_services_together_get_what_there_is_and_no_more(sessions):
    shares = {name: share['sessions'] for name, share in limits(SERVICES, sessions, 500).items()}
    assert sessions - len(SERVICES) <= sum(shares.values()) <= sessions
    assert shares['imaps'] > shares['smtp'] > shares['submission'] > shares['sieve'] > 0


def test_an_office_comes_back_at_once_and_fills_nothing():
    """Forty people with four sessions each, and one address that wants all."""
    for name, share in limits(SERVICES, 8000, 500).items():
        assert share['of_one_source'] <= share['sessions'] / 2, name
    assert limits(SERVICES, 8000, 500)['imaps']['of_one_source'] == 500 >= 40 * 4
    assert limits(SERVICES, 8000, 0)['imaps']['of_one_source'] == 0, 'no limit'


def test_a_service_alone_gets_all():
    assert limits(SERVICES[:1], 8000, 500) == {'smtp': {'sessions': 8000, 'of_one_source': 500}}


@pytest.mark.parametrize('sessions', [-1, 0, 99])
def test_too_few(sessions):
    with pytest.raises(LimitError, match=f'haproxy_maxconn: found {sessions}, expected 100 or more, '):
        limits(SERVICES, sessions, 500)
