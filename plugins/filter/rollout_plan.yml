DOCUMENTATION:
  name: rollout_plan
  short_description: Decide which roles go to one node first
  version_added: 1.4.0
  author: ha-mail
  description: A role is staged if its settings are new, and no node needs the others to change with it.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: obstacle
  options:
    _input:
      description: For each node, the result of M(mail.ha.node_configuration).
      type: dict
      required: true
    obstacle:
      description: Why no role can be staged in this run.
      type: str

EXAMPLES: |
  plan: "{{ {'mail1': {'new': true, 'apply': {'postfix': 'forced'}, 'reconfigured': {}}} | mail.ha.rollout_plan }}"

RETURN:
  _value:
    description: C(staged) lists roles, and C(parallel) has the other roles under their reason.
    type: dict
