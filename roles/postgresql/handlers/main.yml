# A restart waits for a complete cluster, and a new member can join only after the others have reloaded pg_hba.
- name: Reload postgresql
  ansible.builtin.systemd_service:
    name: patroni.service
    state: reloaded
  when: not ansible_check_mode

- name: Restart postgresql
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/restart.yml"
  vars: {__postgresql_restart_file: restart_service.yml}
  when: not ansible_check_mode
