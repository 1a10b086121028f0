DOCUMENTATION:
  name: incident_period
  short_description: Resolve the period of an incident report
  version_added: 1.1.0
  author: ha-mail
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  description:
    - Accepts relative times, ISO 8601 times (UTC unless they have an offset) and C(@SECONDS).
  options:
    _input:
      description: The texts C(since) and, unless it is now, C(until).
      type: dict
      required: true

EXAMPLES: |
  period: "{{ {'since': '2 hours ago'} | mail.ha.incident_period }}"

RETURN:
  _value:
    description: C(since) and C(until) in seconds since the epoch, or a message in C(error).
    type: dict
