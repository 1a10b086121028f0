DOCUMENTATION:
  name: mail_trace_question
  short_description: Find out what to ask all mailservers for, once some have found messages
  version_added: 0.13.0
  author: ha-mail
  description: A message may be delivered, or sent on, by another mailserver than the one that received it. Its Message-ID or Dovecot's session finds it there.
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
      description: Name of the variable with the results of M(mail.ha.mail_log_info).
      type: str
      required: true

EXAMPLES: |
  question: "{{ groups['mailservers'] | mail.ha.mail_trace_question(hostvars, 'found') }}"

RETURN:
  _value:
    description: C(ids) and C(since) for M(mail.ha.mail_log_info). C(ids) is empty if there is nothing to ask for.
    type: dict
