DOCUMENTATION:
  name: service_ports
  short_description: List the ports of client services by name
  version_added: 0.12.0
  author: ha-mail
  description:
    - Returns the port of each service on the service VIPs, and the one behind the loadbalancers.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: further
  options:
    _input:
      description: Entries as in C(mail_services).
      type: list
      elements: dict
      required: true
    further:
      description: More entries, those of the site.
      type: list
      elements: dict
      default: []

EXAMPLES: |
  ports: "{{ mail_services | mail.ha.service_ports(mail_further_services) }}"

RETURN:
  _value:
    description: Ports by the name of the service, and by C(proxied_) and this name for those behind the loadbalancers.
    type: dict
