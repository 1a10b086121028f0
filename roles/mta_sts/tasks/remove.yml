# Must run after role postfix has stopped using the table. The package stays, and so does the mask of its daemon.
- name: Stop the TLS policy table # noqa: command-instead-of-module
  ansible.builtin.command:
    cmd: systemctl disable --now ha-mail-tls-policy.socket ha-mail-tls-policy.service
    removes: /etc/systemd/system/ha-mail-tls-policy.service
  register: __mta_sts_removed

- name: Remove the files of the TLS policy table # noqa: no-handler
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - /var/lib/ha-mail-tls-policy
    - /var/lib/private/ha-mail-tls-policy
    - /usr/local/lib/ha-mail/check-tls-policy
    - /usr/local/lib/ha-mail/tls-policy
    - /etc/systemd/system/ha-mail-tls-policy.service
    - /etc/systemd/system/ha-mail-tls-policy.socket
  when: __mta_sts_removed is changed
