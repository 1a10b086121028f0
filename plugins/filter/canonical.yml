DOCUMENTATION:
  name: canonical
  short_description: Write domains and addresses as the directory does
  version_added: 1.2.0
  author: ha-mail
  description: >-
    Lower case, no final dot, and international labels in their C(xn--) form. Other keys of an entry, such as passwords,
    stay as they are.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: An address, or a list such as C(mail_domains), C(mail_accounts), C(mail_aliases), C(mail_senders).
      type: raw
      required: true

EXAMPLES: |
  result: "{{ mail_accounts | mail.ha.canonical }}"

RETURN:
  _value:
    description: The input in its canonical spelling.
    type: raw
