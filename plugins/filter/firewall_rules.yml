DOCUMENTATION:
  name: firewall_rules
  short_description: Select the rules of one host from the service catalogue
  version_added: 0.1.0
  author: ha-mail
  description:
    - A service whose sources have no address is left out, not opened to everybody.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: host, groups, hostvars, admin_networks
  options:
    _input:
      description: Services with C(name), C(from), C(to), C(ports) and C(protocol).
      type: list
      elements: dict
      required: true
    host:
      description: Name of the host.
      type: str
      required: true
    groups:
      description: The groups of the inventory.
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    admin_networks:
      description: Networks in CIDR form. C(admin) in the catalogue means these.
      type: list
      elements: str
      required: true

EXAMPLES: |
  host_firewall_rules: >-
    {{ mail_service_catalogue | mail.ha.firewall_rules(inventory_hostname, groups, hostvars, mail_admin_networks) }}

RETURN:
  _value:
    description: >-
      Rules with C(name), C(protocol), C(ports), C(sources4) and C(sources6); both source lists empty means anybody.
    type: list
    elements: dict
