#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""A forced failover to this node."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: patroni_takeover
short_description: Make this node's PostgreSQL the leader in place of lost nodes
version_added: 1.0.0
description:
  - Promotes this member although it may lack commits of the lost nodes, and waits until it confirms a commit.
  - That commit marks the database as recovered, so that backup hosts start a new WAL archive.
  - Does nothing if this member streams from a leader that is not lost. etcd must have a quorum.
options:
  name:
    description: Name of this member in Patroni.
    type: str
    required: true
  lost:
    description: Names of the lost members.
    type: list
    elements: str
    required: true
  scope:
    description: Name of Patroni's cluster in etcd.
    type: str
    default: ha-mail
  port:
    description: TCP port of PostgreSQL.
    type: int
    default: 5432
  timeout:
    description: Seconds until the module gives up.
    type: int
    default: 180
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    description: Can run in check mode.
    support: none
  diff_mode:
    description: Returns details of what has changed.
    support: none
extends_documentation_fragment:
  - mail.ha.attributes.posix
"""

EXAMPLES = r"""
- name: Lead the directory
  mail.ha.patroni_takeover:
    name: mail3
    lost: [mail1, mail2]
"""

RETURN = r"""
leader:
  description: Name of the leader.
  returned: success
  type: str
  sample: mail3
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._operations import survivor


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "lost": {"type": "list", "elements": "str", "required": True},
            "scope": {"type": "str", "default": "ha-mail"},
            "port": {"type": "int", "default": 5432},
            "timeout": {"type": "int", "default": 180},
        },
    )
    try:
        leader, changed = survivor.take_over(
            *(module.params[key] for key in ("name", "lost", "scope", "port", "timeout"))
        )
    except survivor.Failure as failure:
        module.fail_json(msg=str(failure))
    module.exit_json(changed=changed, leader=leader)


if __name__ == "__main__":
    main()
