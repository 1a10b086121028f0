DOCUMENTATION:
  name: drift_groups
  short_description: List the nodes that are compared with each other
  version_added: 0.12.0
  author: ha-mail
  description:
    - Returns each group for which a role registers settings that have to be the same.
    - Fails with a sentence for each unknown name in the registers.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: groups
  options:
    _input:
      description: What each role registers. The keys are the names of the roles' variables.
      type: dict
      required: true
    groups:
      description: The groups of the inventory.
      type: dict
      required: true

EXAMPLES: |
  compared: "{{ __registers | mail.ha.drift_groups(groups) }}"   # {nodes: [lb1, lb2, mail1], loadbalancers: [lb1, lb2]}

RETURN:
  _value:
    description: Hosts by the name of the group. All nodes are in the group C(nodes).
    type: dict
