DOCUMENTATION:
  name: named_addresses
  short_description: List the hosts or seats of an entry of mail_sites
  version_added: 1.2.0
  author: ha-mail
  description:
    - Gives every name a full name in the domain of the nodes.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: domain
  options:
    _input:
      description: Addresses by name.
      type: dict
      required: true
    domain:
      description: DNS domain of the nodes.
      type: str
      required: true

EXAMPLES: |
  members: "{{ {'far1': '198.51.100.21'} | mail.ha.named_addresses('nodes.example.org') }}"

RETURN:
  _value:
    description: One dictionary per name with C(name), C(address) and C(fqdn), sorted by name.
    type: list
    elements: dict
