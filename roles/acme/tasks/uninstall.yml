- name: Stop the renewal
  ansible.builtin.command: # noqa: command-instead-of-module (which fails if an interrupted run has deleted the unit)
    cmd: systemctl disable --now ha-mail-acme.timer ha-mail-acme.service
    removes: /etc/systemd/system/ha-mail-acme.timer

- name: Remove the web certificates
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/acme remove
    removes: /usr/local/lib/ha-mail/acme

- name: Remove the files of the ACME client
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - /etc/systemd/system/ha-mail-acme.timer
    - /etc/systemd/system/ha-mail-acme.service
    - /usr/local/lib/ha-mail/acme
    - /var/lib/ha-mail-acme
    - /run/ha-mail-metrics/acme.prom
    - /etc/ha-mail/tls/acme-hook
    - /etc/ha-mail/acme.json
