DOCUMENTATION:
  name: near
  short_description: Select the floating addresses in a host's own networks
  version_added: 0.2.0
  author: ha-mail
  description: A host can ask its neighbours only for these (ARP, neighbour discovery).
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: networks, own
  options:
    _input:
      description: Service VIPs and seats with C(name), C(address) and perhaps C(address6).
      type: list
      elements: dict
      required: true
    networks:
      description: Networks of the site with C(name) and C(cidr).
      type: list
      elements: dict
      required: true
    own:
      description: Addresses of the host.
      type: list
      elements: str
      required: true

EXAMPLES: |
  addresses: "{{ mail_seats | mail.ha.near(mail_networks, [mail_address]) }}"

RETURN:
  _value:
    description: C(name) and C(address), one entry for each address.
    type: list
    elements: dict
