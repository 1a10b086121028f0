DOCUMENTATION:
  name: mailserver_size
  short_description: What a mailserver has to carry when another one is gone
  version_added: 0.13.0
  author: ha-mail
  description: Limits and memory of one mailserver for the accounts of a site.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: mailservers, seats, has_racks
  options:
    _input:
      description: Accounts that the site expects.
      type: int
      required: true
    mailservers:
      description: Number of mailservers.
      type: int
      required: true
    seats:
      description: Number of seats; 0 for four on each mailserver.
      type: int
      default: 0
    has_racks:
      description: Whether the mail servers have racks, so that one of them may take all seats of another.
      type: bool
      default: false

EXAMPLES: |
  dovecot_imap_process_limit: "{{ (500 | mail.ha.mailserver_size(3)).sessions }}"

RETURN:
  _value:
    description: C(sessions) of IMAP, C(login_clients) of a login process, and C(memory) in MB.
    type: dict
