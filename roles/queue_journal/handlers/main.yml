- name: Restart ha-mail-queue-journal
  ansible.builtin.systemd_service:
    name: ha-mail-queue-journal.service
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode or __queue_journal_installed is not changed

- name: Restart ha-mail-queue-replay
  ansible.builtin.systemd_service:
    name: ha-mail-queue-replay.service
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode or __queue_journal_installed is not changed
