DOCUMENTATION:
  name: client_flows
  short_description: List the connections that firewalls allow to client services
  version_added: 0.12.0
  author: ha-mail
  description:
    - Returns entries for the service catalogue, one for all services with the usual clients and limit, and one for each other service.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: Services, as P(mail.ha.client_services#filter) returns them.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  mail_service_catalogue: "{{ __services | mail.ha.client_flows + __flows_within }}"

RETURN:
  _value:
    description: Entries with C(name), C(from), C(to), C(at), C(limit) and C(ports).
    type: list
    elements: dict
