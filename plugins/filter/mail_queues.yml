DOCUMENTATION:
  name: mail_queues
  short_description: Show what waits in the queues of all mailservers
  version_added: 0.13.0
  author: ha-mail
  description: Puts together what M(mail.ha.postfix_queue_info) found on each of them.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: hostvars, register
  options:
    _input:
      description: The mailservers.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    register:
      description: Name of the variable with the results of M(mail.ha.postfix_queue_info).
      type: str
      required: true

EXAMPLES: |
  report: "{{ groups['mailservers'] | mail.ha.mail_queues(hostvars, 'queue') }}"

RETURN:
  _value:
    description: C(nodes) with their queues, C(missing) with the reason for each node that did not answer, and C(text) for a terminal.
    type: dict
