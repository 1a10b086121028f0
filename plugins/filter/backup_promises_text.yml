DOCUMENTATION:
  name: backup_promises_text
  short_description: Write the same as text for a terminal
  version_added: 0.13.0
  author: ha-mail
  description: One line for each kind of loss, from a deleted message to the whole site.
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
      text: "{{ mail_backups | mail.ha.backup_promises_text(groups['backups']) }}"

RETURN:
  _value:
    description: Lines of text.
    type: list
    elements: str
