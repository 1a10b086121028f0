DOCUMENTATION:
  name: stored_placement
  short_description: Choose the newest placement that the mailservers have stored
  version_added: 0.14.0
  author: ha-mail
  description: Nodes differ after an interrupted change, a rebuild or a rollback. The highest serial number wins.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: The result of M(mail.ha.seat_placement_info) by host. Results of hosts that failed are ignored.
      type: dict
      required: true

EXAMPLES: |
  seats: "{{ mail_seats | mail.ha.seat_pairs(names, racks, reports | mail.ha.stored_placement) }}"

RETURN:
  _value:
    description: C(serial), C(mailservers) and C(seats); empty if no node has a placement.
    type: dict
