DOCUMENTATION:
  name: mail_recovery
  short_description: Plan how the surviving mail servers serve every seat, and say what is lost
  version_added: 1.4.0
  author: ha-mail
  description: A seat without a surviving holder gets a stand-in. Each announced time is the earliest possible one.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: site
  options:
    _input:
      description: The result of M(mail.ha.surviving_copies_info) for every surviving mail server.
      type: dict
      required: true
    site:
      description:
        - C(lost), the lost mail servers; C(is_shared); C(uncopied_seconds), which is null without a queue journal.
        - C(bricks), the mail servers with a brick if GlusterFS has all mailboxes; C(is_archived).
        - C(backup_hosts), and C(backups) with the output of C(backup show) for each of them that answers.
      type: dict
      required: true

EXAMPLES: |
  plan: "{{ reports | mail.ha.mail_recovery({'lost': ['mail1', 'mail2']}) }}"

RETURN:
  _value:
    description:
      - C(seats) with C(source), C(node) and C(lost_since), and C(queues) with C(copies) and C(may_lose).
      - C(archive_may_lose), whether the archive may miss mail.
      - The C(placement) to store, the C(backup_host) to use, a C(text) for people, and C(refusals) as sentences.
    type: dict
