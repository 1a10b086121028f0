# The end of accounts.yml. __accounts_generated: the addresses that got a new password.
- name: Show where the new passwords are
  mail.ha.show:
    text: |
      {{ 'A real run generates' if ansible_check_mode else 'Generated' }} a password for {{
        __accounts_generated[:20] | join(', ') }}{{
        ' and %d more' | format(__accounts_generated | length - 20) if __accounts_generated | length > 20 else '' }}.
      Each is in {{ mail_secrets_dir }}/accounts/ADDRESS{{
        ', encrypted: read it with `ansible-vault view`' if mail_secrets_encrypted | default(false) | bool else '' }}.
  when: __accounts_generated | length > 0

- name: Show how to log in, if these are the first accounts of the site
  ansible.builtin.import_tasks: show-next-steps.yml
  vars:
    __next_accounts_written: true
  when:
    - __accounts_compared is not changed # no reset
    - __accounts_generated | length > 0
    - __accounts_generated | length == mail_accounts | mail.ha.needs_password | length
