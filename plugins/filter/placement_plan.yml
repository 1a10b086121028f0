DOCUMENTATION:
  name: placement_plan
  short_description: Decide whether a run may configure the mailservers of a replicated store
  version_added: 0.14.0
  author: ha-mail
  description: Holders change, and the dsync replicator is replaced, only on all mailservers together.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: seats, mailservers, hosts, roles
  options:
    _input:
      description: The result of M(mail.ha.seat_placement_info) for every mailserver of the inventory, failed or not.
      type: dict
      required: true
    seats:
      description: The seats with the holders that they are to have, from P(mail.ha.seat_pairs#filter).
      type: list
      elements: dict
      required: true
    mailservers:
      description: The mailservers that stay in the site.
      type: list
      elements: str
      required: true
    hosts:
      description: The hosts that the run configures.
      type: list
      elements: str
      required: true
    roles:
      description: The roles that the run applies.
      type: list
      elements: str
      required: true

EXAMPLES: |
  plan: "{{ reports | mail.ha.placement_plan(seats, names, ansible_play_hosts, ['replicator', 'keepalived']) }}"

RETURN:
  _value:
    description:
      - C(placement) to store, C(moves) with C(old) and C(new) holders by seat, and C(refusals) as sentences.
      - C(dsync), the nodes whose old replicator has to be stopped, and C(converting), those not yet fully converted.
    type: dict
