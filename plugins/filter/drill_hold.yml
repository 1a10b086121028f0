DOCUMENTATION:
  name: drill_hold
  short_description: Calculate how long a fault lasts in a drill
  version_added: 0.2.0
  author: ha-mail
  description: The longest time that is predicted for any service, a fifth of it more, and 5 seconds.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: fault
  options:
    _input:
      description: C(failures) of what P(mail.ha.objectives#filter) returns.
      type: list
      elements: dict
      required: true
    fault:
      description: Name of the fault.
      type: str
      required: true
    least:
      description: Shortest time in seconds.
      type: int
      default: 15

EXAMPLES: |
  seconds: "{{ ({} | mail.ha.objectives).failures | mail.ha.drill_hold('mailserver-cut') }}"

RETURN:
  _value:
    description: Seconds.
    type: int
