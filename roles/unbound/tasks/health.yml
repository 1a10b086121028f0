- name: Check that Unbound answers (see journalctl -u unbound)
  ansible.builtin.command: /usr/local/lib/ha-mail/check-unbound
  changed_when: false
