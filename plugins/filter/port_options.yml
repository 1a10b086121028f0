DOCUMENTATION:
  name: port_options
  short_description: Tell the program check-postfix what each port has to serve
  version_added: 0.12.0
  author: ha-mail
  description:
    - Returns one option for each service that Postfix takes from clients.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: ports
  options:
    _input:
      description: Services with C(name), C(protocol) and C(tls).
      type: list
      elements: dict
      required: true
    ports:
      description: Ports by name; that of a service is C(proxied_) and its name.
      type: dict
      required: true

EXAMPLES: |
  argv: "{{ ['/usr/local/lib/ha-mail/check-postfix'] + postfix_services | mail.ha.port_options(postfix_ports) }}"

RETURN:
  _value:
    description: Options of the command line.
    type: list
    elements: str
