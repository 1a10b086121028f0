DOCUMENTATION:
  name: cluster_nodes
  short_description: Describe all nodes of the cluster
  version_added: 0.2.0
  author: ha-mail
  description:
    - Hosts of the groups C(loadbalancers), C(mailservers), C(databases), C(monitors) and C(backups), in the form that M(mail.ha.cluster_health_info) takes.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: hostvars
  options:
    _input:
      description: The groups of the inventory.
      type: dict
      required: true
    hostvars:
      description: Variables of all hosts, C(mail_address) among them.
      type: dict
      required: true

EXAMPLES: |
  cluster_gate_nodes: "{{ groups | mail.ha.cluster_nodes(hostvars) }}"

RETURN:
  _value:
    description: For each host C(groups) and C(address).
    type: dict
