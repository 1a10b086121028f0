DOCUMENTATION:
  name: ordered_hosts
  short_description: List the hosts of a group in the order that sets priorities
  version_added: 1.0.0
  author: ha-mail
  description:
    - The hosts that the variable C(mail_host_order) lists for the group come first, then the others by name.
    - If it lists none, the order is that of the inventory or, in an AWX job, by name.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: group
  options:
    _input:
      description: Host names by group.
      type: dict
      required: true
    group:
      description: The name of the group.
      type: str
      required: true

EXAMPLES: |
  order: "{{ groups | mail.ha.ordered_hosts('loadbalancers') }}"

RETURN:
  _value:
    description: The host names.
    type: list
    elements: str
