DOCUMENTATION:
  name: firewall_sides
  short_description: List the networks in which two Linux firewalls share an address
  version_added: 0.4.0
  author: ha-mail
  description:
    - These are the zones with C(virtual) addresses and the C(uplinks) of the Internet, described for one member.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: own, peer
  options:
    _input:
      description: Zones, with C(name), C(interface), C(vrid), C(virtual) and C(neighbours); or with C(uplinks), which have C(gateways) as neighbours.
      type: list
      elements: dict
      required: true
    own:
      description: Addresses of this member, by the name of the zone or uplink.
      type: dict
      required: true
    peer:
      description: The same for the other member.
      type: dict
      required: true

EXAMPLES: |
  firewall_pair_sides: "{{ mail_firewall.zones | mail.ha.firewall_sides(mail_firewall_addresses, hostvars['fw2'].mail_firewall_addresses) }}"

RETURN:
  _value:
    description: C(name), C(device), C(address), C(peer), C(vrid), C(virtual) and C(neighbours) of each; names can be used in shell variables.
    type: list
    elements: dict
