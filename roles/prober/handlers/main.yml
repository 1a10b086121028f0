- name: Restart prober
  ansible.builtin.systemd_service:
    name: ha-mail-prober.service
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode and not __prober_started is changed
