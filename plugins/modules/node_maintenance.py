#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The one maintenance switch of a node."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: node_maintenance
short_description: Take a node out of service and back
version_added: 0.2.0
description:
  - Sets the node's maintenance switch (role node_agent). The loadbalancers follow it within two seconds (agent check), keepalived at once
    (priority of every service VIP and seat), and Patroni within some seconds (a leader hands over). It survives a reboot.
  - Does not wait. To see that sessions and addresses are gone, ask the loadbalancers and the neighbours (M(mail.ha.haproxy_info),
    M(mail.ha.vrrp_info)); to see that another database leads, ask Patroni (M(mail.ha.patroni_info)).
options:
  state:
    description:
      - V(ready) is in service, V(drain) gets no new work but keeps running sessions, V(maint) takes no part at all.
      - With V(drain) and V(maint) the node is the last choice for VIPs, seats and the database's leader, but is still used when all others are gone.
    type: str
    choices: [ready, drain, maint]
    required: true
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Reports what would be set.
  diff_mode:
    details: Shows the state and the VRRP weight.
    support: full
  platform:
    details: Nodes with the role node_agent.
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.posix
seealso:
  - module: mail.ha.haproxy_server
'''

EXAMPLES = r'''
- name: Take this node out of service
  mail.ha.node_maintenance:
    state: drain

- name: Put it back
  mail.ha.node_maintenance:
    state: ready
'''

RETURN = r'''
old:
  description:
    - State and VRRP weight before. The state is V(invalid) if the file had an unknown word. The weight is null after a reboot until
      keepalived starts.
  returned: success
  type: dict
  sample: {state: ready, vrrp_weight: 0}
new:
  description: State and VRRP weight after, or what they would be in check mode.
  returned: success
  type: dict
  sample: {state: drain, vrrp_weight: -250}
'''

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._health import asking, maintenance
from ansible_collections.mail.ha.plugins.module_utils._health.checks.maintenance import PROGRAM, call, status


def ensure(state, check_mode, run):
    """Bring the node to ``state``. ``run`` is asking.run or a stand-in.

    Returns the module's answer; raises MaintenanceError.
    """
    old, goal = status(run), maintenance.wanted(state)
    new = goal
    if old != goal and not check_mode:
        code, output = call(run, *maintenance.command(state))
        new = status(run)
        if code != 0 or new != goal:
            raise maintenance.MaintenanceError('%s %s: exit code %d, "%s"; found %s afterwards, expected %s. Check what else sets it.' % (
                PROGRAM, ' '.join(maintenance.command(state)), code, output.strip(), new, goal))
    return {'changed': old != goal, 'old': old, 'new': new, 'diff': {'before': listing(old), 'after': listing(goal)}}


def listing(found):
    """A status as lines."""
    return 'state %(state)s\nvrrp_weight %(vrrp_weight)s\n' % found


def main():
    """Entry point."""
    module = AnsibleModule(
        argument_spec={'state': {'type': 'str', 'choices': list(maintenance.STATES), 'required': True}},
        supports_check_mode=True,
    )
    try:
        answer = ensure(module.params['state'], module.check_mode, asking.run)
    except maintenance.MaintenanceError as error:
        module.fail_json(msg=str(error))
    module.exit_json(**answer)


if __name__ == '__main__':
    main()
