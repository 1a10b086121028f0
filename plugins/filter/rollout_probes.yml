DOCUMENTATION:
  name: rollout_probes
  short_description: Choose the probes for a changed node
  version_added: 1.4.0
  author: ha-mail
  description: The probes are those of M(mail.ha.mail_path_check), grouped by the node that runs them.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: role, held_seats, only
  options:
    _input:
      description: The node and its cluster, as the wiring describes them.
      type: dict
      required: true
    role:
      description: The role that changes; empty for all.
      type: str
      required: true
    held_seats:
      description: The names of the seats that the node holds.
      type: list
      elements: str
      required: true
    only:
      description: The names of the probes to run; by default all.
      type: list
      elements: str

EXAMPLES: |
  calls: "{{ node | mail.ha.rollout_probes('postfix', ['seat01']) }}"

RETURN:
  _value:
    description: Items with C(source) and C(probes).
    type: list
