DOCUMENTATION:
  name: objectives_of_site
  short_description: Say which objectives a site misses because it has too few nodes
  version_added: 0.12.0
  author: ha-mail
  description:
    - The worst cases of the objectives assume that another node takes over. Where the inventory has none, the failure lasts until it is repaired, and
      its verdict is C(exceeded).
    - Failures of firewalls are left out where the inventory has none.
    - Where load balancers are mail servers too, the loss of either is the loss of both.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: groups, public_addresses, internet, other_site
  options:
    _input:
      description: What the filter P(mail.ha.objectives#filter) returns.
      type: dict
      required: true
    groups:
      description: The groups of the inventory, with their hosts.
      type: dict
      required: true
    public_addresses:
      description: Whether clients use the load balancers' own addresses, which do not move.
      type: bool
      default: false
    internet:
      description: Whether the site has the daemons of Internet mail.
      type: bool
      default: true
    other_site:
      description: >-
        With a second site, whether it has a witness (C(witnessed)), and the TTL with which the active site publishes
        its addresses (C(ttl); null where an operator does that).
      type: dict

EXAMPLES: |
  - name: Show the objectives of a site
    mail.ha.show:
      text: "{{ mail_objectives | mail.ha.objectives | mail.ha.objectives_of_site(groups) | mail.ha.objectives_text }}"

RETURN:
  _value:
    description: The same as the input, with the failures of this site.
    type: dict
