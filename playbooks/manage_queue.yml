# "ha-mail queue" (docs/help-desk.md) from the control node or AWX. --check is its dry run.
#   -e operation=list|hold|release|retry|delete
#   -e queue_ids=ID,ID  -e address=ACCOUNT  -e sender=...  -e recipient=...     which messages
#   -e all_messages=true             instead of those
#   -e limit=500                     how many are listed; by default 100
#   -e reason=... -e person=NAME     for the audit trail
#   -e format=json
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Manage the queues
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the operation
      mail.ha.given_text:
        names: [operation, queue_ids]
      register: __queue_read

    - name: Check the operation
      ansible.builtin.assert:
        that: __queue_read.text.operation | default('') in ['list', 'hold', 'release', 'retry', 'delete']
        fail_msg: >-
          operation: found '{{ __queue_read.text.operation | default('') }}', expected list, hold, release, retry or
          delete.
        quiet: true

    - name: Run the operation
      ansible.builtin.include_tasks: tasks/help-desk-command.yml
      vars:
        help_desk_words: [queue, "{{ __queue_read.text.operation }}"]
        help_desk_changes: "{{ __queue_read.text.operation != 'list' }}"
        help_desk_options: {address: account, sender: sender, recipient: recipient, limit: limit}
        help_desk_flags: "{{ ['--all'] if all_messages | default(false) | bool and help_desk_changes else [] }}"
        help_desk_arguments: "{{ (__queue_read.text.queue_ids | default('') | replace(',', ' ')).split() }}"
