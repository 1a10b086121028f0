DOCUMENTATION:
  name: seat_endpoints
  short_description: List the ports of a seat for other mailservers
  version_added: 0.12.0
  author: ha-mail
  description:
    - Returns a port for each protocol of Dovecot that the site offers to clients, and the protocol in which TLS is requested there.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: ports
  options:
    _input:
      description: Services, as P(mail.ha.client_services#filter) returns them.
      type: list
      elements: dict
      required: true
    ports:
      description: Ports by name.
      type: dict
      required: true

EXAMPLES: |
  endpoints: "{{ seats | mail.ha.endpoints(__services | mail.ha.seat_endpoints(mail_ports)) }}"

RETURN:
  _value:
    description: Ports in the form that P(mail.ha.endpoints#filter) takes.
    type: list
    elements: dict
