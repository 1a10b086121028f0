- name: Read when backups are wanted
  ansible.builtin.command: systemd-analyze calendar {{ backup_times | quote }}
  register: __backup_calendar
  changed_when: false
  check_mode: false
  failed_when: false # the next task fails, and says why

- name: Check that the schedule is valid
  ansible.builtin.assert:
    that: __backup_calendar.rc == 0
    fail_msg: >-
      mail_backups.times: found '{{ backup_times }}', expected hourly, daily, or another time as systemd.time(7) has
      it, such as '*-*-* 02:30'.
    quiet: true

- name: Prepare for the packages
  ansible.builtin.import_tasks: before_packages.yml

- name: Configure the backups
  ansible.builtin.import_tasks: configure.yml

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Reconcile what depends on the control node
  ansible.builtin.import_tasks: reconcile.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
