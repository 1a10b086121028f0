DOCUMENTATION:
  name: firewall_local_rules
  short_description: Make the rules for connections to a Linux firewall itself
  version_added: 0.4.0
  author: ha-mail
  description:
    - Allows SSH from administrators, and VRRP, connection states and health messages from the peer, each only on the interface where the peer is.
    - Fails without networks of administrators, because nobody could log in.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: sides, sync
  options:
    _input:
      description: Networks of the administrators.
      type: list
      elements: str
      required: true
    sides:
      description: What the filter P(mail.ha.firewall_sides#filter) returns.
      type: list
      elements: dict
      required: true
    sync:
      description: Link between the two; C(device) is its interface, and C(peer) the address of the peer there.
      type: dict
      required: true

EXAMPLES: |
  firewall_pair_local: "{{ mail_admin_networks | mail.ha.firewall_local_rules(firewall_pair_sides, {'device': 'sync0', 'peer': '192.0.2.2'}) }}"

RETURN:
  _value:
    description: Rules with C(name), C(protocol), C(ports), C(sources4), C(sources6) and C(device).
    type: list
    elements: dict
