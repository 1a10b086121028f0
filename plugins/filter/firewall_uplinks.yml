DOCUMENTATION:
  name: firewall_uplinks
  short_description: List the uplinks of two Linux firewalls
  version_added: 0.9.0
  author: ha-mail
  description:
    - These are the C(uplinks) of the Internet's zone. Empty if that zone has a single interface.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: Zones; each uplink with C(name), C(interface), C(gateways) and C(probes), the preferred one first.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  firewall_pair_uplinks: "{{ mail_firewall.zones | mail.ha.firewall_uplinks }}"

RETURN:
  _value:
    description: >-
      C(name), C(device), C(mark) of its connections, C(table) of its routes, C(gateway4), C(gateway6), C(probes4) and C(probes6) of each; a gateway
      is empty if the provider does not have that address family.
    type: list
    elements: dict
