DOCUMENTATION:
  name: service_endpoints
  short_description: List the ports of a mailserver with the service's certificate
  version_added: 0.12.0
  author: ha-mail
  description:
    - Returns the ports behind the loadbalancers, and the protocol in which TLS is requested there.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: Services, as P(mail.ha.client_services#filter) returns them.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  endpoints: "{{ __mailservers | mail.ha.endpoints(__services | mail.ha.service_endpoints, 'mail.example.org') }}"

RETURN:
  _value:
    description: Ports in the form that P(mail.ha.endpoints#filter) takes.
    type: list
    elements: dict
