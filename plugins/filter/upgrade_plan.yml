DOCUMENTATION:
  name: upgrade_plan
  short_description: Plan the upgrade of a running cluster
  version_added: 0.13.0
  author: ha-mail
  description: Says which node is upgraded when, and what is done to it. Those that carry least come first, leaders last.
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
        - Names of the variables in which the nodes have C(upgrades), the result of M(mail.ha.node_upgrades_info), C(configuration), the checksum that
          site.yml left there as M(ansible.builtin.slurp) reads it, and C(begun), whether an earlier run was interrupted there (M(ansible.builtin.stat)).
      type: dict
      required: true
    verdict:
      description: What M(mail.ha.cluster_health_info) says.
      type: dict
      required: true
    words:
      description:
        - What was asked for, C(reboot) (auto, always, never), C(only) (names of hosts) and C(most) (turns for each kind of node, 0 for all).
        - C(checksum) of the configuration that the nodes should have.
      type: dict
      required: true

EXAMPLES: |
  plan: "{{ nodes | mail.ha.upgrade_plan(hostvars, registers, verdict, {'reboot': 'auto', 'only': [], 'most': 0}) }}"

RETURN:
  _value:
    description: C(turns), in order, and C(text) for a terminal.
    type: dict
