- name: Restart ha-mail-archive
  ansible.builtin.systemd_service:
    name: ha-mail-archive.service
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode or __archive_installed is not changed
