DOCUMENTATION:
  name: health_checks
  short_description: Names of the checks that a node must answer
  version_added: 0.2.0
  author: ha-mail
  description:
    - Returns the standard checks of these groups, as M(mail.ha.node_report_info) takes them.
    - P(mail.ha.with_checks#filter) also knows the checks that other roles register.
  options:
    _input:
      description: Groups of the inventory that the node is in.
      type: list
      elements: str
      required: true

EXAMPLES: |
  checks: "{{ ['loadbalancers'] | mail.ha.health_checks }}"   # node, maintenance, vrrp, haproxy, certificates

RETURN:
  _value:
    description: Names of checks.
    type: list
    elements: str
