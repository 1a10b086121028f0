- name: Restart ha-mail-ldap-proxy
  ansible.builtin.systemd_service:
    name: ha-mail-ldap-proxy.service
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode or __ldap_units_written is not changed
  throttle: 1
