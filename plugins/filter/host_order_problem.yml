DOCUMENTATION:
  name: host_order_problem
  short_description: Tell whether AWX would take the hosts in another order
  version_added: 1.0.0
  author: ha-mail
  description: The findings of the inventory check about C(mail_host_order), for a playbook that must refuse on them.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: stated, replicated
  options:
    _input:
      description: Host names by group.
      type: dict
      required: true
    stated:
      description: The value of C(mail_host_order).
      type: dict
      required: true
    replicated:
      description: Whether all mail is on a replicated store, for which the order of the mail servers does not matter.
      type: bool
      required: true

EXAMPLES: |
  problem: "{{ groups | mail.ha.host_order_problem({}, true) }}"

RETURN:
  _value:
    description: The problem and its remedy, or an empty string.
    type: str
