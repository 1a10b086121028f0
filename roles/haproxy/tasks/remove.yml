- name: Remove the web instance
  ansible.builtin.import_tasks: remove_web.yml

- name: Remove the package, which stops the daemon
  ansible.builtin.apt:
    name: haproxy
    state: absent
    purge: true
  when: not haproxy_keep_package

- name: Stop the daemon where the package stays
  ansible.builtin.systemd_service:
    name: haproxy.service
    state: stopped
    enabled: false
  when: haproxy_keep_package

- name: Remove its files
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: [/etc/systemd/system/haproxy.service.d, /usr/local/lib/ha-mail/haproxy-reload]
