- name: Restart ha-mail-password-page
  ansible.builtin.systemd_service:
    name: ha-mail-password-page.service
    state: restarted
  throttle: 1
