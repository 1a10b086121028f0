DOCUMENTATION:
  name: upgrade_plan
  short_description: Plan the upgrade of a running cluster
  version_added: 0.13.0
  author: ha-mail
  description: Says which node is upgraded when, and what is done to it. Those that carry least come first, leaders last.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: hostvars, registers, verdict, words
  options:
    _input:
      description: The nodes by name, each with its C(groups).
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    registers:
      description:
        - Names of the variables in which the nodes have C(upgrades), the result of M(mail.ha.node_upgrades_info), C(configuration), that of
          M(mail.ha.node_configuration), and C(begun), whether an earlier run was interrupted there (M(ansible.builtin.stat)).
      type: dict
      required: true
    verdict:
      description: What M(mail.ha.cluster_health_info) says.
      type: dict
      required: true
    words:
      description:
        - What was asked for, C(reboot) (auto, always, never), C(only) (names of hosts) and C(most) (turns for each kind of node, 0 for all).
        - With C(checksum), C(configuration) is instead a file as M(ansible.builtin.slurp) reads it, and a node is
          outdated unless that file holds this checksum.
      type: dict
      required: true

EXAMPLES: |
  plan: "{{ nodes | mail.ha.upgrade_plan(hostvars, registers, verdict, {'reboot': 'auto', 'only': [], 'most': 0}) }}"

RETURN:
  _value:
    description: C(turns), in order, and C(text) for a terminal.
    type: dict
