DOCUMENTATION:
  name: lock_verdict
  short_description: Decide whether a run holds the cluster lock
  version_added: 1.0.0
  author: ha-mail
  description: A run holds the lock if a majority of the lock nodes grant it and none names another holder.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: nodes, held, needs_majority
  options:
    _input:
      description: Results of M(mail.ha.cluster_lock), each with the name of its C(node).
      type: list
      elements: dict
      required: true
    nodes:
      description: The names of all lock nodes.
      type: list
      elements: str
      required: true
    held:
      description: C(lock) of the earlier verdict for a renewal, otherwise empty.
      type: dict
      required: true
    needs_majority:
      description: Whether too few answers are an error instead of a warning.
      type: bool
      default: true

EXAMPLES: |
  verdict: "{{ answers.results | mail.ha.lock_verdict(groups['databases'], {}) }}"

RETURN:
  _value:
    description: C(error) and C(warning), empty if there is none, and C(lock) with C(id), C(nodes) and C(needed).
    type: dict
