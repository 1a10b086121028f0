DOCUMENTATION:
  name: with_passwords
  short_description: Fill in the passwords of accounts that have neither password nor hash
  version_added: 0.1.0
  author: ha-mail
  description:
    - Leaves accounts with C(password) or C(password_hash), and those with C(state=absent), as they are.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: passwords, placeholder
  options:
    _input:
      description: List of accounts.
      type: list
      elements: dict
      required: true
    passwords:
      description: Passwords by address.
      type: dict
      required: true
    placeholder:
      description: Password for accounts that are not in O(passwords).
      type: str
    exempt:
      description: Addresses of accounts that get no generated password, because they have one from elsewhere.
      type: list
      elements: str

EXAMPLES: |
  accounts: "{{ mail_accounts | mail.ha.with_passwords({'anna@example.org': generated}) }}"

RETURN:
  _value:
    description: The list of accounts with their passwords.
    type: list
    elements: dict
