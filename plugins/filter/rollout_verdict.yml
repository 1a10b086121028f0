DOCUMENTATION:
  name: rollout_verdict
  short_description: Judge the probes of a changed node
  version_added: 1.4.0
  author: ha-mail
  description: A probe that did not run has failed.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: expected
  options:
    _input:
      description: The results of a loop of M(mail.ha.mail_path_check).
      type: list
      elements: dict
      required: true
    expected:
      description: The names of the probes that must pass; by default all.
      type: list
      elements: str

EXAMPLES: |
  verdict: "{{ [] | mail.ha.rollout_verdict(['login to imaps']) }}"

RETURN:
  _value:
    description: C(passed) and C(failures), whether the node C(works) at all, and C(seconds).
    type: dict
