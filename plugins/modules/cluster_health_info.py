#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: cluster_health_info
short_description: Judge the health of a whole mail cluster
version_added: 0.2.0
description:
  - Compares the results of the other modules from all nodes, and gives one verdict with its evidence.
  - A host without a report, and a check without an answer, count as problems.
  - Runs on the control node and contacts no host. The role C(cluster_gate) collects the reports.
options:
  reports:
    description:
      - Result of M(mail.ha.node_report_info) for each host. A result without C(round) and C(checks) does not count as a report.
      - For a member of the firewall pair (a node in the group C(firewalls)) the only check is C(firewall), with the result of M(mail.ha.firewall_info).
    type: dict
    required: true
  round:
    description: The current round. Reports of other rounds are old and do not count.
    type: str
    required: true
  nodes:
    description:
      - All nodes that the cluster should have, each with C(groups) (of the inventory), C(address), and C(checks), those that it must answer, as
        P(mail.ha.with_checks#filter) adds them.
      - Without C(checks) they are those that its report names, or, without a report, those of P(mail.ha.health_checks#filter).
    type: dict
    required: true
  addresses:
    description:
      - The service VIPs and seats, as P(mail.ha.vip_holders#filter) and P(mail.ha.seat_holders#filter) return them.
      - Where reports have a C(placement), the newest one says who holds the seats.
    type: list
    elements: dict
    required: true
author:
  - ha-mail (@ha-mail)
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.action
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Judge the cluster
  mail.ha.cluster_health_info:
    round: "{{ round }}"
    reports: "{{ dict(nodes | zip(nodes | map('extract', hostvars) | map(attribute='report', default={}))) }}"
    nodes:
      lb1: {groups: [loadbalancers], address: 192.0.2.11, checks: [node, maintenance, vrrp, haproxy]}
      mail1: {groups: [mailservers, databases], address: 192.0.2.21, checks: [node, maintenance, vrrp, dovecot, patroni]}
    addresses:
      - {name: vip1, address: 192.0.2.101, holders: [lb1]}
  register: cluster
  failed_when: not cluster.healthy
'''

RETURN = r'''
healthy:
  description: Whether the cluster is fully redundant, which means without any problem.
  returned: always
  type: bool
  sample: false
strength:
  description: V(full); V(degraded) if mail works with reduced redundancy; V(down) if a part of the service is missing or not safe.
  returned: always
  type: str
  sample: degraded
answered:
  description: Hosts with a report.
  returned: always
  type: list
  elements: str
  sample: [lb1, mail1]
can_lose:
  description: Hosts that could be taken out of service, one at a time.
  returned: always
  type: list
  elements: str
  sample: [mail1]
why_not:
  description: For each of the other hosts, the reasons why not.
  returned: always
  type: dict
  sample: {"mail2": ["no other node can hold seat02 now."]}
in_use:
  description: For each host, what uses it at this moment; empty for a host that carries no load.
  returned: always
  type: dict
  sample: {"mail2": ["it holds seat02.", "lb1 sends it new sessions (smtp, imaps)."]}
  version_added: 0.13.0
unwell:
  description: For each host, what is wrong there. A host in maintenance carries nothing, and lacks nothing.
  returned: always
  type: dict
  sample: {"mail2": ["mail2 does not hold seat02."]}
  version_added: 0.13.0
problems:
  description: One sentence for each problem, with those that users notice first.
  returned: always
  type: list
  elements: str
  sample: ["mail3 is in maintenance: its state is drain, expected ready. ..."]
holders:
  description: VRRP master of each address; null unless there is exactly one.
  returned: always
  type: dict
  sample: {"vip1": "lb1"}
active_firewall:
  description: Active member of the firewall pair; null unless there is exactly one.
  returned: always
  type: str
  sample: fw1
  version_added: 0.8.0
database_leader:
  description: Host that leads the database; null unless all agree on one.
  returned: always
  type: str
  sample: mail1
  version_added: 0.13.0
evidence:
  description: One line for each check, with what the verdict is based on.
  returned: always
  type: dict
  sample: {"etcd": "3 of 3 answered; leader mail1; 3 of 3 members healthy, 1 may fail"}
text:
  description: The verdict as text.
  returned: always
  type: str
  sample: FULL STRENGTH ...
prometheus:
  description: The same as metrics, in the text format of Prometheus.
  returned: always
  type: str
  sample: "# HELP ha_mail_healthy Whether the cluster is at full strength."
'''
