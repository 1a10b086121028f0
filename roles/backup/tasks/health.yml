- name: Wait until the databases give their log
  ansible.builtin.command: systemctl is-active ha-mail-backup-log.service # noqa: command-instead-of-module
  register: __backup_log
  changed_when: false
  until: __backup_log.stdout == 'active'
  retries: 5
  delay: 2
  failed_when: false # the next task says it

# No reason to stop: upgrade.yml sets up this host before the databases know of it.
- name: Report that the directory's WAL is not received yet
  mail.ha.show:
    text: >-
      {{ inventory_hostname }} does not receive the directory's WAL yet. It will when mail.ha.site has been run for the databases too; otherwise
      "journalctl -u ha-mail-backup-log" says why not.
  when: __backup_log.stdout != 'active'
