# "ha-mail message purge" (docs/help-desk.md) from the control node or AWX. --check is its dry run.
#   -e message_id=ID                 or -e sender=ADDRESS -e "subject='all of it'"
#   -e "since='30 days ago'"         by default 14 days
#   -e domain=example.org            only its mailboxes
#   -e undo=ID                       move back what that purge has moved
#   -e reason=... -e person=NAME     for the audit trail
#   -e format=json
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Purge a message
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Run the purge
      ansible.builtin.include_tasks: tasks/help-desk-command.yml
      vars:
        help_desk_words: [message, purge]
        help_desk_changes: true
        help_desk_options:
          {message_id: message-id, sender: sender, subject: subject, since: since, domain: domain, undo: undo}
