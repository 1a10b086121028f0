DOCUMENTATION:
  name: vip_holders
  short_description: Choose the loadbalancers of each service VIP
  version_added: 0.1.0
  author: ha-mail
  description:
    - The one in C(prefers) comes first, then the others in the given order.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: loadbalancers
  options:
    _input:
      description: Service VIPs with C(name), C(address), C(vrid) and C(prefers).
      type: list
      elements: dict
      required: true
    loadbalancers:
      description: Host names of the loadbalancers.
      type: list
      elements: str
      required: true

EXAMPLES: |
  keepalived_instances: "{{ mail_service_vips | mail.ha.vip_holders(groups['loadbalancers']) }}"

RETURN:
  _value:
    description: The VIPs, each with C(holders), the first of which is preferred.
    type: list
    elements: dict
