# Only the nodes of this run: another one may be down, and that must not stop a repair. The health check asks all.
- name: Check that the other nodes answer full-size packets
  ansible.builtin.command:
    argv: "{{ ['/usr/local/lib/ha-mail/overlay', 'check'] + ansible_play_hosts }}"
  register: __overlay_check
  changed_when: false
  until: __overlay_check.rc == 0
  retries: 10
  delay: 2
  failed_when: false # the next task fails, and says what to do

- name: Fail if a node does not answer
  ansible.builtin.assert:
    that: __overlay_check.rc == 0
    quiet: true
    fail_msg: "From {{ inventory_hostname }}: {{ __overlay_check.stdout or __overlay_check.stderr }}"
