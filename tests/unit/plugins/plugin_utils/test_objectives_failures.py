# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Worst cases follow the plan that they are given."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.plugin_utils._objectives import objectives
from ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives_failures import FAULTS


def seconds(fault, service, **changes):
    """The worst case with a plan that differs from the default one."""
    plan = objectives._timers_for(objectives.RTO, dict.fromkeys(objectives.RTO, 1), 6) | changes
    return max(sum(term[1] for term in chain(plan)) for chain in FAULTS[fault][service][1]) / 1000


def test_how_many_adverts_may_be_missed_is_said_by_the_plan_alone():
    assert seconds('loadbalancer-cut', 'smtp', advert=100, adverts=3) == 0.5
    assert seconds('loadbalancer-cut', 'smtp', advert=100, adverts=6) == 0.8
    assert seconds('haproxy-killed', 'imap', advert=100, adverts=6) == 1.2


def test_a_disk_that_hangs_costs_what_a_silent_node_does_and_the_move_of_its_seats():
    (failure,) = [
        item for item in objectives.derive({})['failures'] if (item['fault'], item['service']) == ('disk-hung', 'imap')
    ]
    assert failure['worst'] == 3.8 and failure['verdict'] == 'met'  # 3 + 0.5 + 0.2 + 0.1
    assert seconds('disk-hung', 'imap', ping=2000) == 2.8
    # The other nodes' probes of the store wait for as long, and must not give up.
    assert objectives.derive({})['timers']['mail_store_probe_deadline'] > 3.8 - 0.3
