# A chronyd that was just started needs some seconds to choose a server.
- name: Check the clock
  ansible.builtin.command: /usr/local/lib/ha-mail/check-clock
  register: __base_clock
  changed_when: false
  failed_when: false
  until: __base_clock.rc == 0
  retries: 30
  delay: 1

- name: Check the health of this node
  ansible.builtin.assert:
    that: __base_clock.rc == 0
    fail_msg: "base on {{ inventory_hostname }}: {{ __base_clock.stdout | default(__base_clock.msg, true) }} (journalctl -u chrony)"
    quiet: true
