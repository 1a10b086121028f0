DOCUMENTATION:
  name: gate_reports
  short_description: Collect the reports that the role cluster_gate gathered
  version_added: 1.0.0
  author: ha-mail
  description:
    - Reads each host's latest report, and gives the result of a firewall the same form.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: firewalls, hostvars, current_round
  options:
    _input:
      description: The nodes of the cluster, by name.
      type: dict
      required: true
    firewalls:
      description: The firewalls that were checked, by name.
      type: dict
      required: true
    hostvars:
      description: Variables of all hosts.
      type: dict
      required: true
    current_round:
      description: Name of the current round.
      type: str
      required: true

EXAMPLES: |
  reports: "{{ cluster_gate_nodes | mail.ha.gate_reports(cluster_gate_firewalls, hostvars, current_round) }}"

RETURN:
  _value:
    description: The reports by host, as M(mail.ha.cluster_health_info) takes them.
    type: dict
