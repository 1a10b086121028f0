DOCUMENTATION:
  name: members
  short_description: List hosts with name, address and full name, as roles take them
  version_added: 0.1.0
  author: ha-mail
  description:
    - Hosts without C(mail_address) have no service address and are left out.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: hostvars, domain, dual_stack
  options:
    _input:
      description: Host names.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    domain:
      description: DNS domain of the nodes.
      type: str
      required: true
    dual_stack:
      description: Add C(address6) to hosts that have a C(mail_address6).
      type: bool
      default: false

EXAMPLES: |
  etcd_members: "{{ groups['databases'] | mail.ha.members(hostvars, 'nodes.example.org') }}"

RETURN:
  _value:
    description: One dictionary per host with C(name), C(address), C(fqdn), and C(address6) if O(dual_stack) is set and the host has one.
    type: list
    elements: dict
