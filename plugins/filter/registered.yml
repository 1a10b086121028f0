DOCUMENTATION:
  name: registered
  short_description: Collect the checks that all roles register for a node
  version_added: 0.12.0
  author: ha-mail
  description:
    - Lists of several roles are joined.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: kind, groups
  options:
    _input:
      description: What each role registers. The keys are the names of the roles' variables.
      type: dict
      required: true
    kind:
      description:
        - V(checks) are options by the name of the check, V(commands) a list, both for M(mail.ha.node_report_info).
        - V(drift) are options of M(mail.ha.twin_state_info).
        - V(scrape) are the sources of native metrics, and V(alerts) the names of alert rule files.
      type: str
      choices: [checks, commands, drift, scrape, alerts]
      required: true
    groups:
      description: Groups of the node. Every node is in the group C(nodes).
      type: list
      elements: str
      required: true

EXAMPLES: |
  cluster_gate_commands: "{{ __registers | mail.ha.registered('commands', ['nodes'] + group_names) }}"

RETURN:
  _value:
    description: The collected checks, in the form of O(kind).
    type: raw
