# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The balancer here is small and made up; how a real one answers is in test_haproxy.py."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.module_utils._health import haproxy
from ansible_collections.mail.ha.plugins.modules.haproxy_sessions import Sessions


class Balancer:
    """Sessions of mail1; one of those on smtp ends with each second, those on imaps stay."""

    def __init__(self, smtp=0, imaps=0, deaf=False):
        self.smtp, self.imaps, self.deaf, self.now, self.commands = smtp, imaps, deaf, 0.0, []

    def sleep(self, seconds):
        self.now += seconds

    def ask(self, command):
        if command == 'show stat':
            rows = {'smtp': max(0, self.smtp - int(self.now)), 'imaps': self.imaps}
            return (
                '# pxname,svname,scur,status,weight,lastchg,tracked,type,check_status,last_chk,last_agt,agent_status,check_desc,addr\n'
                + ''.join(f'{name},mail1,{count},DRAIN,1,9,,2,,,,,,192.0.2.1:1\n' for name, count in rows.items())
            )
        if command == 'show servers state':
            return '1\n# be_name srv_name srv_admin_state\nsmtp mail1 0\nimaps mail1 0\n'
        self.commands.append(command)
        if not self.deaf:
            setattr(self, command.split()[3].split('/')[0], 0)
        return '\n'

    def end(self, patience=0, check_mode=False, server='mail1'):
        return Sessions(server, self.ask, lambda: self.now, self.sleep).end(patience, check_mode)


def test_they_may_end_by_themselves():
    balancer = Balancer(smtp=3)
    assert balancer.end(patience=10) == {'changed': False, 'ended': {}, 'waited': 3.0} and balancer.commands == []


def test_those_that_are_left_are_ended():
    balancer = Balancer(smtp=3, imaps=7)
    assert balancer.end(patience=10) == {'changed': True, 'ended': {'imaps': 7}, 'waited': 10.0}
    assert balancer.commands == ['shutdown sessions server imaps/mail1'] and balancer.end()['changed'] is False


def test_check_mode_ends_nothing_and_waits_for_nothing():
    balancer = Balancer(imaps=7)
    assert balancer.end(patience=10, check_mode=True) == {'changed': True, 'ended': {'imaps': 7}, 'waited': 0.0}
    assert balancer.commands == [] and balancer.now == 0


def test_sessions_that_do_not_end_and_a_server_that_does_not_exist():
    with pytest.raises(haproxy.HaproxyError, match=r'still has sessions that were to end 5 s ago: imaps 7\.'):
        Balancer(imaps=7, deaf=True).end()
    with pytest.raises(haproxy.HaproxyError, match='has no server mail9'):
        Balancer().end(server='mail9')
