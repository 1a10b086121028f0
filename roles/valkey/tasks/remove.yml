# The data stays, because it cannot be learnt again. The packages stay, because a load balancer shares one.
# The server stops first, because it needs a Sentinel to hand over.
- name: Stop the server of Valkey
  mail.ha.deploy:
    state: absent
    removes: /etc/systemd/system/ha-mail-valkey.service
    units:
      - {name: ha-mail-valkey.service}

- name: Remove Valkey
  ansible.builtin.import_tasks: configure.yml
  vars: {__valkey_state: absent}
