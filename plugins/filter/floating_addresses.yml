DOCUMENTATION:
  name: floating_addresses
  short_description: Give each floating address a marker in the overlay network
  version_added: 0.14.0
  author: ha-mail
  description: VRRP moves the marker, and its holder has the hoster move the floating address.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: network
  options:
    _input:
      description: Public addresses.
      type: list
      elements: str
      required: true
    network:
      description: The overlay network.
      type: str
      required: true

EXAMPLES: |
  floating: "{{ ['203.0.113.9'] | mail.ha.floating_addresses('10.250.0.0/24') }}"

RETURN:
  _value:
    description: Entries with C(address) and C(marker).
    type: list
    elements: dict
