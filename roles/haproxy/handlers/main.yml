# A reload keeps sessions and VIPs, so both balancers may do it at the same time. It is not needed if the daemon was started in this
# run.
- name: Reload haproxy
  ansible.builtin.systemd_service:
    name: haproxy.service
    state: reloaded
  when: not ansible_check_mode and __haproxy_started is not changed

- name: Reload haproxy's web instance
  ansible.builtin.systemd_service:
    name: ha-mail-web.service
    state: reloaded
  when: not ansible_check_mode and __haproxy_web_started is not changed
