#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: firewall_upgrade
short_description: Upgrade Debian's packages on a firewall that carries no traffic
version_added: 0.13.0
description:
  - Upgrades the packages, then restarts what runs replaced files, or the machine where that is needed, and waits until the firewall can take over again.
  - Fails on the active member, unless there is nothing to do.
  - Only for the platform C(linux). Others are upgraded by their vendor's way, and the module says so.
options:
  security:
    description: Whether only security updates are installed.
    type: bool
    default: false
  reboot:
    description: Whether to reboot; V(auto) does so for a new kernel, an outdated network service, or if a package asks.
    type: str
    choices: [auto, always, never]
    default: auto
  deadline:
    description: Time limit in seconds until the machine is back after a reboot.
    type: int
    default: 900
extends_documentation_fragment:
  - mail.ha.firewall
  - mail.ha.attributes
  - mail.ha.attributes.action
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Refreshes the lists of packages, and reports what would be done.
  diff_mode:
    details: Shows the packages with their versions.
    support: full
seealso:
  - module: mail.ha.firewall_failover
  - module: mail.ha.node_upgrades_info
'''

EXAMPLES = r'''
- name: Upgrade the standby
  mail.ha.firewall_upgrade:
    platform: "{{ mail_firewall_platform }}"
    security: true
'''

RETURN = r'''
packages:
  description: What was upgraded, or would be.
  returned: success
  type: list
  elements: dict
  sample: [{name: conntrackd, old: "1:1.4.8-1", new: "1:1.4.8-2", security: false}]
kept_back:
  description: Packages that apt does not upgrade, because somebody holds them or others would have to go.
  returned: success
  type: list
  elements: str
  sample: []
refresh_errors:
  description: Package lists that apt could not fetch. If there are any, upgrades may be missing from RV(packages).
  returned: success
  type: list
  elements: str
  sample: []
restart:
  description: Services that ran replaced files before this task.
  returned: success
  type: list
  elements: str
  sample: []
reboot:
  description: Reasons to start the machine anew before this task, one sentence each.
  returned: success
  type: list
  elements: str
  sample: []
work:
  description: All of it in words; empty if there is nothing to do.
  returned: success
  type: str
  sample: "1 package (conntrackd 1:1.4.8-1 -> 1:1.4.8-2)"
rebooted:
  description: Whether the machine was started anew.
  returned: success
  type: bool
  sample: false
'''
