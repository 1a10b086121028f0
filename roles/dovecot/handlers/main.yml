---
- name: Check dovecot's configuration
  ansible.builtin.command:
    cmd: doveconf -n
  changed_when: false
  no_log: true
  listen: [Reload dovecot, Restart dovecot]

# One node at a time, so that the others answer meanwhile.
- name: Restart dovecot
  ansible.builtin.systemd_service:
    name: dovecot
    state: restarted
  throttle: 1

- name: Reload dovecot
  ansible.builtin.systemd_service:
    name: dovecot
    state: reloaded
  when: __dovecot_deployed.units['dovecot.service'] | default([]) | intersect(['start', 'restart']) | length == 0
  throttle: 1
