DOCUMENTATION:
  name: secrets_refusal
  short_description: Decide whether a run has the secrets of its site
  version_added: 1.0.0
  author: ha-mail
  description: The CA and the keys of backups and archive must match on all nodes, and other secrets on a majority.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: For each node, C(secrets) as M(mail.ha.node_release) returns it.
      type: dict
      required: true

EXAMPLES: |
  refusal: "{{ {'mail1': {'login_guard': 'missing'}} | mail.ha.secrets_refusal }}"

RETURN:
  _value:
    description: Why the run must stop, with the remedy. Empty if it may continue.
    type: str
