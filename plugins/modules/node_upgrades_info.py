#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What an upgrade would do to this node."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: node_upgrades_info
short_description: Find packages to upgrade, services to restart, and reasons for a reboot
version_added: 0.13.0
description:
  - Asks apt which packages it would upgrade, without removing any, from the lists that the node has. Refresh them first.
  - Finds services that still run programs or libraries whose files were replaced, and says whether the machine should be started anew.
options:
  security:
    description: Whether only packages from an archive of security updates count.
    type: bool
    default: false
author:
  - ha-mail (@ha-mail)
attributes:
  platform:
    details: Debian 13.
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: See what there is to upgrade
  mail.ha.node_upgrades_info:
    security: true
  register: upgrades
'''

RETURN = r'''
packages:
  description: What would be upgraded or newly installed.
  returned: success
  type: list
  elements: dict
  sample: [{name: haproxy, old: 3.0.11-1+deb13u4, new: 3.0.11-1+deb13u5, security: true}]
  contains:
    name:
      description: Name of the package.
      returned: always
      type: str
    old:
      description: Installed version; null for a new package.
      returned: always
      type: str
    new:
      description: Version that it would get.
      returned: always
      type: str
    security:
      description: Whether it is a security update.
      returned: always
      type: bool
kept_back:
  description: Packages that apt does not upgrade, because somebody holds them or others would have to go.
  returned: success
  type: list
  elements: str
  sample: []
restart:
  description: Services that run files which were replaced. D-Bus and the network's services are under RV(reboot).
  returned: success
  type: list
  elements: str
  sample: [postfix@-.service]
reboot:
  description: Reasons to start the machine anew, one sentence each.
  returned: success
  type: list
  elements: str
  sample: ["kernel 6.12.43+deb13-amd64 runs, and 6.12.48+deb13-amd64 is installed."]
seconds:
  description: How long the last upgrade of this node took, with all that belongs to it; null if there was none.
  returned: success
  type: int
  sample: 95
'''

import pathlib
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._operations import node_upgrades, upgrade_restarts

SIMULATE = ('apt-get', '--simulate', 'upgrade', '--with-new-pkgs')
SECONDS = 60


def answer(security: bool, run: t.Any, root: pathlib.Path = pathlib.Path('/')) -> dict[str, t.Any]:
    """The answer of this node. ``run`` is asking.run or a stand-in. Raises NoAnswer."""
    packages, kept_back = node_upgrades.packages(asking.ask(run, SIMULATE, SECONDS), security)
    seconds = upgrade_restarts.read_text(root / 'etc/ha-mail/upgrade-seconds').strip()
    return {
        'seconds': int(seconds) if seconds.isdecimal() else None,
        'packages': packages,
        'kept_back': kept_back,
        **upgrade_restarts.due(root),
    }


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={'security': {'type': 'bool', 'default': False}}, supports_check_mode=True)
    try:
        module.exit_json(changed=False, **answer(module.params['security'], asking.run))
    except asking.NoAnswer as error:
        module.fail_json(
            msg=f'What there is to upgrade could not be found out: {error}. If another program uses apt, run again.'
        )


if __name__ == '__main__':
    main()
