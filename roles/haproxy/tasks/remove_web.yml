# The certificates stay, because a CA limits how often it issues them.
- name: Look for the web instance
  ansible.builtin.stat:
    path: /etc/systemd/system/ha-mail-web.service
    get_checksum: false
  register: __haproxy_web_unit

- name: Remove the web instance
  when: __haproxy_web_unit.stat.exists
  block:
    - name: Stop the web instance
      ansible.builtin.systemd_service:
        name: ha-mail-web.service
        state: stopped
        enabled: false

    - name: Remove the files of the web instance
      ansible.builtin.file:
        path: "{{ __haproxy_file }}"
        state: absent
      loop:
        - /etc/ha-mail/tls/reload.d/haproxy
        - /etc/haproxy/web.cfg
        - /usr/local/lib/ha-mail/haproxy-web
        - /etc/systemd/system/ha-mail-web.service
      loop_control:
        loop_var: __haproxy_file
