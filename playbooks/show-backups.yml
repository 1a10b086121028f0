# Shows which backups there are, how old and how large they are, what went wrong, and when it was last proved that they can be restored. Changes nothing.
#   -e show_backups_format=json              everything as JSON; or prometheus
- name: Show the backups
  hosts: backups:!mailservers:!databases
  gather_facts: false
  tasks:
    - name: Refuse a format that does not exist
      ansible.builtin.assert:
        that: show_backups_format | default('text') in ['text', 'json', 'prometheus']
        fail_msg: "show_backups_format: found '{{ show_backups_format | default('text') }}', expected text, json or prometheus; give one of them."
        quiet: true
      run_once: true

    - name: Read the backup status
      ansible.builtin.command: runuser -u ha-mail-backup -- /usr/local/lib/ha-mail/backup show --as {{ show_backups_format | default('text') }}
      register: __show_backups
      changed_when: false
      check_mode: false

    - name: Show the backup status
      mail.ha.show:
        text: "{{ inventory_hostname ~ ': ' if show_backups_format | default('text') == 'text' else '' }}{{ __show_backups.stdout }}"
