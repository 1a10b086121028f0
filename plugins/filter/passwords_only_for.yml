DOCUMENTATION:
  name: passwords_only_for
  short_description: Leave out the passwords of all other accounts
  version_added: 0.13.0
  author: ha-mail
  description:
    - An account that exists keeps its password if none is given. To compare it with a given one takes a hundredth of a second for each account.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: addresses
  options:
    _input:
      description: List of accounts.
      type: list
      elements: dict
      required: true
    addresses:
      description: Addresses of the accounts that keep C(password) and C(password_hash).
      type: list
      elements: str
      required: true

EXAMPLES: |
  accounts: "{{ mail_accounts | mail.ha.passwords_only_for(['anna@example.org']) }}"

RETURN:
  _value:
    description: The list of accounts.
    type: list
    elements: dict
