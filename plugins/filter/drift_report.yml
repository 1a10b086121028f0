DOCUMENTATION:
  name: drift_report
  short_description: Compare the running settings of nodes that should be alike
  version_added: 0.2.0
  author: ha-mail
  description:
    - Compares the results of P(mail.ha.twin_state_info#module) from every node. The majority decides which node differs.
    - Names and addresses of the nodes themselves do not count as a difference.
    - A node without an answer, and a subject that could not be read, are reported as problems.
  positional: hostvars, domain, register
  options:
    _input:
      description: Groups of hosts that should be alike, each as a list of names.
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    domain:
      description: DNS domain of the nodes.
      type: str
      required: true
    register:
      description:
        - Variable in which a loop over the groups registered the answers.
        - Or the common prefix of one variable for each group, such as V(check_drift_) for C(check_drift_mailservers).
      type: str
      required: true

EXAMPLES: |
  report: "{{ {'mailservers': groups['mailservers']} | mail.ha.drift_report(hostvars, 'nodes.example.org', 'check_drift') }}"

RETURN:
  _value:
    description:
      - C(differences) with C(group), C(subject), C(setting), C(values) by host, C(odd) (hosts) and C(message); C(problems), sentences; C(compared),
        number of settings for each name; C(text) for a terminal.
    type: dict
