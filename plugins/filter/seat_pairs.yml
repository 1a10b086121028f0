DOCUMENTATION:
  name: seat_pairs
  short_description: Choose the two mailservers that have the mailboxes of each seat
  version_added: 0.14.0
  author: ha-mail
  description:
    - Each mailserver serves its share of the seats, and the second copies of these are spread over all others.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: mailservers, racks, stored
  options:
    _input:
      description: Seats with C(name), C(address), C(vrid); C(holders) overrides the computed order. Those after the second count as C(further_copies).
      type: list
      elements: dict
      required: true
    mailservers:
      description: Host names of the mailservers, in inventory order.
      type: list
      elements: str
      required: true
    racks:
      description: The rack of each mailserver, or an empty text. Both copies lie in one rack only where there is no other.
      type: list
      elements: str
      required: true
    stored:
      description:
        - The placement of a running site, from P(mail.ha.stored_placement#filter). The order of the mailservers does not count then.
        - A new mailserver gets its share, the seats of one that is gone get another holder, and nothing else changes.
      type: dict

EXAMPLES: |
  seats: "{{ mail_seats | mail.ha.seat_pairs(['mail1', 'mail2'], ['rack1', 'rack2']) }}"

RETURN:
  _value:
    description: The seats, each with C(holders), the first of which is preferred, and with C(further_copies) where others are to have one.
    type: list
    elements: dict
