- name: Create or update Roundcube's tables in the directory
  ansible.builtin.command: runuser --user=ha-mail-webmail -- /usr/local/lib/ha-mail/webmail-admin schema
  register: __webmail_schema
  changed_when: __webmail_schema.stdout != ''
  when: not ansible_check_mode
