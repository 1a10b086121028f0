DOCUMENTATION:
  name: unsynced_copies
  short_description: Say why the holders of seats must not change now
  version_added: 0.14.0
  author: ha-mail
  description: Holders change only when all copies are in sync and a holder that stays has a complete one.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: hosts, answers
  options:
    _input:
      description: C(moves) of P(mail.ha.placement_plan#filter).
      type: dict
      required: true
    hosts:
      description: The mailservers that have a replicator.
      type: list
      elements: str
      required: true
    answers:
      description:
        - For each of them C(wait) and C(status), the results of the commands C(replicator wait) and
          C(replicator status --json), and C(lost), its peers that have left the site.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  problems: "{{ plan.moves | mail.ha.unsynced_copies(hosts, answers) }}"

RETURN:
  _value:
    description: Sentences; none if the holders may change.
    type: list
    elements: str
