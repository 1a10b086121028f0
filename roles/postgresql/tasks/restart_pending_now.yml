# The leader restarts without a switchover, which takes about a second. If a limit was lowered, the new leader after a switchover would not have
# the new value yet.
- name: Restart PostgreSQL
  ansible.builtin.command:
    argv: [patronictl, restart, "{{ postgresql_patroni_scope }}", "{{ __postgresql_self.name }}", --pending, --force]
  changed_when: true

- name: Wait until the member is up again
  ansible.builtin.import_tasks: health.yml
