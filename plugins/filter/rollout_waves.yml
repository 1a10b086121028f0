DOCUMENTATION:
  name: rollout_waves
  short_description: Order the nodes of a staged rollout
  version_added: 1.4.0
  author: ha-mail
  description: One mail server, one load balancer and one database go first, each alone. A node may be all three.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: eligible, groups
  options:
    _input:
      description: The nodes that get the role.
      type: list
      elements: str
      required: true
    eligible:
      description: Those that may go first, the best one first.
      type: list
      elements: str
      required: true
    groups:
      description: The groups of the inventory.
      type: dict
      required: true

EXAMPLES: |
  waves: "{{ ['mail1', 'mail2'] | mail.ha.rollout_waves(['mail2'], {'mailservers': ['mail1', 'mail2']}) }}"

RETURN:
  _value:
    description: Lists of nodes.
    type: list
