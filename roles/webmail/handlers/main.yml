- name: Restart ha-mail-webmail
  ansible.builtin.systemd_service:
    name: ha-mail-webmail.service
    state: restarted
  throttle: 1

- name: Restart ha-mail-webmail-http
  ansible.builtin.systemd_service:
    name: ha-mail-webmail-http.service
    state: restarted
  throttle: 1
