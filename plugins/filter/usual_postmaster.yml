DOCUMENTATION:
  name: usual_postmaster
  short_description: Find who reads the mail to postmaster@ and abuse@ where nobody is named
  version_added: 0.13.0
  author: ha-mail
  description: The first account of the first domain that takes mail.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: The lists C(mail_domains) and C(mail_accounts).
      type: dict
      required: true

EXAMPLES: |
  address: "{{ {'mail_domains': mail_domains, 'mail_accounts': mail_accounts} | mail.ha.usual_postmaster }}"

RETURN:
  _value:
    description: An address, or nothing where there is none.
    type: str
