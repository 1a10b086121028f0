- name: Restart ha-mail-floating-address
  ansible.builtin.systemd_service:
    name: ha-mail-floating-address.service
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode
