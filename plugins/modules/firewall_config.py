#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: firewall_config
short_description: Change the policy of a firewall without locking anybody out
version_added: 0.4.0
description:
  - Writes a policy for the platform, compares it with the one in force, and sends it only if they differ.
  - First the device is told to take the change back by itself after O(deadline) seconds. The module makes the change, logs in again, reads
    the policy back, and only then confirms and saves it.
  - If the change is not possible at the moment, nothing is sent and the module fails, also in check mode.
  - If a step fails, the module waits until the old policy is in force again, and says so.
  - Pairs that replicate their configuration accept changes on the active member only. On the other one this module finds nothing to do or
    fails; in check mode it fails until the change was made.
options:
  policy:
    description: Result of the filter P(mail.ha.firewall_policy#filter), without problems.
    type: dict
    required: true
  member:
    description: >-
      Settings of this device only. C(interfaces) has its interface or zone for each zone of the policy; on Linux a list for an Internet with
      uplinks.
    type: dict
    required: true
  state:
    description:
      - V(present) makes the change and confirms it.
      - V(armed) makes the change, and a later task confirms it, for example after a failover to this member.
      - V(confirmed) confirms the change of an earlier task with V(armed).
      - V(reverted) takes such a change back at once.
    type: str
    choices: [present, armed, confirmed, reverted]
    default: present
  deadline:
    description:
      - Seconds after which the device takes the change back unless it was confirmed.
      - Rounded up to minutes on some platforms.
    type: int
    default: 120
  most_sessions:
    description:
      - FortiOS only. A pair that carries more sessions is not changed.
      - FortiOS takes a change back by a restart of all members, which is minutes without traffic and ends every session. Where many are open, that is
        worse than most changes of a policy.
    type: int
    default: 200
    version_added: 0.12.0
extends_documentation_fragment:
  - mail.ha.firewall
  - mail.ha.attributes
  - mail.ha.attributes.action
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Compares the policies, and fails if the change would not be possible. Changes nothing.
  diff_mode:
    details: Shows the policy in force and the wanted one, in the normal form of the platform.
    support: full
seealso:
  - module: mail.ha.firewall_info
  - module: mail.ha.firewall_failover
'''

EXAMPLES = r'''
- name: Bring the policy of the site to the pair
  mail.ha.firewall_config:
    platform: juniper_junos
    policy: "{{ __firewall_policy }}"
    member: {interfaces: {wan: untrust, dmz: dmz, management: mgmt}, local: []}
'''

RETURN = r'''
notes:
  description: Sentences about rules that the platform cannot do exactly, and about rules that may be a mistake.
  returned: success
  type: list
  elements: str
  sample: ["limits per source count sessions instead of new connections a minute."]
armed:
  description: Seconds until the device takes the change back; null if nothing waits for a confirmation.
  returned: success
  type: int
  sample: null
lines:
  description: How many lines the policy has in the normal form of the platform.
  returned: success
  type: int
  sample: 118
'''
