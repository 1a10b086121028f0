# The check comes first, so that Postfix is never reloaded or restarted with a configuration that it refuses.
- name: Check postfix
  ansible.builtin.command: postfix check
  changed_when: false
  listen: [Reload postfix, Restart postfix]

- name: Reload postfix
  ansible.builtin.systemd_service:
    name: postfix.service
    state: reloaded
  throttle: 1

- name: Restart postfix
  ansible.builtin.systemd_service:
    name: postfix.service
    state: restarted
  throttle: 1
