#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: firewall_failover
short_description: Switch the roles of a firewall pair
version_added: 0.4.0
description:
  - Makes a member active or standby, and waits until it is. Does nothing if it already is.
  - Fails if the other member is not ready or the pair is not in sync, because sessions would be lost.
  - Use V(standby) on the active member. With C(linux), and with C(fortinet) unless it was failed over before, a standby cannot become active
    by itself, and the module fails there.
options:
  state:
    description: Wanted role of this member.
    type: str
    choices: [active, standby]
    required: true
  deadline:
    description: Time limit in seconds until both members have their new roles.
    type: int
    default: 60
extends_documentation_fragment:
  - mail.ha.firewall
  - mail.ha.attributes
  - mail.ha.attributes.action
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Reports what would be done, and fails where the real run would.
  diff_mode:
    details: Shows the role.
    support: full
seealso:
  - module: mail.ha.firewall_info
'''

EXAMPLES = r'''
- name: Take fw1 out of the way of the traffic
  mail.ha.firewall_failover:
    platform: "{{ mail_firewall_platform }}"
    state: standby
'''

RETURN = r'''
seconds:
  description: Duration of the switchover, measured on the control node.
  returned: success
  type: float
  sample: 2.3
'''
