DOCUMENTATION:
  name: ledger_accounts
  short_description: List the mailboxes that the loss ledger can send to
  version_added: 0.13.0
  author: ha-mail
  description:
    - Leaves out accounts that take no mail (C(state) is C(absent), or C(enabled) is false, of the account or of its domain), and those with a quota
      or a password of their own.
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
  accounts: "{{ mail_accounts | mail.ha.ledger_accounts(mail_domains) }}"

RETURN:
  _value:
    description: Their addresses.
    type: list
    elements: str
