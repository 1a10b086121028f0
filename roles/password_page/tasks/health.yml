- name: Check that the password page answers; if not, see "journalctl -u ha-mail-password-page"
  ansible.builtin.command: /usr/local/lib/ha-mail/password-page check
  register: __password_page_answer
  changed_when: false
  until: __password_page_answer.rc == 0
  retries: 15
  delay: 2
