DOCUMENTATION:
  name: dns_records
  short_description: List the DNS records that a site needs
  version_added: 1.2.0
  author: ha-mail
  description: >-
    Names have no final dot, and values are in zone file syntax.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: The result of P(mail.ha.dns_site#filter).
      type: dict
      required: true
    domain:
      description: Only the records at and below this name.
      type: str

EXAMPLES: |
  result: "{{ __dns_site | mail.ha.dns_records }}"

RETURN:
  _value:
    description: Records with C(name), C(type), C(value), C(kind) and C(publish_last).
    type: list
