- name: Restart ha-mail-password-page
  ansible.builtin.systemd_service:
    name: ha-mail-password-page.service
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode or __password_page_unit is not changed
  throttle: 1
