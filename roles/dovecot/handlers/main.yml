---
- name: Apply sysctls for dovecot
  ansible.builtin.systemd_service:
    name: systemd-sysctl.service
    state: restarted

- name: Check dovecot's configuration
  ansible.builtin.command:
    cmd: doveconf -n
  changed_when: false
  no_log: true
  listen: [Reload dovecot, Restart dovecot]

# One node after the other: who connects in that moment has to wait, and others answer meanwhile.
# A reload also opens and closes listeners, but it cannot apply changes of the systemd unit.
- name: Restart dovecot
  ansible.builtin.systemd_service:
    name: dovecot
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode or __dovecot_program.stat.exists
  register: __dovecot_restarted
  throttle: 1

- name: Reload dovecot
  ansible.builtin.systemd_service:
    name: dovecot
    state: reloaded
  when: __dovecot_restarted is not defined or __dovecot_restarted is skipped
  throttle: 1

- name: Restart ha-mail-dovecot-health
  ansible.builtin.systemd_service:
    name: ha-mail-dovecot-health.service
    state: restarted

- name: Restart ha-mail-login-guard
  ansible.builtin.systemd_service:
    name: ha-mail-login-guard.service
    state: restarted
    daemon_reload: true

- name: Restart ha-mail-deleted-limit
  ansible.builtin.systemd_service:
    name: ha-mail-deleted-limit.service
    state: restarted
    daemon_reload: true
