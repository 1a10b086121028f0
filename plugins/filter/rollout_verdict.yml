DOCUMENTATION:
  name: rollout_verdict
  short_description: Judge the probes of a changed node
  version_added: 1.4.0
  author: ha-mail
  description: A probe that did not run has failed.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: before
  options:
    _input:
      description: The results of a loop of M(mail.ha.mail_path_check).
      type: list
      elements: dict
      required: true
    before:
      description: The verdict before a change. What passed then must pass now; by default everything must.
      type: dict

EXAMPLES: |
  verdict: "{{ [] | mail.ha.rollout_verdict({'passed': ['login to imaps']}) }}"

RETURN:
  _value:
    description: C(passed) and C(failures), whether the node C(works) at all, spam C(scores), and C(seconds).
    type: dict
