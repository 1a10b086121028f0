DOCUMENTATION:
  name: needs_password
  short_description: Find accounts that need a generated password
  version_added: 0.1.0
  author: ha-mail
  description:
    - They have neither C(password) nor C(password_hash), and not C(state=absent).
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: List of accounts.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  addresses: "{{ mail_accounts | mail.ha.needs_password }}"

RETURN:
  _value:
    description: Addresses, in the order of the list.
    type: list
    elements: str
