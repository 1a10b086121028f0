DOCUMENTATION:
  name: dns_zone_file
  short_description: Write the DNS records that a site needs as a zone file
  version_added: 1.2.0
  author: ha-mail
  description: >-
    Names are absolute. There are no SOA and NS records.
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
  result: "{{ __dns_site | mail.ha.dns_zone_file }}"

RETURN:
  _value:
    description: The text.
    type: str
