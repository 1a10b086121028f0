DOCUMENTATION:
  name: backup_promises
  short_description: Say what comes back from the backups of a site
  version_added: 0.13.0
  author: ha-mail
  description: One entry for each kind of loss, from a deleted message to the whole site.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: C(times), C(keep), C(directory_days) and C(places) of mail_backups, with the defaults filled in.
      type: dict
      required: true
    hosts:
      description: Hosts that make backups.
      type: list
      elements: str
      required: true

EXAMPLES: |
  - name: Show what comes back
    mail.ha.show:
      text: "{{ mail_backups | mail.ha.backup_promises(groups['backups']) }}"

RETURN:
  _value:
    description: What may get lost, and how it comes back, as dicts with C(lost) and C(back).
    type: list
    elements: dict
