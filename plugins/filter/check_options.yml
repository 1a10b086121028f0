DOCUMENTATION:
  name: check_options
  short_description: Validate the options of health checks and add their defaults
  version_added: 1.1.0
  author: ha-mail
  description:
    - For the daemon that runs the checks on a node without Ansible.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: commands
  options:
    _input:
      description: Options by the name of the check.
      type: dict
      required: true
    commands:
      description: The commands of the check C(node).
      type: list
      elements: dict
      required: true

EXAMPLES: |
  checks: "{{ cluster_gate_checks | mail.ha.check_options(cluster_gate_commands) }}"

RETURN:
  _value:
    description: Complete options by the name of the check, including C(node).
    type: dict
