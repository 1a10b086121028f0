- name: Check that the TLS policy table answers (see journalctl -u ha-mail-tls-policy)
  ansible.builtin.command: /usr/local/lib/ha-mail/check-tls-policy
  changed_when: false
