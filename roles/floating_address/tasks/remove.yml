- name: Stop the floating address daemon
  mail.ha.deploy:
    state: absent
    removes: /usr/local/lib/ha-mail/floating-address
    units:
      - {name: ha-mail-floating-address.service}

- name: Take the addresses off this machine
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/floating-address release
    removes: /usr/local/lib/ha-mail/floating-address

- name: Remove the floating address daemon
  ansible.builtin.import_tasks: configure.yml
  vars: {__floating_address_state: absent}
