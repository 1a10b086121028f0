- name: Apply kernel settings
  # All files in their order, so that a value of another role, whose file comes later, stays.
  ansible.builtin.systemd_service:
    name: systemd-sysctl.service
    state: restarted
