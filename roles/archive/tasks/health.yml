# Not whether it gets mail: upgrade.yml sets up this host before the mail servers.
- name: Check that the archive runs; if not, see "journalctl -u ha-mail-archive"
  ansible.builtin.command: find {{ archive_path | quote }}/state/service.json -newer /etc/ha-mail/archive/settings.json
  register: __archive_report
  changed_when: false
  until: __archive_report.stdout | length > 0
  retries: 30
  delay: 2
