- name: Restart ha-mail-overlay
  ansible.builtin.systemd_service:
    name: ha-mail-overlay.service
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode
