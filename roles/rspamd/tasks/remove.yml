# After role postfix has stopped using the milter. The package stays.
- name: Look for rspamd
  ansible.builtin.stat:
    path: /etc/ha-mail/rspamd
  register: __rspamd_installed

- name: Remove rspamd
  when: __rspamd_installed.stat.exists
  block:
    - name: Stop rspamd
      ansible.builtin.command: systemctl {{ item }} # noqa: command-instead-of-module
      loop: [disable --now rspamd.service, stop ha-mail-senders.*]
      changed_when: true

    - name: Remove the files of rspamd
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - /etc/systemd/system/rspamd.service
        - /etc/systemd/system/ha-mail-senders.service
        - /etc/systemd/system/ha-mail-senders.socket
        - /run/ha-mail-metrics/senders.prom
        - /usr/local/lib/ha-mail/check-rspamd
        - /usr/local/lib/ha-mail/sender-lookup
        - /etc/ha-mail/rspamd
