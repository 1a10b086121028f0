#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: firewall_info
short_description: Read role, synchronisation and policy of a firewall
version_added: 0.4.0
description:
  - Reads one member of a firewall pair over the connection P(mail.ha.netmiko#connection), and lists its problems.
options:
  gather_policy:
    description: Whether to read the policies too, the one in force and the saved one.
    type: bool
    default: false
  expected_role:
    description: Expected role of the member. Another role is listed in RV(problems).
    type: str
    choices: [any, active, standby]
    default: any
  new_login:
    description: Whether to log in again first, which proves that logins still work.
    type: bool
    default: false
    version_added: 0.5.0
extends_documentation_fragment:
  - mail.ha.firewall
  - mail.ha.attributes.read_only
  - mail.ha.attributes.action
author:
  - ha-mail (@ha-mail)
seealso:
  - module: mail.ha.firewall_config
  - module: mail.ha.firewall_failover
'''

EXAMPLES = r'''
- name: Ask both members
  hosts: firewalls
  connection: mail.ha.netmiko
  gather_facts: false
  tasks:
    - name: The pair can lose either of them
      mail.ha.firewall_info:
        platform: "{{ mail_firewall_platform }}"
      register: firewall
      failed_when: firewall is failed or firewall.problems | length > 0
'''

RETURN = r'''
facts:
  description: State of the member and, as it sees it, of its peer.
  returned: success
  type: dict
  sample: {platform: juniper_junos, version: 21.4R3-S5.4, hostname: fw1, model: srx345, role: active, peer: standby, in_sync: true,
           sync: "configuration synchronised, no monitor failures", sessions: 812, uplinks: [{name: reth0, up: true}], providers: [], armed: null}
  contains:
    platform:
      description: Platform, as netmiko names it.
      returned: always
      type: str
    version:
      description: Version of its software.
      returned: always
      type: str
    hostname:
      description: Its own name.
      returned: always
      type: str
    model:
      description: Its model, if known.
      returned: always
      type: str
    role:
      description: V(active), V(standby), V(fault) (cannot take over) or V(alone) (has no peer).
      returned: always
      type: str
    peer:
      description: V(active), V(standby), V(fault) or V(absent), as seen from here.
      returned: always
      type: str
    in_sync:
      description: Whether configuration and sessions of both are the same.
      returned: always
      type: bool
    sync:
      description: The device's own words about that.
      returned: always
      type: str
    sessions:
      description: Number of sessions; null if unknown.
      returned: always
      type: int
    uplinks:
      description: Interfaces that it watches, each with C(name) and C(up).
      returned: always
      type: list
      elements: dict
    providers:
      description: >-
        What lies behind the uplinks of a Linux member that has more than one, each with C(name) of the uplink, C(version) of IP and C(alive), whether
        something out there answers. One that is dead is no problem of the member.
      returned: always
      type: list
      elements: dict
      version_added: 0.9.0
    armed:
      description: Seconds until it takes a change back by itself; null if none waits for a confirmation.
      returned: always
      type: int
    left:
      description: >-
        What a change that it took back by itself has left behind, in a sentence; empty if nothing. The next run of M(mail.ha.firewall_config) puts it
        right.
      returned: with C(fortinet)
      type: str
      version_added: 0.12.0
problems:
  description: One sentence for each difference from the inventory, and for each reason why the peer could not take over.
  returned: success
  type: list
  elements: str
  sample: []
replicated:
  description: Whether changes are made on the active member only, which sends them to the other one.
  returned: success
  type: bool
  sample: true
running:
  description: The policy in force, in the normal form of the platform.
  returned: when O(gather_policy=true)
  type: list
  elements: str
  sample: [set groups ha-mail security policies from-zone wan to-zone dmz policy ...]
common:
  description: Lines of the policy in force that have to be the same on both members.
  returned: when O(gather_policy=true)
  type: list
  elements: str
  sample: []
restored:
  description: Lines of the policy in force that return when a change is taken back. On Linux, packages and programs are not taken back.
  returned: when O(gather_policy=true)
  type: list
  elements: str
  sample: []
  version_added: 0.10.0
saved:
  description: The policy after a reboot.
  returned: when O(gather_policy=true)
  type: list
  elements: str
  sample: []
'''
