DOCUMENTATION:
  name: firewall_pair_problems
  short_description: Find out why two firewalls are not a working pair
  version_added: 0.4.0
  author: ha-mail
  description:
    - One member has to be active and one standby. They have to be in sync, with the same saved policy in force, and no change may wait for a confirmation.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: What M(mail.ha.firewall_info) returned with C(gather_policy), by the name of the member.
      type: dict
      required: true

EXAMPLES: |
  that: "{'fw1': first, 'fw2': second} | mail.ha.firewall_pair_problems | length == 0"

RETURN:
  _value:
    description: Sentences, each beginning with the name of a member or with C(the pair); empty if the pair is complete.
    type: list
    elements: str
