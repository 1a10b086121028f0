# "ha-mail account" (docs/help-desk.md) from the control node or AWX. --check is its dry run.
#   -e operation=list                [-e domain=example.org] [-e usage=true]
#   -e operation=show|lock|unlock|stop-filters -e address=anna@example.org
#   -e operation=reset-password      -e address=... -e password_file=FILE, or in AWX -e new_password=...
#   -e operation=unblock             -e address=... [-e client=192.0.2.7]
#   -e operation=vacation            -e address=... -e "message='...'" [-e subject=... -e first_day=... -e last_day=...]
#   -e operation=vacation-off        -e address=...
#   -e operation=app-password        -e address=... [-e add=NAME -e password_file=FILE | -e revoke=NAME]
#   -e reason=... -e person=NAME     for the audit trail
#   -e format=json
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Manage an account
  hosts: localhost
  gather_facts: false
  vars:
    __account_operations: [list, show, lock, unlock, reset-password, unblock, vacation, vacation-off, app-password,
                           stop-filters, close-sessions]
    __account_given: "{{ __account_read.text }}"
    __account_generates: >-
      {{ __account_given.operation == 'reset-password' and 'new_password' not in __account_given
         or 'add' in __account_given }}
  tasks:
    - name: Read the operation
      mail.ha.given_text:
        names: [operation, address, new_password, password_file, add]
      register: __account_read
      no_log: true

    - name: Check the operation
      ansible.builtin.assert:
        that: __account_given.operation | default('') in __account_operations
        fail_msg: >-
          operation: found '{{ __account_given.operation | default('') }}', expected one of
          {{ __account_operations | join(', ') }}.
        quiet: true

    # Before the change, which would otherwise leave a password that no one knows.
    - name: Check that a generated password has a place
      ansible.builtin.assert:
        that:
          - "'password_file' in __account_given and awx_job_id is not defined"
          - __account_given.password_file is abs and __account_given.password_file is not exists
          - __account_given.password_file | dirname is directory
        fail_msg: >-
          This generates a password, which must not go into a log. Give -e password_file= with the absolute path of a
          new file. In AWX, answer new_password; users add app passwords on the password page. Nothing was changed.
        quiet: true
      when: __account_generates

    - name: Run the operation
      ansible.builtin.include_tasks: tasks/help-desk-command.yml
      vars:
        help_desk_words: [account, "{{ __account_given.operation | replace('vacation-off', 'vacation') }}"]
        help_desk_changes: "{{ __account_given.operation not in ['list', 'show'] }}"
        help_desk_options:
          {domain: domain, client: client, message: message, subject: subject, first_day: from, last_day: until,
           add: add, revoke: revoke}
        help_desk_flags: >-
          {{ (['--off'] if __account_given.operation == 'vacation-off' else [])
             + (['--usage'] if usage | default(false) | bool else [])
             + (['--password-stdin'] if 'new_password' in __account_given else []) }}
        help_desk_arguments: "{{ [__account_given.address] if 'address' in __account_given else [] }}"
        help_desk_stdin: "{{ __account_given.new_password | default('') }}"
