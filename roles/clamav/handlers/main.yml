# One node at a time; the unit has started only when clamd answers.
- name: Restart clamav-daemon
  ansible.builtin.systemd_service:
    name: clamav-daemon.service
    state: restarted
  throttle: 1
