DOCUMENTATION:
  name: overlay_members
  short_description: Describe the nodes of the overlay network
  version_added: 0.14.0
  author: ha-mail
  description: Nodes without a valid C(mail_address) and C(mail_public_address) are left out.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: hostvars
  options:
    _input:
      description: The groups of the inventory.
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true

EXAMPLES: |
  overlay_members: "{{ groups | mail.ha.overlay_members(hostvars) }}"

RETURN:
  _value:
    description: Nodes with C(name), C(address), C(public_address), C(tunnel_address) and C(mac).
    type: list
    elements: dict
