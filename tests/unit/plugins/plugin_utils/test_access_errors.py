"""The health verdict names wrong credentials as such."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_health, cluster_input

SSH = 'Failed to connect to the host via ssh: '
EXPECTED = {
    'nodes': {'lb1': {'groups': ['loadbalancers'], 'address': '192.0.2.1', 'checks': ['node']}},
    'addresses': [{'name': 'vip1', 'address': '192.0.2.100', 'holders': ['lb1']}],
}


def verdict_after(error):
    return cluster_health.verdict(cluster_input.read_cluster({'lb1': {'msg': error}}, '1', **EXPECTED))


@pytest.mark.parametrize(
    'error, advice',
    [
        ('Missing sudo password', 'Add -K'),
        ('Incorrect sudo password', 'sudo refused the password'),
        ('admin is not in the sudoers file.', 'may not use sudo'),
        ("'ca.key' is encrypted with ansible-vault, and no vault password was given", 'Add --ask-vault-pass'),
        ('Decryption failed (no vault secrets were found that could decrypt).', 'does not decrypt'),
        (SSH + 'Host key verification failed.', 'host key is not known'),
        (
            SSH + 'WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!\nHost key verification failed.',
            'is not the known one',
        ),
        (SSH + 'root@lb1: Permission denied (publickey).', 'ssh refused the login'),
    ],
)
def test_wrong_credentials_are_the_first_problem(error, advice):
    verdict = verdict_after(error)
    assert verdict['problems'][0].startswith('lb1 gave no report: ') and advice in verdict['problems'][0]
    assert 'could not be reached' not in ' '.join(verdict['problems'])
    assert not verdict['healthy'] and verdict['can_lose'] == []


def test_any_other_error_is_quoted_after_the_outage():
    problems = verdict_after(SSH + 'No route to host\r\n')['problems']
    assert problems[0].startswith('vip1: no known VRRP master')
    assert any('could not be reached' in problem and 'No route to host)' in problem for problem in problems)
