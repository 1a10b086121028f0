DOCUMENTATION:
  name: domain_name
  short_description: Write a domain as DNS does
  version_added: 1.2.0
  author: ha-mail
  description: >-
    Lower case, no final dot, and international labels in their C(xn--) form. An invalid name stays invalid.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: A domain.
      type: str
      required: true

EXAMPLES: |
  result: "{{ 'Example.ORG.' | mail.ha.domain_name }}"

RETURN:
  _value:
    description: The domain.
    type: str
