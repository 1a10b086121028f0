# The data stays, because it cannot be learnt again. The packages stay, because a load balancer shares one.
- name: Look for the units of Valkey
  ansible.builtin.find:
    paths: /etc/systemd/system
    patterns: ha-mail-valkey*.service
  register: __valkey_found

- name: Remove Valkey
  when: __valkey_found.files | length > 0
  block:
    # The server first, which needs a Sentinel to hand over.
    - name: Stop Valkey
      ansible.builtin.systemd_service:
        name: "{{ item | basename }}"
        state: stopped
        enabled: false
      loop: "{{ __valkey_found.files | map(attribute='path') | sort(reverse=true) }}"

    - name: Remove the files of Valkey
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: "{{ __valkey_files + __valkey_found.files | map(attribute='path') | list }}"
      vars:
        __valkey_files:
          - /etc/ha-mail/tls/reload.d/valkey
          - /etc/ha-mail/valkey.conf
          - /etc/ha-mail/valkey.json
          - /etc/ha-mail/valkey-proxy.cfg
          - /usr/local/lib/ha-mail/valkey-node
          - /var/lib/ha-mail-valkey-sentinel
