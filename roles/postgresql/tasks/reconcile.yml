# There may have been no leader before.
- name: Change the passwords of a rotation
  ansible.builtin.include_tasks: passwords.yml
  when: postgresql_changed_passwords | length > 0

- name: Configure the cluster
  ansible.builtin.import_tasks: configure_cluster.yml

- name: Check the health of PostgreSQL
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode

- name: Restart PostgreSQL where a new setting needs it
  ansible.builtin.include_tasks: restart.yml
  vars: {__postgresql_restart_file: restart_pending.yml}
  when:
    - not ansible_check_mode
    - __postgresql_apply is changed or __postgresql_this.pending_restart | default(false)
