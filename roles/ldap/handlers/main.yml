- name: Restart ha-mail-ldap-proxy
  ansible.builtin.systemd_service:
    name: ha-mail-ldap-proxy.service
    state: restarted
  throttle: 1
