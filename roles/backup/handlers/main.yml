# A handler, so that a run whose key is refused leaves the daemon alone.
- name: Restart ha-mail-backup-log
  ansible.builtin.systemd_service:
    name: ha-mail-backup-log.service
    state: restarted
