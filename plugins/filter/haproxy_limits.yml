DOCUMENTATION:
  name: haproxy_limits
  short_description: Share out the sessions of a balancer among its services
  version_added: 0.12.0
  author: ha-mail
  description:
    - A service that is full keeps its further clients waiting, and leaves all others alone. IMAP gets most, because its sessions last for hours.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: sessions, of_one_source
  options:
    _input:
      description: Services with C(name), C(check) (C(postfix), C(dovecot), C(submission)) and perhaps C(protocol).
      type: list
      elements: dict
      required: true
    sessions:
      description: Sessions of all services together, 100 or more.
      type: int
      required: true
    of_one_source:
      description: Sessions of one client address at one service at the most. 0 means no limit.
      type: int
      required: true

EXAMPLES: |
  {% set limits = haproxy_services | mail.ha.haproxy_limits(8000, 500) %}

RETURN:
  _value:
    description: By name of the service, C(sessions) and C(of_one_source), which is half of the sessions at the most.
    type: dict
