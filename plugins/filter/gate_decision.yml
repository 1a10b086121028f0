DOCUMENTATION:
  name: gate_decision
  short_description: Decide whether the role cluster_gate lets a play continue
  version_added: 1.0.0
  author: ha-mail
  description:
    - Applies the first of O(may_lose), O(unused) and O(well) that names a host.
    - Without any, the cluster must be fully redundant.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: nodes
  options:
    _input:
      description: The result of M(mail.ha.cluster_health_info).
      type: dict
      required: true
    nodes:
      description: The nodes that must have answered, by name.
      type: dict
      required: true
    may_lose:
      description: A node that the cluster must be able to lose.
      type: str
      default: ''
    unused:
      description: A node that must carry no load.
      type: str
      default: ''
    well:
      description: A node that must be healthy.
      type: str
      default: ''

EXAMPLES: |
  decision: "{{ cluster_gate_verdict | mail.ha.gate_decision(cluster_gate_nodes, may_lose='mail2') }}"

RETURN:
  _value:
    description: C(open), a boolean, and C(refusal), the message if it is false.
    type: dict
