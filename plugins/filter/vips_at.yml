DOCUMENTATION:
  name: vips_at
  short_description: Name service VIPs and spread them over the load balancers
  version_added: 0.2.0
  author: ha-mail
  description: C(mail_service_vips) of a site, from the addresses that are in DNS.
  positional: loadbalancers
  options:
    _input:
      description: Addresses of the service, IPv4 or IPv6.
      type: list
      elements: str
      required: true
    loadbalancers:
      description: Hosts of the group C(loadbalancers).
      type: list
      elements: str
      required: true

EXAMPLES: |
  mail_service_vips: "{{ ['192.0.2.101', '192.0.2.102'] | mail.ha.vips_at(groups['loadbalancers']) }}"

RETURN:
  _value:
    description: VIPs with C(name), C(address), C(vrid) and C(prefers).
    type: list
    elements: dict
