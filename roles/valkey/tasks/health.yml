# A node that only waits for others must not stop the run that brings mail back. check-health.yml reports it.
- name: Wait until Valkey works on this node (see journalctl -u 'ha-mail-valkey*')
  ansible.builtin.command: cat /run/ha-mail-valkey-agent/status
  register: __valkey_status
  until: __valkey_status.stdout is match('healthy|waiting')
  retries: 60
  delay: 2
  changed_when: false
