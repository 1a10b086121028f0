DOCUMENTATION:
  name: drill_events
  short_description: Find in journals how nodes reacted to a failure
  version_added: 0.2.0
  author: ha-mail
  description: Finds VRRP addresses that move, servers that HAProxy gives up or takes back, and new leaders of Patroni. Other lines are ignored.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: Output of C(journalctl -o short-unix), of one node or several.
      type: str
      required: true

EXAMPLES: |
  events: "{{ lookup('ansible.builtin.file', 'journal-lb1') | mail.ha.drill_events }}"

RETURN:
  _value:
    description: Events in order, each with C(time) (seconds since the epoch), C(kind) (C(takeover), C(detection)) and C(text).
    type: list
    elements: dict
