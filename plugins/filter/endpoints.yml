DOCUMENTATION:
  name: endpoints
  short_description: Combine hosts with ports into endpoints for certificate_served_info
  version_added: 0.1.0
  author: ha-mail
  description:
    - Returns one endpoint for each port of each host.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: ports, server_name
  options:
    _input:
      description: Hosts with C(name), C(address) and C(fqdn).
      type: list
      elements: dict
      required: true
    ports:
      description: Ports with C(port), and C(starttls) and C(proxy) where they differ from the module's defaults.
      type: list
      elements: dict
      required: true
    server_name:
      description: Name for which all certificates must be valid. Default is the C(fqdn) of each host.
      type: str

EXAMPLES: |
  endpoints: "{{ seats | mail.ha.endpoints([{'port': 993}]) }}"

RETURN:
  _value:
    description: One dictionary for each endpoint, in the form that the module takes.
    type: list
    elements: dict
