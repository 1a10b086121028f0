DOCUMENTATION:
  name: with_checks
  short_description: Add the names of its checks to each node
  version_added: 0.12.0
  author: ha-mail
  description:
    - These are the checks that roles register for the node's groups. M(mail.ha.cluster_health_info) expects an answer to each.
    - Fails with a sentence for each unknown name in O(registers).
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: registers
  options:
    _input:
      description: The nodes, as P(mail.ha.cluster_nodes#filter) returns them.
      type: dict
      required: true
    registers:
      description: What each role registers. The keys are the names of the roles' variables.
      type: dict
      required: true

EXAMPLES: |
  cluster_gate_nodes: "{{ groups | mail.ha.cluster_nodes(hostvars) | mail.ha.with_checks(__registers) }}"

RETURN:
  _value:
    description: The nodes, each with C(checks), the names in the order in which they run.
    type: dict
