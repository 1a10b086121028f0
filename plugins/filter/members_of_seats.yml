DOCUMENTATION:
  name: members_of_seats
  short_description: List seats as entries of a hosts file
  version_added: 0.1.0
  author: ha-mail
  description:
    - Gives every seat a full name in the domain of the nodes.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: domain
  options:
    _input:
      description: Seats with C(name) and C(address).
      type: list
      elements: dict
      required: true
    domain:
      description: DNS domain of the nodes.
      type: str
      required: true

EXAMPLES: |
  base_hosts: "{{ mail_seats | mail.ha.members_of_seats('nodes.example.org') }}"

RETURN:
  _value:
    description: One dictionary per seat with C(name), C(address) and C(fqdn).
    type: list
    elements: dict
