DOCUMENTATION:
  name: seats_from
  short_description: Name seats at addresses in a row
  version_added: 0.2.0
  author: ha-mail
  description: C(mail_seats) of a site that has a row of free addresses for them.
  positional: count
  options:
    _input:
      description: Address of the first seat, IPv4 or IPv6.
      type: str
      required: true
    count:
      description: Number of seats, four for each mailserver. Raise it for more mailservers; existing seats stay as they are.
      type: int
      default: 12

EXAMPLES: |
  mail_seats: "{{ '192.0.2.201' | mail.ha.seats_from }}"

RETURN:
  _value:
    description: Seats with C(name), C(address) and C(vrid).
    type: list
    elements: dict
