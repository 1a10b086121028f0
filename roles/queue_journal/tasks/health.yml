# Others may be set up after this node, so only what is here has to work.
- name: Check that queue replication runs
  ansible.builtin.command: # noqa: command-instead-of-module
    cmd: systemctl is-active ha-mail-queue-journal.service ha-mail-queue-replay.service ha-mail-queue-tending.timer
  register: __queue_journal_runs
  changed_when: false
  until: __queue_journal_runs.stdout_lines | unique == ['active'] # the exit code is 0 if any one is
  retries: 5
  delay: 1
