DOCUMENTATION:
  name: ledger_refusals
  short_description: Say why the loss ledger cannot send to the chosen mailboxes
  version_added: 0.13.0
  author: ha-mail
  description: Names accounts that take no mail, and accounts for which no password is kept.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: accounts, domains, without_password, directory
  options:
    _input:
      description: The chosen addresses.
      type: list
      elements: str
      required: true
    accounts:
      description: The accounts, as in C(mail_accounts).
      type: list
      elements: dict
      required: true
    domains:
      description: The domains, as in C(mail_domains).
      type: list
      elements: dict
      required: true
    without_password:
      description: Chosen addresses for which no password is kept.
      type: list
      elements: str
      required: true
    directory:
      description: Where passwords are kept, for the message.
      type: str
      required: true

EXAMPLES: |
  told: "{{ ['anna@example.org'] | mail.ha.ledger_refusals(mail_accounts, mail_domains, [], mail_secrets_dir ~ '/accounts') }}"

RETURN:
  _value:
    description: One sentence for each reason; empty if the ledger can send to all of them.
    type: list
    elements: str
