"""The command line keeps a running site's order, and the check says how to make AWX agree."""

from __future__ import annotations

import itertools
import json
import re

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.host_order import check_host_order, ordered

HOSTS = ['zeus', 'hera', 'apollo']


def test_after_the_remedy_awx_takes_the_order_of_the_inventory():
    for written, from_awx in itertools.product(itertools.permutations(HOSTS), repeat=2):
        groups = {'mailservers': written}
        findings = check_host_order(groups, {}, replicated=False)
        stated = json.loads(re.search(r'\{.*\}', findings[0]['remedy'])[0]) if findings else {}
        assert ordered(written, None, in_awx=False) == list(written)
        assert ordered(from_awx, stated.get('mailservers'), in_awx=True) == list(written)
        assert check_host_order(groups, {'mail_host_order': stated}, replicated=False) == []


def test_new_hosts_follow_the_stated_ones():
    assert ordered(['eos', 'ares', *HOSTS], HOSTS, in_awx=False) == [*HOSTS, 'ares', 'eos']


def test_a_replicated_store_needs_no_order_and_a_misspelt_name_is_an_error():
    assert check_host_order({'mailservers': HOSTS}, {}, replicated=True) == []
    (found,) = check_host_order({'mailservers': HOSTS}, {'mail_host_order': {'mailservers': ['zues']}}, replicated=True)
    assert (found['severity'], found['found']) == ('error', 'found zues')
