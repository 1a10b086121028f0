# One node at a time, because a node accepts no mail without these daemons.
- name: Restart ha-mail-senders
  ansible.builtin.systemd_service:
    name: ha-mail-senders.service
    state: restarted
  throttle: 1

- name: Restart rspamd
  ansible.builtin.systemd_service:
    name: rspamd.service
    state: restarted
  throttle: 1

- name: Reload rspamd
  ansible.builtin.systemd_service:
    name: rspamd.service
    state: reloaded
  throttle: 1
