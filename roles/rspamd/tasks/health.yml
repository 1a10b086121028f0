- name: Check that rspamd signs a message and reaches the directory
  ansible.builtin.command: /usr/local/lib/ha-mail/check-rspamd --directory --wait=60
  changed_when: false
