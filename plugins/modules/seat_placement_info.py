#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: seat_placement_info
short_description: Read the placement of the seats that a mailserver has stored
version_added: 0.14.0
description:
  - Returns which mailservers hold each seat according to this node, and whether the node has to be converted from the
    dsync replicator. A node that was never set up returns empty values.
options:
  root:
    description: Directory below which the files of the node are; empty for the running system.
    type: str
    default: ''
author:
  - ha-mail (@ha-mail)
attributes:
  platform:
    details: Mailservers.
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Read the stored placement
  mail.ha.seat_placement_info:
  register: report
'''

RETURN = r'''
placement:
  description: The holders of each seat, the mailservers of the site then, and a number that grows with each change.
  returned: success
  type: dict
  sample: {"serial": 2, "mailservers": ["mail1", "mail2"], "seats": {"seat01": ["mail1", "mail2"]}}
written:
  description: When RV(placement) was written, in Unix seconds.
  returned: success
  type: float
  sample: 1798761600.5
applied:
  description: The holders and additional replicas with which the replicator of this node is configured.
  returned: success
  type: dict
  sample: {"seats": {"seat01": ["mail1", "mail2"]}, "further": {}}
dsync:
  description: Whether the node has the two-way replicator of an earlier version.
  returned: success
  type: bool
  sample: false
converting:
  description: Whether a conversion from that replicator began on this node and has not finished.
  returned: success
  type: bool
  sample: false
'''

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._store import seat_placement


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={'root': {'type': 'str', 'default': ''}}, supports_check_mode=True)
    module.exit_json(changed=False, **seat_placement.read(module.params['root']))


if __name__ == '__main__':
    main()
