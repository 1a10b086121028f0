- name: Look whether this project has set up HAProxy here
  ansible.builtin.stat:
    path: /usr/local/lib/ha-mail/haproxy-reload
    get_checksum: false
  register: __haproxy_installed

- name: Remove HAProxy
  when: __haproxy_installed.stat.exists
  block:
    - name: Remove the package, which stops the daemon
      ansible.builtin.apt:
        name: haproxy
        state: absent
        purge: true

    - name: Remove its files
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: [/etc/systemd/system/haproxy.service.d, /usr/local/lib/ha-mail/haproxy-reload]
