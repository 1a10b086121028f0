#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The database cluster as one of its members sees it."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: patroni_info
short_description: Read the state of the PostgreSQL cluster from one member's Patroni
version_added: 0.2.0
description:
  - Asks this node's Patroni about itself and the cluster, over its REST API. The certificate is verified.
  - Without etcd, Patroni answers from memory. So the module also checks the age of its information and its failsafe mode.
  - Problems of the cluster, and a Patroni that does not answer, are listed in RV(problems); the module itself does not fail.
options:
  url:
    description: Patroni's REST API on this node, by a name that its certificate is valid for.
    type: str
    required: true
  members:
    description: Names of all members that the cluster should have.
    type: list
    elements: str
    required: true
  max_lag_bytes:
    description: A replica may be behind by this number of bytes.
    type: int
    default: 1048576
  max_lag_seconds:
    description:
      - A replica may need this number of seconds to replay what it received. Patroni's bytes only count what did not arrive.
      - The default is twice the 30 s for which PostgreSQL lets a query delay the replay (C(max_standby_streaming_delay)). Otherwise it takes milliseconds.
      - A replica that seems to be further behind is asked again after a second. If it has replayed by then what it had received at first, it is fine.
    type: float
    default: 60
    version_added: 0.8.0
  max_dcs_age:
    description: This member must have reached etcd within this number of seconds.
    type: float
    default: 20
  ca_file:
    description: PEM file of the authority that must have signed the certificate.
    type: path
    default: /etc/ha-mail/tls/ca.crt
  timeout:
    description: Time limit of each question in seconds.
    type: float
    default: 5
author:
  - ha-mail (@ha-mail)
attributes:
  platform:
    details: Patroni 4.
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Ask for the health of the databases
  mail.ha.patroni_info:
    url: https://db1.nodes.example.org:8008
    members: [db1, db2, db3]
  register: databases
  failed_when: databases.problems | length > 0
'''

RETURN = r'''
problems:
  description: One sentence for each problem; empty when the cluster is at full strength.
  returned: always
  type: list
  elements: str
  sample: ["db3 is a replica and its state is stopped, expected streaming. ..."]
scope:
  description: Name of the cluster.
  returned: when Patroni answered
  type: str
  sample: ha-mail
leader:
  description: Name of the leader, or at a passive site of the standby leader; null unless there is exactly one.
  returned: when Patroni answered
  type: str
  sample: db1
paused:
  description: Whether automatic failover is switched off.
  returned: when Patroni answered
  type: bool
  sample: false
scheduled_switchover:
  description: The scheduled switchover with C(at), C(from) and C(to); null without one.
  returned: when Patroni answered
  type: dict
  sample: {"at": "2027-01-01T03:00:00+00:00", "from": "db1", "to": "db2"}
members:
  description:
    - The members, by name. RV(ignore:lag) is in bytes, and null if unknown.
    - RV(ignore:replay_delay) is the age of the last change replayed, in seconds, and 0 when all that was received is replayed. It is known only of the
      member that was asked, and only when it is a replica.
  returned: when Patroni answered
  type: list
  elements: dict
  sample:
    - name: db1
      role: quorum_standby
      state: streaming
      timeline: 4
      lag: 0
      synchronous: true
      pending_restart: false
      tags: {}
      replay_delay: 0.0
this:
  description:
    - State of this member. RV(ignore:dcs_age) is the time in seconds since it last reached etcd.
    - RV(ignore:standbys) are the replicas that are connected to it.
  returned: when Patroni answered
  type: dict
  sample:
    name: db1
    state: running
    primary: false
    standby_leader: false
    timeline: 4
    replay_delay: 0.0
    replay_paused: false
    failsafe: false
    dcs_age: 0.4
    standbys: []
'''

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.mail.ha.plugins.module_utils._health.checks import end, patroni


def main():
    """Entry point."""
    module = AnsibleModule(argument_spec=patroni.ARGUMENTS, supports_check_mode=True)
    end(module, patroni)


if __name__ == '__main__':
    main()
