DOCUMENTATION:
  name: floating_vips
  short_description: Make VRRP instances of the markers of floating addresses
  version_added: 0.14.0
  author: ha-mail
  description: The instances are spread over the load balancers.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: loadbalancers
  options:
    _input:
      description: The result of P(mail.ha.floating_addresses#filter).
      type: list
      elements: dict
      required: true
    loadbalancers:
      description: Hosts of the group C(loadbalancers).
      type: list
      elements: str
      required: true

EXAMPLES: |
  vips: "{{ floating | mail.ha.floating_vips(groups['loadbalancers']) }}"

RETURN:
  _value:
    description: VIPs with C(name), C(address), C(vrid) and C(prefers).
    type: list
    elements: dict
