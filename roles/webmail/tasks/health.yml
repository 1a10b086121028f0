- name: Check that webmail shows its login form; if not, see "journalctl -u 'ha-mail-webmail*'"
  ansible.builtin.command: /usr/local/lib/ha-mail/webmail-admin check {{ webmail_address }} {{ webmail_ports.webmail }}
  register: __webmail_answer
  changed_when: false
  until: __webmail_answer.rc == 0
  retries: 15
  delay: 2
