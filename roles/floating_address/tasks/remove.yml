- name: Look for the daemon of floating addresses
  ansible.builtin.stat:
    path: /usr/local/lib/ha-mail/floating-address
    get_checksum: false
  register: __floating_address_installed

- name: Remove the daemon of floating addresses
  when: __floating_address_installed.stat.exists
  block:
    - name: Stop the floating address daemon
      ansible.builtin.systemd_service:
        name: ha-mail-floating-address.service
        state: stopped
        enabled: false

    - name: Take the addresses off this machine
      ansible.builtin.command: /usr/local/lib/ha-mail/floating-address release
      changed_when: true

    - name: Remove its files
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - /etc/ha-mail/floating-address
        - /usr/local/lib/ha-mail/floating-address
        - /etc/systemd/system/ha-mail-floating-address.service
