# For restore.yml, on the control node: loads the directory of the mail stores if the databases have lost it.
#   __directory_backup_host, __directory_backup_program
- name: Find out whether the directory is lost
  ansible.builtin.import_tasks: compare.yml
  vars:
    __directory_list_homes: true

- name: Load the lost directory
  when: __directory_verdict.lost | default(false)
  block:
    - name: Dump it from the backups
      ansible.builtin.command:
        argv: "{{ __directory_backup_program + ['lost-directory'] }}"
        stdin: "{{ {'stores': __directory_stores, 'check': ansible_check_mode} | to_json }}"
      delegate_to: "{{ __directory_backup_host }}"
      register: __directory_dumped
      changed_when: false
      check_mode: false
      no_log: true
      failed_when: false # the next task fails, and says why

    - name: Check that a backup has it
      ansible.builtin.assert:
        that: __directory_dumped.rc | default(1) == 0
        fail_msg: >-
          {{ __directory_dumped.stderr | default('') }} If {{ __directory_backup_host }} is new or has an earlier
          release, first run mail.ha.site --limit localhost,{{ __directory_backup_host }}.
        quiet: true

    - name: Load it into the leader
      mail.ha.mail_directory_identity:
        socket_directory: "{{ directory_socket_directory }}"
        port: "{{ directory_port }}"
        timeout: "{{ directory_timeout }}"
        stores: "{{ __directory_stores }}"
        holders: "{{ __directory_holders }}"
        dump: "{{ (__directory_dumped.stdout | from_json).dump }}"
      become: true
      become_user: postgres
      delegate_to: "{{ __directory_verdict.__directory_database }}"
      register: __directory_loaded
      failed_when: __directory_loaded.refusal | default('failed') != ''

    - name: Let the mail servers log in to it, and migrate it
      mail.ha.mail_directory_schema:
        socket_directory: "{{ directory_socket_directory }}"
        port: "{{ directory_port }}"
        roles: "{{ __directory_roles }}"
        migrations: "{{ __directory_migrations }}"
        seats: "{{ directory_seats }}"
        timeout: "{{ directory_timeout }}"
      become: true
      become_user: postgres
      delegate_to: "{{ __directory_verdict.__directory_database }}"
      when: not ansible_check_mode

    - name: Say where it came from
      mail.ha.show:
        text: |-
          The lost directory {{ 'would be' if ansible_check_mode else 'was' }} loaded from {{
            (__directory_dumped.stdout | from_json).source }}. Afterwards run mail.ha.site.
          {% for name in __directory_loaded.retained %}
          It does not know {{ name }}, which is retained. Give it to its account with "mailbox: {{ name }}".
          {% endfor %}

    - name: Stop a check here
      ansible.builtin.fail:
        msg: The backup has the lost directory. The remaining steps need it loaded, so run this without --check.
      when: ansible_check_mode
