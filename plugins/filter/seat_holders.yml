DOCUMENTATION:
  name: seat_holders
  short_description: Choose the mailservers of each seat
  version_added: 0.1.0
  author: ha-mail
  description:
    - Each mailserver is the first choice for its share of the seats. The second choices for these are spread over all other mailservers.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: mailservers
  options:
    _input:
      description: Seats with C(name), C(address), C(vrid); C(holders) overrides the computed order.
      type: list
      elements: dict
      required: true
    mailservers:
      description: Host names of the mailservers, in inventory order.
      type: list
      elements: str
      required: true

EXAMPLES: |
  dovecot_seats: "{{ mail_seats | mail.ha.seat_holders(groups['mailservers']) }}"

RETURN:
  _value:
    description: The seats, each with C(holders), the first of which is preferred.
    type: list
    elements: dict
