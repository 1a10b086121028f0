# A handler, so that the daemon moves to a new archive_path only when the archive exists there.
- name: Restart ha-mail-archive
  ansible.builtin.systemd_service:
    name: ha-mail-archive.service
    state: restarted
