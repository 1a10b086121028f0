DOCUMENTATION:
  name: probe_accounts
  short_description: List the accounts that can send and read a test message
  version_added: 0.13.0
  author: ha-mail
  description:
    - Leaves out accounts that take no mail, that forward it, or that have only a C(password_hash).
    - Accounts with a quota or a password in the inventory come last.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: domains
  options:
    _input:
      description: The accounts, as in C(mail_accounts).
      type: list
      elements: dict
      required: true
    domains:
      description: The domains, as in C(mail_domains).
      type: list
      elements: dict
      required: true

EXAMPLES: |
  accounts: "{{ mail_accounts | mail.ha.probe_accounts(mail_domains) }}"

RETURN:
  _value:
    description: Their addresses.
    type: list
    elements: str
