# First, so that no certificate is ordered after the removal.
- name: Stop the renewal
  mail.ha.deploy:
    state: absent
    units:
      - {name: [ha-mail-acme.timer, ha-mail-acme.service]}

- name: Remove the web certificates
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/acme remove
    removes: /usr/local/lib/ha-mail/acme

- name: Remove the files of the ACME client
  ansible.builtin.import_tasks: configure.yml
  vars: {__acme_state: absent}
